"""The explanation of why a run is waiting names the cause and what will end the wait."""

from datetime import timedelta
from uuid import uuid4

import pytest
from django.db import connection
from django.db.models.functions import Now

from django_durable import Status, control, recv, workflow
from django_durable.control import Cause
from django_durable.exceptions import UnknownWorkflow, WorkflowNotFound
from django_durable.models import AppVersion, Executor, Queue, RateStart
from django_durable.planner.limits import limit_bucket, queue_bucket
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory, WorkflowFactory

pytestmark = pytest.mark.django_db
HOUR = timedelta(hours=1)


def run_in(status, **columns):
    return WorkflowFactory.create(status=status, **columns)


def queued(**columns):
    return run_in(Status.ENQUEUED, **columns)


def due(since=HOUR, **columns):
    return run_in(Status.WAITING, wake_at=Now() - since, **columns)


def ahead(run):
    (reason,) = control.why_waiting(run.pk)
    assert reason.cause == Cause.IN_LINE
    return reason.used


def causes(run):
    return [reason.cause for reason in control.why_waiting(run.pk)]


@pytest.fixture
def worker():
    return ExecutorFactory.create()


class TestCausesThatNeedAnOperator:
    @pytest.mark.usefixtures("worker")
    def test_why_waiting_says_since_when_a_queue_has_been_paused(self):
        run = queued()
        Queue.objects.filter(pk="default").pause()
        first, *_ = control.why_waiting(run.pk)
        assert (first.cause, first.queue, first.needs_you) == (Cause.PAUSED, "default", True)
        assert first.since == Queue.objects.get(pk="default").paused_at
        assert "Queue 'default' is paused." in str(first)
        assert "Needs attention" not in str(first)

    @pytest.mark.usefixtures("worker")
    def test_a_missing_queue_is_reported(self):
        assert Cause.NO_QUEUE in causes(queued(queue="nowhere"))

    @pytest.mark.parametrize(
        "columns", [None, {"lost": True}, {"queues": ["other"]}, {"excluded_queues": ["default"]}], ids=str
    )
    def test_the_wait_reason_is_no_worker_if_all_workers_are_dead_or_exclude_the_queue(self, columns):
        if columns is not None:
            ExecutorFactory.create(**columns)
        assert causes(queued())[0] == Cause.NO_WORKER

    def test_a_queue_without_workers_is_not_reported_as_having_busy_workers(self):
        found = causes(queued(queue=QueueFactory.create(worker_concurrency=1).name))
        assert Cause.NO_WORKER in found
        assert Cause.WORKERS_FULL not in found

    def test_a_version_that_no_worker_has_is_reported_with_the_versions_of_the_workers(self):
        for _ in range(3):
            ExecutorFactory.create(app_version="9f0")
        reason = control.why_waiting(queued(app_version="7c1").pk)[0]
        assert reason.cause == Cause.NO_VERSION
        assert "has version 7c1 (3 have 9f0)" in reason.text

    def test_an_unversioned_run_waits_for_a_worker_of_the_latest_version(self):
        ExecutorFactory.create(app_version="old")
        for name, age in (("old", 2), ("new", 1)):
            AppVersion.objects.create(name=name, registered_at=Now(), promoted_at=Now() - age * HOUR)
        assert causes(queued())[0] == Cause.NO_VERSION
        assert causes(queued(app_version="old")) == [Cause.NEXT]

    @pytest.mark.usefixtures("worker")
    def test_an_unknown_workflow_is_reported_after_a_worker_has_tried_it(self):
        error = UnknownWorkflow("gone.app")
        reason = control.why_waiting(run_in(Status.DELAYED, name="gone.app", seq=1, raised=error).pk)[0]
        assert (reason.cause, reason.needs_you) == (Cause.NO_CODE, True)
        assert "'gone.app'" in reason.text

    @pytest.mark.usefixtures("worker")
    def test_a_limit_of_zero_is_reported_as_zero_rather_than_full(self):
        with connection.cursor() as cursor:
            cursor.execute("ALTER TABLE durable_limit DROP CONSTRAINT durable_limit_max_running_counts")
        LimitFactory(key="k", max_running=0)
        reason = control.why_waiting(queued(limit_key="k").pk)[0]
        assert (reason.cause, reason.limit, reason.needs_you) == (Cause.LIMIT_IS_ZERO, 0, True)


@pytest.mark.usefixtures("worker")
class TestLimits:
    def test_the_wait_reason_for_a_full_queue_includes_the_limit_and_the_runs_that_fill_it(self):
        queue = QueueFactory.create(concurrency=2)
        running = [
            run_in(Status.PENDING, queue=queue.name, executor_id=Executor.objects.get().pk) for _ in range(2)
        ]
        reason, *others = control.why_waiting(queued(queue=queue.name).pk)
        assert (reason.cause, reason.used, reason.limit) == (Cause.LIMIT_FULL, 2, 2)
        assert reason.holders == tuple(run.pk for run in running)
        assert others == []
        assert not reason.needs_you

    def test_an_exhausted_limit_key_is_the_wait_reason_only_for_runs_with_that_key(self):
        LimitFactory(key="acme", max_running=1)
        run_in(Status.PENDING, limit_key="acme")
        reason = control.why_waiting(queued(limit_key="acme").pk)[0]
        assert (reason.cause, reason.limit_key) == (Cause.LIMIT_FULL, "acme")
        assert "limit key 'acme' (1 of 1 running)" in str(reason)
        assert causes(queued()) == [Cause.NEXT]

    def test_a_full_partition_is_the_wait_reason_only_for_runs_in_that_partition(self):
        queue = QueueFactory.create(partition_concurrency=1)
        run_in(Status.PENDING, queue=queue.name, partition_key="p")
        assert causes(queued(queue=queue.name, partition_key="p"))[0] == Cause.LIMIT_FULL
        assert causes(queued(queue=queue.name, partition_key="q")) == [Cause.NEXT]

    @pytest.mark.parametrize("of_key", [True, False])
    def test_an_exhausted_rate_limit_reports_the_next_start_time(self, of_key):
        rate = {"rate_limit": 1, "rate_period": HOUR}
        queue = QueueFactory.create(**({} if of_key else rate))
        LimitFactory(key="k", max_running=None, max_starts=1, window=HOUR)
        bucket = limit_bucket("k") if of_key else queue_bucket(queue.name)
        start = RateStart.objects.create(bucket=bucket, started_at=Now() - HOUR / 2)
        start.refresh_from_db()
        reason = control.why_waiting(queued(queue=queue.name, limit_key="k" if of_key else None).pk)[0]
        assert (reason.cause, reason.used, reason.limit) == (Cause.RATE_FULL, 1, 1)
        assert abs(reason.until - start.started_at - HOUR) < timedelta(seconds=5)

    def test_worker_concurrency_is_reported_only_if_every_worker_has_reached_it(self, worker):
        queue = QueueFactory.create(worker_concurrency=1)
        run_in(Status.PENDING, queue=queue.name, executor_id=worker.pk)
        run = queued(queue=queue.name)
        assert causes(run)[0] == Cause.WORKERS_FULL
        ExecutorFactory.create()
        assert Cause.WORKERS_FULL not in causes(run)


@pytest.mark.usefixtures("worker")
class TestLimitDeadlock:
    def family(self, **child):
        """A parent that holds the only place of its key while it waits for a child."""
        LimitFactory(key="k", max_running=1)
        parent = run_in(Status.WAITING, limit_key="k", wake_at=None, wait_topic="run child")
        return parent, queued(id="child", parent_id=parent.pk, **child)

    def test_a_parent_and_child_under_one_full_limit_are_reported_as_deadlocked(self):
        parent, child = self.family(limit_key="k")
        reason = control.why_waiting(child.pk)[0]
        assert (reason.cause, reason.holders) == (Cause.LIMIT_BLOCKS_ITSELF, (parent.pk,))
        assert reason.needs_you

    def test_the_wait_reason_of_a_parent_includes_that_of_its_child(self):
        parent, child = self.family(limit_key="k")
        (reason,) = control.why_waiting(parent.pk)
        assert (reason.cause, reason.runs) == (Cause.RUN, (child.pk,))
        assert reason.because[0].cause == Cause.LIMIT_BLOCKS_ITSELF

    def test_a_full_limit_is_not_a_deadlock_if_the_child_can_run(self):
        self.family()
        assert causes(queued(limit_key="k"))[0] == Cause.LIMIT_FULL

    def test_a_full_limit_is_not_a_deadlock_if_the_parent_waits_with_a_timeout(self):
        LimitFactory(key="k", max_running=1)
        run_in(Status.WAITING, limit_key="k", wait_topic="run child")
        assert causes(queued(id="child", limit_key="k"))[0] == Cause.LIMIT_FULL


@pytest.mark.usefixtures("worker")
class TestQueuePosition:
    def test_the_reported_queue_position_counts_runs_ahead_and_respects_priority(self):
        for _ in range(100):
            queued()
        last = queued()
        reason = control.why_waiting(last.pk)[0]
        assert (reason.cause, reason.used) == (Cause.IN_LINE, 100)
        assert "100 runs are ahead" in reason.text
        assert causes(queued(priority=1)) == [Cause.NEXT]

    def test_the_wait_reason_of_a_queue_is_that_of_its_first_run_if_it_has_one(self):
        assert control.why_queue_waits("default") == ()
        queued()
        assert [reason.cause for reason in control.why_queue_waits("default")] == [Cause.NEXT]

    def test_due_runs_are_ahead_of_queued_ones_unless_their_priority_is_lower(self):
        new, low = queued(), due(priority=-1)
        assert (causes(new), ahead(low)) == ([Cause.NEXT], 1)
        second, first = due(), due(2 * HOUR)
        assert causes(first) == [Cause.NEXT]
        assert [ahead(run) for run in (second, new, low)] == [1, 2, 3]
        assert control.queues()[0].first == first.pk
        urgent = queued(priority=1)
        assert (causes(urgent), ahead(first), control.queues()[0].first) == ([Cause.NEXT], 1, urgent.pk)

    def test_a_due_run_is_not_behind_runs_that_cannot_start(self):
        LimitFactory(key="k", max_running=1)
        run = due(limit_key="k")
        queued(priority=1, limit_key="k")
        queued(priority=1, name="other")
        due(priority=1, name="other")
        control.pause_workflows("other")
        assert causes(run) == [Cause.NEXT]

    def test_a_due_run_is_held_back_by_a_limit_per_worker(self, worker):
        Queue.objects.set("default", worker_concurrency=1)
        run_in(Status.PENDING, executor_id=worker.pk)
        assert causes(due()) == [Cause.WORKERS_FULL]

    def test_the_list_does_not_blame_slots_under_a_limit_per_worker(self, admin_client):
        due()
        assert "worker slot" in admin_client.get("/admin/durable/workflowstatus/").text
        Queue.objects.set("default", partition_worker_concurrency=1)
        assert "worker slot" not in admin_client.get("/admin/durable/workflowstatus/").text

    def test_a_due_run_in_a_paused_queue_is_not_said_to_wait_for_a_slot(self):
        run = due()
        control.pause("default")
        assert (
            causes(run) == [reason.cause for reason in control.why_queue_waits("default")] == [Cause.PAUSED]
        )

    def test_an_expired_run_is_reported_as_expired(self):
        assert causes(queued(expires_at=Now() - HOUR)) == [Cause.EXPIRED]


@pytest.mark.usefixtures("worker")
class TestWaitingAndDelayedRuns:
    @pytest.mark.parametrize(
        ("columns", "cause"),
        [
            ({}, Cause.SLEEPING),
            ({"wait_topic": "message paid"}, Cause.MESSAGE),
            ({"wait_topic": "event other one key"}, Cause.EVENT),
            ({"wait_topic": "run other one"}, Cause.RUN),
            ({"wait_topic": "children"}, Cause.RUN),
            ({"wait_topic": "any", "wait_topics": ["run other one"]}, Cause.MESSAGE),
            ({"wake_at": Now() - HOUR}, Cause.NEXT),
        ],
        ids=str,
    )
    def test_a_waiting_run_reports_what_it_is_waiting_for(self, columns, cause):
        run_in(Status.PENDING, id="other one", executor_id=Executor.objects.get().pk)
        run = run_in(Status.WAITING, **columns)
        (reason,) = control.why_waiting(run.pk)
        assert reason.cause == cause
        assert not reason.needs_you
        if "other one" in str(columns):
            assert reason.runs == ("other one",)

    def test_a_delay_and_a_retry_are_reported_with_their_due_time(self):
        delayed, retried = run_in(Status.DELAYED), run_in(Status.DELAYED, attempt=2, max_attempts=5)
        for run, cause in ((delayed, Cause.DELAYED), (retried, Cause.RETRY)):
            run.refresh_from_db()
            (reason,) = control.why_waiting(run.pk)
            assert (reason.cause, reason.until) == (cause, run.delay_until)
        assert "attempt 2 of 5" in str(reason)

    def test_a_delayed_run_also_reports_that_its_queue_is_paused(self):
        Queue.objects.filter(pk="default").pause()
        assert causes(run_in(Status.DELAYED)) == [Cause.PAUSED, Cause.DELAYED]


class TestRunningRuns:
    def test_a_run_on_a_live_worker_has_no_wait_reason(self, worker):
        assert causes(run_in(Status.PENDING, executor_id=worker.pk)) == []

    def test_a_run_with_a_silent_worker_reports_when_the_lease_expires(self, worker):
        silent = ExecutorFactory.create(heartbeat_at=Now() - timedelta(seconds=25))
        (reason,) = control.why_waiting(run_in(Status.PENDING, executor_id=silent.pk).pk)
        silent.refresh_from_db()
        assert (reason.cause, reason.until) == (Cause.WORKER_SILENT, silent.lease_expires_at)
        assert not reason.needs_you

    @pytest.mark.parametrize("registered", [True, False])
    def test_a_run_with_a_lost_worker_needs_an_operator_if_no_other_worker_is_alive(self, registered):
        executor = ExecutorFactory.create(lost=True).pk if registered else uuid4()
        (reason,) = control.why_waiting(run_in(Status.PENDING, executor_id=executor).pk)
        assert (reason.cause, reason.needs_you) == (Cause.WORKER_SILENT, True)


@pytest.mark.parametrize(
    "status", [Status.SUCCESS, Status.ERROR, Status.CANCELLED, Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED]
)
def test_a_finished_run_has_no_wait_reason(status):
    assert causes(run_in(status)) == []


def test_an_unknown_id_raises_workflow_not_found():
    with pytest.raises(WorkflowNotFound):
        control.why_waiting("nobody")


def test_the_reason_of_a_wait_for_a_message_has_its_topic_and_its_timeout(drain):
    run = workflow(name="asks")(lambda: recv("answer", timeout=HOUR)).enqueue()
    drain()
    reason = control.why_waiting(run)[-1]
    assert isinstance(reason, control.Reason)
    assert (reason.cause, reason.todo) == (Cause.MESSAGE, "")
    assert "answer" in reason.text
    assert abs(reason.until - HOUR - run.record.created_at) < timedelta(minutes=1)
