"""Creates runs in each status for the admin tests, by executing them."""

from uuid import uuid4

from django.db import transaction
from django.test import override_settings

from django_durable import Options, Status, enqueue_by_name, recv, step, workflow, workflow_id
from django_durable.claims.identity import WorkerIdentity
from django_durable.database import statements
from django_durable.declarations.registry import workflows
from django_durable.models import WorkflowStatus
from django_durable.worker.maintenance.recovery import requeue_runs
from tests.support.worker_jobs import execute_claimed

PARKED = Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED
_scripts = {}


def run_in(
    status=Status.SUCCESS, *args, name="admin.job", does=None, raised=None, topic=None, worker=None, **options
):
    """Enqueue a run with these arguments and options, take it to `status`, and return its row.

    Its body calls `does`. It then returns that result, raises `raised`, or waits for a message on `topic`.
    """

    def script():
        result = does() if does else None
        if status == Status.ERROR:
            raise raised or ValueError("no")
        return recv(topic) if status == Status.WAITING else result

    if name not in workflows:
        workflow(name=name)(_follow_script)
    if status == Status.DELAYED:
        options["delay"] = 3600
    run = enqueue_by_name(name, *args, options=Options(**options))
    _scripts[run.id] = script
    if status == Status.CANCELLED:
        run.cancel()
    elif status not in (Status.ENQUEUED, Status.DELAYED):
        _advance(run.record, status, worker.pk if worker else uuid4())
    assert run.status == status, run.record.error
    return run.record


def call_step(name, result=None, *, raised=None, **options):
    """In `does`: call a step that returns `result`, or one that raises an error, which the body catches."""

    @step(name=name, **options)
    def function():
        if raised:
            raise raised
        return result

    try:
        return function()
    except Exception:
        if not raised:
            raise


def back_off():
    """In `does`: call a step that fails, and that has its next attempt in half an hour."""
    call_step("call_carrier", raised=ConnectionError("no answer"), max_attempts=8, interval=1800, backoff=1)


def three_steps():
    return [call_step(name) for name in ("reserve", "pay", "ship")]


def claim(row, executor):
    """Claim just this run, even if others are ahead of it or its queue is paused."""
    params = {"ids": [row.pk], "queue": row.queue, **WorkerIdentity(executor).new_claim()}
    (claimed,) = WorkflowStatus.objects.mark_claimed(params)
    statements.fetch("set_no_idle_timeout", {}, "default")
    return claimed


def altered(row, **columns):
    """Overwrite columns of a run, to backdate it or to damage it."""
    WorkflowStatus.objects.filter(pk=row.pk).update(**columns)
    row.refresh_from_db()
    return row


def _follow_script(*args, **kwargs):
    return _scripts[workflow_id()]()


def _advance(row, status, executor):
    claimed = claim(row, executor)
    if status == PARKED:
        with override_settings(DURABLE={"MAX_RECOVERY_ATTEMPTS": 1}), transaction.atomic():
            while requeue_runs(executor, 1, "default") != [(row.pk, PARKED)]:
                claim(row, executor)
    elif status != Status.PENDING:
        execute_claimed(claimed)
