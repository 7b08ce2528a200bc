"""Enqueues and claims runs that take turns."""

import json

from django_durable.worker.maintenance.timers import enqueue_delayed
from django_durable.worker.maintenance.turns import pass_turns
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

ordered = echo.using(limit_key="k", ordered=True)
follow = echo.using(deduplication_id="d", on_duplicate="follow")
replace = echo.using(deduplication_id="d", on_duplicate="replace")


def claim():
    """Do a worker's maintenance, and claim all that is ready."""
    pass_turns("default")
    enqueue_delayed("default")
    return claim_ready()


def claim_only(run):
    (claimed,) = claim()
    assert claimed.id == run.id
    return claimed


def get_arguments(run):
    return json.loads(run.record.input)["args"]
