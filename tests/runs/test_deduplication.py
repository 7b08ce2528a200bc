"""Only one active run per queue holds a deduplication id, and releases it when it ends."""

from datetime import timedelta

import pytest
from django.db.models.functions import Now

from django_durable import Cancel, Snooze, Status, control, step, workflow
from django_durable.database import statements
from django_durable.exceptions import Deduplicated, TransitionRefused
from django_durable.models import WorkflowStatus
from django_durable.runs.enqueue import find_existing
from tests.factories import QueueFactory
from tests.support.worker_jobs import claim_ready, end_delays, recover_all
from tests.testapp.workflows import echo, two_steps

pytestmark = pytest.mark.django_db

once = echo.using(deduplication_id="k")


def test_a_duplicate_enqueue_raises_with_the_first_runs_id_and_keeps_the_transaction_usable():
    first = once.enqueue("first")
    before = WorkflowStatus.objects.values().get()
    with pytest.raises(Deduplicated) as refused:
        once.enqueue("second")
    assert (refused.value.workflow_id, refused.value.queue) == (first.id, "default")
    assert WorkflowStatus.objects.values().get() == before
    echo.enqueue()


def test_on_duplicate_return_existing_returns_the_first_run():
    first = once.enqueue("first")
    assert once.using(on_duplicate="return_existing").enqueue("second") == first
    assert WorkflowStatus.objects.count() == 1


def test_a_deduplication_id_also_blocks_runs_of_other_workflows():
    first = once.enqueue()
    with pytest.raises(Deduplicated, match=first.id):
        two_steps.using(deduplication_id="k").enqueue()


@pytest.mark.parametrize(
    ("one", "other"),
    [
        (("a", "b-c"), ("a-b", "c")),
        (("a", "b:c"), ("a:b", "c")),
        (("a", "b/c"), ("a/b", "c")),
        (("a", "b|c"), ("a|b", "c")),
        (("default", "k"), ("Default", "k")),
        (("default", "1"), ("default", "01")),
    ],
)
def test_deduplication_ids_in_different_queues_do_not_conflict(one, other):
    for queue, key in (one, other):
        echo.using(queue=queue, deduplication_id=key).enqueue()
    assert WorkflowStatus.objects.count() == 2


def test_runs_without_a_deduplication_id_never_conflict():
    echo.enqueue()
    echo.enqueue()
    assert WorkflowStatus.objects.count() == 2


def test_enqueueing_the_same_run_id_again_is_not_a_deduplication_conflict():
    first = once.using(id="a").enqueue()
    assert once.using(id="a").enqueue() == first


def test_a_deduplication_id_is_held_while_its_run_waits_executes_or_retries(drain):
    held = []

    @step
    def check():
        held.append(WorkflowStatus.objects.filter(deduplication_id="k").count())
        with pytest.raises(Deduplicated):
            once.enqueue()
        raise ValueError("no")

    @workflow(max_attempts=2, backoff=lambda *_: 600)
    def body():
        check()

    run = body.using(deduplication_id="k", delay=3600).enqueue()
    with pytest.raises(Deduplicated):
        once.enqueue()
    end_delays()
    drain()
    assert run.status == Status.DELAYED
    with pytest.raises(Deduplicated):
        once.enqueue()
    end_delays()
    drain()
    assert held == [1, 1]
    assert once.enqueue().status == Status.ENQUEUED


def test_a_snoozed_or_recovered_run_is_not_blocked_by_its_own_deduplication_id(drain):
    @workflow
    def body():
        if len(seen) < 3:
            seen.append(1)
            raise Snooze(1)

    seen = []
    run = body.using(deduplication_id="k").enqueue()
    for _ in range(4):
        drain()
        end_delays()
    assert run.status == Status.SUCCESS

    run = once.enqueue()
    claim_ready()
    recover_all()
    drain()
    assert run.status == Status.SUCCESS


def succeed(drain):
    run = once.enqueue()
    drain()
    return run


def fail(drain):
    @workflow
    def body():
        raise ValueError

    run = body.using(deduplication_id="k").enqueue()
    drain()
    return run


def cancel_itself(drain):
    @workflow
    def body():
        raise Cancel

    run = body.using(deduplication_id="k").enqueue()
    drain()
    return run


def cancel_in_line(drain):
    run = once.enqueue()
    run.cancel()
    return run


def cancel_delayed(drain):
    run = once.using(delay=60).enqueue()
    run.cancel()
    return run


def cancel_running(drain):
    run = once.enqueue()
    claim_ready()
    run.cancel()
    return run


def expire(drain):
    run = once.using(expires_in=60).enqueue()
    WorkflowStatus.objects.filter(pk=run.id).update(expires_at=Now() - timedelta(seconds=1))
    statements.fetch(
        "update_expired", {"batch": 10, "error": "{}", "refused": [], "lookback": None}, "default"
    )
    return run


def time_out(drain):
    run = once.using(timeout=60).enqueue()
    claim_ready()
    WorkflowStatus.objects.filter(pk=run.id).update(deadline=Now() - timedelta(seconds=1))
    statements.fetch(
        "update_past_deadline", {"batch": 10, "error": "{}", "refused": [], "lookback": None}, "default"
    )
    return run


def park_in_the_runner(drain):
    run = once.enqueue()
    WorkflowStatus.objects.filter(pk=run.id).update(claims=101)
    drain()
    return run


def park_in_recovery(drain):
    run = once.enqueue()
    claim_ready()
    WorkflowStatus.objects.filter(pk=run.id).update(claims=102)
    recover_all()
    return run


ENDS = {
    succeed: Status.SUCCESS,
    fail: Status.ERROR,
    cancel_itself: Status.CANCELLED,
    cancel_in_line: Status.CANCELLED,
    cancel_delayed: Status.CANCELLED,
    cancel_running: Status.CANCELLED,
    expire: Status.CANCELLED,
    time_out: Status.CANCELLED,
    park_in_the_runner: Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED,
    park_in_recovery: Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED,
}


@pytest.mark.parametrize("end", ENDS, ids=lambda end: end.__name__)
def test_a_deduplication_id_is_released_however_its_run_ends(drain, end):
    run = end(drain)
    assert run.record.status == ENDS[end]
    assert run.record.deduplication_id is None
    assert once.enqueue().id != run.id


def test_a_run_is_resumed_only_once_its_duplicate_has_ended(drain):
    cancelled = cancel_in_line(drain)
    other = once.enqueue()
    with pytest.raises(TransitionRefused, match=other.id):
        cancelled.resume()
    drain()
    cancelled.resume()
    drain()
    assert (cancelled.record.status, other.record.status) == (Status.SUCCESS, Status.SUCCESS)


def test_a_run_of_an_old_app_version_keeps_its_deduplication_id_until_it_is_cancelled(db):
    QueueFactory(name="mail")
    retired = once.using(app_version="v1").enqueue()
    with pytest.raises(Deduplicated) as refused:
        once.using(app_version="v2").enqueue()
    assert refused.value.workflow_id == retired.id
    retired.cancel()
    assert once.using(app_version="v2").enqueue().status == Status.ENQUEUED


def test_a_run_cannot_move_to_a_queue_where_its_deduplication_id_is_in_use():
    other = QueueFactory.create().name
    holder = once.enqueue()
    run, free = once.using(queue=other).enqueue(), echo.using(queue=other).enqueue()
    with pytest.raises(TransitionRefused, match=holder.id):
        run.resume(queue="default")
    assert control.resume([run.id, free.id], queue="default") == [free.id]
    assert run.record.queue == other
    holder.cancel()
    assert control.resume([run.id, free.id], queue="default") == [run.id, free.id]


def test_runs_with_the_same_deduplication_id_cannot_move_to_the_same_queue():
    runs = [once.using(queue=QueueFactory.create().name).enqueue().id for _ in range(2)]
    assert control.resume(runs, queue="default") == [runs[0]]


def test_enqueue_retries_whenever_the_conflicting_duplicate_has_ended_in_the_meantime(monkeypatch):
    def replace_holder(*args, **kwargs):
        control.cancel(holders[-1])
        found = find_existing(*args, **kwargs)
        if len(holders) < 10:
            holders.append(once.enqueue("other"))
        return found

    holders = [once.enqueue("other")]
    monkeypatch.setattr("django_durable.runs.enqueue.find_existing", replace_holder)
    run = once.using(on_duplicate="return_existing").enqueue("mine")
    assert (run.status, len(holders)) == (Status.ENQUEUED, 10)
