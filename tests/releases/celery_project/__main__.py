"""`begin` leaves Celery tasks half done. `finish` completes them, and prints what happened as JSON.

`lose` and `redeliver` do the same for a task whose process is killed, and `cut_off` and `recover`
for tasks that run at most once or are on hold.
"""

import json
import os
import sys

import django
from celery import chain, chord
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.test import override_settings

from tests.releases.celery_project.at_most_once import cut_off, recover
from tests.releases.celery_project.redelivery import lose, redeliver
from tests.releases.celery_project.tasks import app, append, append_on_retry, calls, decline

NAMES = ("succeeded", "failed", "retrying", "chain", "chord", "revoked", "queued")


def begin():
    from django_durable.testing import drain, freeze

    signatures = {
        "succeeded": append.s([], "succeeded"),
        "failed": decline.s("failed"),
        "retrying": append_on_retry.s([], "retrying"),
        "chain": chain(append.s([], "link 1"), append_on_retry.s("link 2"), append.s("link 3")),
        "chord": chord(
            [
                append_on_retry.s([], "member 1"),
                append.s([], "member 2"),
                append.s([], "member 3").set(countdown=3600),
            ],
            append.s("body"),
        ),
    }
    for name, signature in signatures.items():
        signature.apply_async(task_id=f"celery {name}")
    with freeze():
        drain("celery")  # A worker would also recover the run that the dump has in flight.
    append.apply_async([[], "revoked"], task_id="celery revoked").revoke()
    append.apply_async([[], "queued"], task_id="celery queued")


def read_results():
    results = {name: app.AsyncResult(f"celery {name}") for name in NAMES}
    return {name: [result.state, result.result] for name, result in results.items()}


def finish():
    from django_durable.testing import shift

    before = read_results()
    with override_settings(DEBUG=True):
        shift(3600)
    call_command("run_queues", "--burst", "--no-scheduler", "--queue=celery", "-v0")
    print(json.dumps({"before": before, "after": read_results(), "calls": calls}, default=repr))


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.releases.celery_project.settings"
    django.setup()
    # The command `migrate` would also delete the stored schedules, which this project doesn't declare.
    executor = MigrationExecutor(connection)
    executor.migrate(executor.loader.graph.leaf_nodes())
    commands = {each.__name__: each for each in (begin, finish, lose, redeliver, cut_off, recover)}
    commands[sys.argv[1]]()
