"""Wakes waiting runs, and builds the SQL parameters that `runs.batch` uses to suspend and wake them.

Before suspending a run, the worker takes locks that block any write which would end the wait, and then checks
again whether the wait is over. So no wake-up is lost: either the writing transaction sees that the run is
waiting, or the worker sees the write.
"""

import json
from collections.abc import Sequence

from django_durable.core.run import Fence, Wait
from django_durable.database import statements
from django_durable.database.notifications import notify_workers
from django_durable.database.statements import text_array

Topic = tuple[str | None, str]  # the only run that the topic concerns, if any, and the topic


def wake_waiters(ended: Sequence[str], using: str, topics: Sequence[Topic] = ()) -> None:
    """Wake the runs that wait for one of the `ended` run ids, or for a message or event named in `topics`.

    Call this in the transaction that has ended those runs.
    """
    if not (ended or topics):
        return
    woken = statements.fetch("update_woken", build_wake_params(ended, topics), using)
    if woken:
        notify_workers(using)


def build_wake_params(ended: Sequence[str], topics: Sequence[Topic]) -> dict[str, str]:
    return {
        "ended": text_array(ended),
        "ids": text_array([receiver for receiver, _ in topics]),
        "topics": text_array([topic for _, topic in topics]),
    }


def build_suspend_params(waits: Sequence[tuple[Fence, Wait]]) -> dict[str, str]:
    """Build the parameters of the SQL statements that suspend runs, `lock_waits` and `update_suspended`."""
    conditions = [
        (fence.workflow_id, *condition)
        for fence, wait in waits
        for condition in (
            *(("message", fence.workflow_id, topic) for topic in wait.mailboxes),
            *(("event", publisher, key) for publisher, key in wait.events),
            *(("result", workflow_id, None) for workflow_id in wait.runs),
        )
    ]
    return {
        "ids": text_array([fence.workflow_id for fence, _ in waits]),
        "wakes": text_array([None if wait.until is None else wait.until.isoformat() for _, wait in waits]),
        "topics": text_array([wait.topic for _, wait in waits]),
        "several": text_array([json.dumps(wait.topics) if wait.topics else None for _, wait in waits]),
        "waiters": text_array([condition[0] for condition in conditions]),
        "kinds": text_array([condition[1] for condition in conditions]),
        "runs": text_array([condition[2] for condition in conditions]),
        "keys": text_array([condition[3] for condition in conditions]),
    }
