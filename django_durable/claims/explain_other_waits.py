"""Explains what a run that is not queued waits for: a time, a message, another run or a lost worker."""

from __future__ import annotations

from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from django_durable.claims.reason_types import Cause, Reason
from django_durable.claims.workers_for_a_run import AbleWorkers
from django_durable.conf import settings
from django_durable.models import WorkflowStatus
from django_durable.payloads import recorded_exceptions

NO_CODE = ("UnknownWorkflow", "UnknownSerialization")
MISSED_HEARTBEATS = 2  # after this many, a worker is reported as silent
MOST_RUNS = 5  # the most awaited runs that a reason names
MOST_SPACES = 20  # bounds the spaces that are tried when a run id is parsed from a topic


def why_delayed(run: Any) -> Reason:
    """Explain why a delayed run is not queued yet."""
    if run.seq is not None and run.error and recorded_exceptions.summary(run.error).type.endswith(NO_CODE):
        text = _("No worker that tried it has the code of workflow '%(name)s'.") % {"name": run.name}
        todo = _("start a worker that has the code, or cancel the run.")
        return Reason(cause=Cause.NO_CODE, text=text, todo=todo, until=run.delay_until)
    if run.delay_until <= run.clock:
        text = _("It is due: a worker will queue it.")
        return Reason(cause=Cause.DELAYED, text=text, since=run.delay_until)
    if run.attempt:
        text = _("It failed %(attempt)s of %(most)s times, and is tried again.")
        words = {"attempt": run.attempt, "most": run.max_attempts}
        return Reason(cause=Cause.RETRY, text=text % words, until=run.delay_until)
    return Reason(cause=Cause.DELAYED, text=_("It starts later."), until=run.delay_until)


def why_suspended(run: Any, using: str) -> Reason:
    """Explain what a suspended run waits for."""
    if run.wake_at is not None and run.wake_at <= run.clock:
        text = _("Its wait is over: it continues when a worker has a free slot.")
        return Reason(cause=Cause.NEXT, text=text, since=run.wake_at)
    if not run.wait_topic:
        return Reason(cause=Cause.SLEEPING, text=_("It sleeps."), until=run.wake_at)
    kind, _space, rest = run.wait_topic.partition(" ")
    if kind == "message":
        text = _("It waits for a message on topic '%(topic)s'.") if rest else _("It waits for a message.")
        return Reason(cause=Cause.MESSAGE, text=text % {"topic": rest}, topic=rest, until=run.wake_at)
    if kind == "event":
        return _event(rest, run, using)
    return _runs(kind, rest, run, using)


def silent_worker(run: Any, workers: AbleWorkers) -> Reason | None:
    """Return a reason if the run's worker is gone or has missed its heartbeats, else None."""
    worker = workers.registered.get(run.executor_id)
    longest_silence = MISSED_HEARTBEATS * settings().heartbeat_interval
    if worker is None:
        text, since, until = _("The worker that ran it is gone."), None, None
    elif (
        run.clock - worker.heartbeat_at
    ).total_seconds() <= longest_silence and worker in workers.with_lease:
        return None
    else:
        text = _("Its worker %(worker)s is silent.") % {"worker": worker}
        since = worker.heartbeat_at
        until = worker.lease_expires_at if worker in workers.with_lease else None
    others = [other for other in workers.alive if other is not worker]
    todo = "" if others else _("start a worker: it recovers the runs of the lost one.")
    if others:
        text = " ".join([text, _("Another one takes over.")])
    return Reason(cause=Cause.WORKER_SILENT, text=text, todo=todo, since=since, until=until)


def _event(rest: str, run: Any, using: str) -> Reason:
    """Explain a wait for an event; `rest` is the publisher's run id and the key, which may have spaces."""
    words = rest.split(" ")
    ids = [" ".join(words[:count]) for count in range(1, min(len(words), MOST_SPACES))]
    found = WorkflowStatus.objects.using(using).filter(pk__in=ids).values_list("pk", flat=True).first()
    publisher = found or words[0]
    key = rest.removeprefix(publisher).strip()
    text = _("It waits for event '%(key)s' of run %(id)s.") % {"key": key, "id": publisher}
    return Reason(cause=Cause.EVENT, text=text, topic=key, runs=(publisher,), until=run.wake_at)


def _runs(kind: str, rest: str, run: Any, using: str) -> Reason:
    if kind == "run":
        text = _("It waits for the result of run %(id)s.") % {"id": rest}
        return Reason(cause=Cause.RUN, text=text, runs=(rest,), until=run.wake_at)
    children = WorkflowStatus.objects.using(using).filter(parent=run.pk, completed_at=None)
    ids = tuple(children.order_by("created_at", "pk").values_list("pk", flat=True)[: MOST_RUNS + 1])
    if kind == "children":
        count = len(ids) if len(ids) <= MOST_RUNS else children.count()
        text = ngettext(
            "It waits for %(count)s run that it started.",
            "It waits for %(count)s runs that it started.",
            count,
        )
        facts = {"used": count, "runs": ids[:MOST_RUNS], "until": run.wake_at}
        return Reason(cause=Cause.RUN, text=text % {"count": count}, **facts)
    others = [topic.partition(" ")[2] for topic in run.wait_topics or () if topic.startswith("run ")]
    text = _("It waits for the first of several: messages, events or other runs.")
    runs = tuple(dict.fromkeys([*others, *ids]))[:MOST_RUNS]
    return Reason(cause=Cause.MESSAGE, text=text, runs=runs, until=run.wake_at)
