"""Forking, rewinding, deleting, delaying and editing runs, from inside and outside workflows."""

import time
from contextlib import suppress
from datetime import UTC, date, datetime, timedelta

import pytest

from django_durable import (
    Status,
    control,
    get_event,
    keyed,
    recv,
    retrieve,
    send,
    set_event,
    sleep,
    step,
    workflow,
    workflow_id,
    write_stream,
)
from django_durable.core.states import ACTIVE, FINAL, sources
from django_durable.exceptions import (
    ChildCancelled,
    InvalidOption,
    TransitionRefused,
    WorkflowIDInUse,
    WorkflowNotFound,
)
from django_durable.models import Event, EventHistory, Message, Queue, StepOutput, StreamEntry, WorkflowStatus
from django_durable.testing import fail_step, shift
from django_durable.workflows.state import stop
from tests.factories import WorkflowFactory
from tests.support.worker_jobs import claim_ready, end_delays, enforce_deadlines

pytestmark = pytest.mark.django_db


@pytest.fixture
def hits():
    return []


@pytest.fixture
def three_steps(hits):
    @step
    def work(name):
        hits.append(name)
        return name

    @workflow(name="three")
    def three(suffix=""):
        set_event("stage", "begun")
        first = work("a")
        set_event("stage", "half")
        write_stream("log", "half")
        second = work("b")
        set_event("stage", "done")
        return first + second + suffix

    return three


def test_a_fork_reuses_the_steps_recorded_before_its_starting_step(drain, three_steps, hits):
    run = three_steps.using(priority=5, attributes={"k": 1}, partition_key="p").enqueue("!")
    drain()
    copy = run.fork(5)
    row = copy.record
    assert (row.status, row.forked_from, row.priority, row.attributes) == (
        Status.ENQUEUED,
        run.id,
        5,
        {"k": 1},
    )
    assert (row.deadline, row.parent_id, row.attempt) == (None, None, 0)
    assert get_event(copy.id, "stage") == "half"
    assert StreamEntry.objects.filter(workflow_id=copy.id).count() == 1
    drain()
    assert copy.result() == "ab!"
    assert hits == ["a", "b", "b"]
    assert get_event(run.id, "stage") == "done"


def test_fork_raises_if_the_new_id_is_in_use_or_the_original_run_is_missing(drain, three_steps):
    run = three_steps.enqueue()
    drain()
    assert run.fork(new_id="again").id == "again"
    with pytest.raises(WorkflowIDInUse):
        run.fork(new_id="again")
    with pytest.raises(WorkflowNotFound):
        retrieve_unchecked("nobody").fork()


def retrieve_unchecked(workflow_id):
    return control.handle(workflow_id)


@pytest.mark.parametrize("number", [0, -1, True, 1.5, "2", 2**40])
def test_fork_and_rewind_reject_an_invalid_step_number(drain, three_steps, number):
    run = three_steps.enqueue()
    drain()
    with pytest.raises(InvalidOption):
        run.fork(number)
    with pytest.raises(InvalidOption):
        run.rewind(number)


def test_a_rewind_drops_later_steps_and_continues_from_the_given_step(drain, hits):
    @step
    def work(name):
        hits.append(name)

    @workflow(name="long")
    def long():
        set_event("stage", 1)
        work("a")
        got = recv("m")
        set_event("stage", 2)
        set_event("late", True)
        write_stream("log", got)
        return got

    run = long.enqueue()
    send(run.id, "message", "m")
    drain()
    run.rewind(3)
    assert get_event(run.id, "stage") == 1
    assert get_event(run.id, "late") is None
    assert Message.objects.get().consumed_step is None
    assert not StreamEntry.objects.exists()
    assert sorted(StepOutput.objects.values_list("step", flat=True)) == [1, 2]
    assert (run.status, run.record.output, run.record.completed_at) == (Status.ENQUEUED, None, None)
    drain()
    assert run.result() == "message"
    assert hits == ["a"]


def test_deleting_a_run_also_deletes_its_steps_events_messages_and_streams(drain, three_steps):
    run = three_steps.enqueue()
    drain()
    send(run.id, "left over")
    run.delete()
    for model in (WorkflowStatus, StepOutput, Event, EventHistory, Message, StreamEntry):
        assert not model.objects.exists()


@pytest.mark.slow
@pytest.mark.parametrize("status", Status)
@pytest.mark.parametrize("verb", ["delete", "postpone", "reprioritise", "annotate", "rewind"])
def test_each_control_function_accepts_only_the_statuses_it_is_allowed_for(verb, status):
    run = WorkflowFactory.create(status=status)
    act = {
        "delete": lambda: control.delete([run.id]),
        "postpone": lambda: control.set_delay([run.id], delay=60),
        "reprioritise": lambda: control.set_priority([run.id], 7),
        "annotate": lambda: control.set_attributes([run.id], {"a": 1}),
        "rewind": lambda: control.rewind([run.id], to_step=1),
    }[verb]
    if status in sources(verb):
        assert act() == [run.id]
    else:
        with pytest.raises(TransitionRefused):
            act()


def test_a_bulk_control_function_changes_the_runs_whose_status_allows_it_and_returns_their_ids():
    runs = {status: WorkflowFactory.create(status=status).id for status in Status}
    assert sorted(control.delete(runs.values())) == sorted(runs[status] for status in FINAL)
    assert sorted(control.cancel([*runs.values(), "nobody"])) == sorted(runs[status] for status in ACTIVE)


def test_a_postponed_run_starts_at_its_new_time(drain, three_steps):
    run = three_steps.enqueue()
    instant = datetime.now(UTC) + timedelta(hours=2)
    control.set_delay([run.id], run_at=instant)
    assert drain() == 0
    assert (run.status, run.record.delay_until) == (Status.DELAYED, instant)
    control.set_delay([run.id], delay=0)
    end_delays()
    drain()
    assert run.result() == "ab"
    with pytest.raises(InvalidOption):
        control.set_delay(["any"])


def test_a_run_starts_first_after_its_priority_is_raised(db, three_steps):
    first, second = three_steps.enqueue(), three_steps.enqueue()
    control.set_priority([second.id], 50)
    assert [run.id for run in claim_ready(slots=1)] == [second.id]
    assert first.status == Status.ENQUEUED


def test_resume_with_a_queue_argument_moves_a_queued_run_to_that_queue(db, three_steps):
    run = three_steps.enqueue()
    control.resume([run.id], queue="other")
    assert run.record.queue == "other"


@pytest.fixture
def family():
    @workflow(name="leaf")
    def leaf():
        recv()

    @workflow(name="middle")
    def middle():
        leaf()

    @workflow(name="top")
    def top():
        try:
            middle()
        except ChildCancelled:
            return "noticed"

    return top


def test_a_cancel_includes_the_children_unless_cascade_is_off(drain, family):
    lone, whole = family.enqueue(), family.enqueue()
    drain()
    lone.cancel(cascade=False)
    assert control.counts(status=Status.WAITING) == {Status.WAITING: 5}
    assert len(control.cancel([whole.id])) == 3
    assert control.counts() == {Status.WAITING: 2, Status.CANCELLED: 4}
    control.cancel([lone.id + "-1"])
    assert control.counts() == {Status.CANCELLED: 6}


def test_a_cancelled_child_wakes_its_parent(drain, family):
    run = family.enqueue()
    drain()
    retrieve(f"{run.id}-1").cancel()
    drain()
    assert run.result() == "noticed"


def test_a_parent_cancelled_while_it_waits_can_be_resumed_and_gets_the_result(drain):
    @workflow(name="child")
    def child():
        return recv()

    @workflow(name="parent")
    def parent():
        return child()

    run = parent.enqueue()
    drain()
    run.cancel()
    send(f"{run.id}-1", "late result")
    drain()
    assert run.status == Status.CANCELLED
    run.resume()
    drain()
    assert run.result() == "late result"
    assert not StepOutput.objects.filter(error__isnull=False).exists()


@pytest.mark.parametrize("caught", [Exception, BaseException])
@pytest.mark.parametrize("is_async", [False, True])
def test_a_cancelled_workflow_runs_no_further_step_whatever_it_catches(drain, caught, is_async):
    ticks = []

    def tick():
        ticks.append(1)
        if len(ticks) == 3:
            control.cancel(["loop"])

    counted = step(name="tick")(tick)

    @workflow(name="loops")
    def loops():
        for _ in range(50):
            with suppress(caught):
                counted()

    @workflow(name="aloops")
    async def aloops():
        for _ in range(50):
            with suppress(caught):
                await counted.acall()

    run = (aloops if is_async else loops).using(id="loop").enqueue()
    drain()
    assert len(ticks) == 3
    assert run.status == Status.CANCELLED


@pytest.mark.slow
def test_a_workflow_that_keeps_ignoring_its_cancel_is_slowed_down_and_logged(drain, monkeypatch, caplog):
    monkeypatch.setattr(stop, "REFUSALS", 3)

    @step
    def tick():
        control.cancel(["deaf"])

    @workflow(name="deaf")
    def deaf():
        for _ in range(6):
            with suppress(BaseException):
                tick()

    run = deaf.using(id="deaf").enqueue()
    began = time.monotonic()
    drain()
    assert run.status == Status.CANCELLED
    assert time.monotonic() - began > 2 * stop.REFUSED_FOR
    assert [
        record.getMessage()
        for record in caplog.records
        if "deaf deaf is still running" in record.getMessage()
    ]


def test_using_timeout_none_disables_the_timeout_set_in_the_decorator(drain):
    @workflow(name="hurries", timeout=5)
    def hurries():
        return recv()

    run, other = hurries.using(timeout=None).enqueue(), hurries.enqueue()
    drain()
    shift(10**8)
    assert enforce_deadlines() == (other.id,)
    assert (run.status, run.record.deadline) == (Status.WAITING, None)


@pytest.mark.parametrize("wait", ["sleep", "recv", "get_event"])
def test_a_run_cancelled_while_it_waits_continues_to_wait_after_a_resume(drain, wait):
    @workflow(name="publisher")
    def publisher():
        set_event("news", "there")

    @workflow(name="waits")
    def waits():
        waits_for = {
            "sleep": lambda: sleep(3600),
            "recv": recv,
            "get_event": lambda: get_event("other", "news"),
        }
        return waits_for[wait]()

    run, other = waits.enqueue(), publisher.using(id="other", delay=7200).enqueue()
    drain()
    run.cancel()
    drain()
    run.resume()
    drain()
    assert run.status == Status.WAITING
    assert not StepOutput.objects.filter(error__isnull=False).exists()
    send(run.id, "there")
    control.set_delay([other.id], delay=0)
    shift(3600)
    end_delays()
    drain()
    drain()
    assert run.result() == (None if wait == "sleep" else "there")


@pytest.mark.parametrize("verb", ["cancel", "resume", "retry", "rewind", "fork", "delete"])
def test_a_control_function_inside_a_workflow_is_recorded_and_done_once(drain, verb):
    @workflow(name="operates")
    def operates(target):
        call = {
            "cancel": lambda: control.cancel([target]),
            "resume": lambda: control.resume([target], queue="elsewhere"),
            "retry": lambda: control.retry([target]),
            "rewind": lambda: control.rewind([target], to_step=1),
            "fork": lambda: control.fork([target]),
            "delete": lambda: control.delete([target]),
        }[verb]
        changed = call()
        recv("go on")
        return changed

    status = {"cancel": Status.WAITING, "resume": Status.CANCELLED, "retry": Status.ERROR}
    target = WorkflowFactory.create(status=status.get(verb, Status.SUCCESS), queue="elsewhere").id
    run = operates.enqueue(target)
    drain("default")
    before = WorkflowStatus.objects.count()
    send(run.id, None, "go on")
    drain("default")
    assert len(run.result()) == 1
    assert WorkflowStatus.objects.count() == before
    assert StepOutput.objects.get(workflow_id=run.id, step=1).name == f"durable.{verb}"


def test_a_workflow_can_catch_the_error_from_cancelling_an_unknown_run(drain):
    @workflow(name="operates")
    def operates():
        try:
            control.cancel(["nobody"])
        except WorkflowNotFound:
            return "refused"

    run = operates.enqueue()
    drain()
    assert run.result() == "refused"


def test_a_workflow_that_cancels_itself_ends_cancelled(drain):
    @workflow(name="stops")
    def stops():
        retrieve_unchecked(workflow_id()).cancel("enough")
        return "not reached"

    run = stops.enqueue()
    drain()
    assert run.status == Status.CANCELLED


def test_list_workflows_returns_the_runs_that_match_each_filter(drain, three_steps):
    made = three_steps.using(
        id="needle", queue="default", partition_key="p", limit_key="k", attributes={"tenant": 7, "x": 1}
    ).enqueue()
    three_steps.enqueue()
    drain()
    now = datetime.now(UTC)
    for filters in (
        {"ids": ["needle"]},
        {"id_prefix": "need"},
        {"id_prefix": ["nee", "other"]},
        {"partition_key": "p"},
        {"limit_key": ["k", "other"]},
        {"attributes": {"tenant": 7}},
        {"ids": ["needle"], "created_after": now - timedelta(minutes=1), "created_before": now},
        {"ids": ["needle"], "completed_after": now - timedelta(minutes=1)},
    ):
        assert [row.id for row in control.list_workflows(**filters)] == ["needle"], filters
    assert control.list_workflows(status=[Status.ERROR]) == []
    assert len(control.list_workflows(name="three", queue="default", has_parent=False)) == 2
    assert [row.id for row in control.list_workflows(newest_first=False, limit=1)] == ["needle"]
    assert control.list_workflows(offset=2) == []
    assert control.counts(by=["queue", "status"]) == {("default", Status.SUCCESS): 2}
    assert made.record.id == "needle"


def test_list_workflows_filters_by_has_parent(three_steps, drain):
    parent = workflow(name="parent")(lambda: three_steps.enqueue().id).enqueue()
    drain()
    assert [row.id for row in control.list_workflows(has_parent=True)] == [parent.result()]
    assert [row.id for row in control.list_workflows(has_parent=False)] == [parent.id]


def test_list_workflows_filters_by_is_fork_and_is_debounced(three_steps):
    made = three_steps.using(id="made").enqueue()
    copy = made.fork(new_id="copy")
    calm = three_steps.debounce("key", 60).enqueue()
    for name, run in (("is_fork", copy), ("is_debounced", calm)):
        assert [row.id for row in control.list_workflows(**{name: True})] == [run.id]
        assert run.id not in {row.id for row in control.list_workflows(**{name: False})}
    assert len(control.list_workflows(is_fork=False, is_debounced=False)) == 1


@pytest.mark.parametrize(
    "filters",
    [
        {"created_after": datetime(2026, 1, 1)},
        {"created_before": date(2026, 1, 1)},
        {"started_after": "2026-01-01T00:00:00+00:00"},
        {"completed_before": 1_767_225_600},
        {"completed_after": timedelta(1)},
        {"status": "successful"},
        {"status": ["X"]},
        {"limit": -1},
        {"offset": "3"},
        {"attributes": {"a": "\0"}},
        {"attributes": {1: 2}},
    ],
)
def test_an_invalid_filter_is_rejected(filters):
    with pytest.raises(InvalidOption):
        control.list_workflows(**filters)


def test_counting_by_an_unknown_column_is_refused():
    with pytest.raises(InvalidOption, match="input"):
        control.counts(by=["input"])


def test_a_deadline_that_passed_stops_the_workflow_at_its_next_call(drain):
    @workflow(name="late")
    def late():
        for _ in range(10_000):
            sleep(0.01)

    run = late.using(deadline=datetime.now(UTC) + timedelta(seconds=0.2)).enqueue()
    drain()
    assert run.status == Status.CANCELLED
    assert "deadline" in run.record.error


def test_a_filter_with_unstorable_text_finds_nothing(db, three_steps):
    three_steps.enqueue()
    for filters in ({"ids": ["a\0", "\ud800"]}, {"id_prefix": "\0"}, {"queue": "\ud800"}, {"parent": "\0"}):
        assert control.list_workflows(**filters) == []


def test_list_workflows_filters_by_the_start_and_the_end_of_a_run(drain, three_steps):
    finished = three_steps.enqueue()
    drain()
    three_steps.enqueue()
    hour = timedelta(hours=1)
    before, after = datetime.now(UTC) - hour, datetime.now(UTC) + hour
    for name, matches, misses in (
        ("started_after", before, after),
        ("started_before", after, before),
        ("completed_before", after, before),
    ):
        assert [row.id for row in control.list_workflows(**{name: matches})] == [finished.id], name
        assert control.list_workflows(**{name: misses}) == [], name


def test_a_filters_object_selects_by_deduplication_id_and_by_the_original_of_a_fork(three_steps):
    original = three_steps.using(deduplication_id="once").enqueue()
    three_steps.enqueue().fork()
    forks = control.Filters(forked_from=original.id)
    assert control.list_workflows(control.Filters(deduplication_id="once")) == [original.record]
    assert control.list_workflows(forks) == []
    original.cancel()
    copy = original.fork()
    counts: control.Counts = control.counts(forks)
    assert (control.list_workflows(forks), counts) == ([copy.record], {Status.QUEUED: 1})


def test_a_recorded_step_has_the_attempts_the_outcome_and_the_times_of_its_call(drain):
    pay = step(name="pay", max_attempts=2, interval=0)(lambda: "paid")

    @workflow(name="pays")
    def pays():
        with keyed("first"):
            pay()
        step(name="ship")(lambda: 1 / 0)()

    run = pays.enqueue()
    with fail_step(pay, OSError):
        drain()
    steps = {each.name: each for each in control.steps(run)}
    paid = steps["pay"]
    assert isinstance(paid, control.RecordedStep)
    assert (paid.workflow_id, paid.attempts, paid.value(), paid.child) == (run.id, 2, "paid", None)
    assert (paid.failed, steps["ship"].failed) == (False, True)
    assert "first" in paid.key
    assert paid.started_at <= paid.completed_at


def test_the_recorded_enqueue_of_a_child_has_the_id_of_that_child(drain, three_steps):
    run = workflow(name="parent")(lambda: three_steps.enqueue().id).enqueue()
    drain()
    assert [each.child for each in control.steps(run)] == [run.result()]


def test_a_replay_counts_the_recorded_steps_and_those_that_it_has_replayed(drain):
    names = ["charge", "ship"]
    run = workflow(name="changes")(lambda: [step(name=name)(lambda: None)() for name in names]).enqueue()
    drain()
    assert control.replay(run).replayed == 2
    names.pop()
    replay = control.replay(run)
    assert isinstance(replay, control.Replay)
    assert (replay.steps, replay.replayed) == (2, 1)


def test_queues_reports_the_limit_the_next_run_and_the_longest_wait_of_a_queue(three_steps):
    Queue.objects.set("default", concurrency=4)
    oldest = three_steps.enqueue()
    WorkflowStatus.objects.update(updated_at=datetime.now(UTC) - timedelta(minutes=1))
    urgent = three_steps.using(priority=1).enqueue()
    (queue,) = control.queues()
    assert isinstance(queue, control.QueueAtWork)
    assert (queue.concurrency, queue.waiting, queue.first, queue.oldest) == (4, 2, urgent.id, oldest.id)
    assert timedelta(minutes=1) <= queue.waited < timedelta(minutes=2)
