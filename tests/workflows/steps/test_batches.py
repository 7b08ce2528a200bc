"""in_batches() goes through each row once, whatever happens to its run."""

import asyncio
import time
import uuid
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from functools import partial

import pytest
from django.contrib.auth.models import Group, User
from django.db import connection, models, transaction
from django.db.models import Count, F, Window
from django.db.models.expressions import RawSQL
from django.db.models.functions import RowNumber
from django.test.utils import CaptureQueriesContext, isolate_apps

from django_durable import (
    Snooze,
    Status,
    ain_batches,
    control,
    get_event,
    in_batches,
    now,
    sleep,
    step,
    workflow,
    workflow_id,
)
from django_durable.database import querysets
from django_durable.exceptions import InvalidOption, OutsideWorkflow, UnexpectedStep
from django_durable.models import Limit, StepOutput
from django_durable.testing import assert_survives, crash_at, drain, eager, fail_step, shift
from django_durable.workflows.steps import batches
from tests.support.crashes import die
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

seen = []  # the primary keys of each call of a step, even if it was rolled back
faults = {}  # what the step does after its writes, by the number of its call


@pytest.fixture(autouse=True)
def rows(db):
    seen.clear()
    faults.clear()
    return [row.pk for row in Ledger.objects.bulk_create(Ledger(amount=0) for _ in range(10))]


def add(batch, by=1):
    seen.append([row.pk for row in batch])
    batch.update(amount=F("amount") + by)
    faults.pop(len(seen), lambda: None)()


increment = step(name="increment", atomic=True)(add)
increment_plainly = step(name="increment_plainly")(add)
increment_patiently = step(name="increment_patiently", atomic=True, max_attempts=2, interval=60)(add)


@step(atomic=True)
def look(batch):
    seen.append([row.pk for row in batch])


def fail():
    raise ValueError("bad row")


def amounts():
    return list(Ledger.objects.order_by("pk").values_list("amount", flat=True))


def enqueue(queryset=None, function=increment, *, is_async=False, size=3, **options):
    queryset = Ledger.objects.all() if queryset is None else queryset

    def body():
        return in_batches(queryset, function, size=size, **options)

    async def async_body():
        return await ain_batches(queryset, function, size=size, **options)

    return workflow(name=f"test.backfill.{uuid.uuid4()}")(async_body if is_async else body).enqueue()


def finish(run):
    drain()
    return run.result(timeout=0)


both_bodies = pytest.mark.parametrize("is_async", [False, True], ids=["sync", "async"])


@both_bodies
def test_in_batches_processes_each_row_once_in_primary_key_order(rows, is_async):
    run = enqueue(Ledger.objects.order_by("-at").reverse(), is_async=is_async)
    assert finish(run) == 10
    assert seen == [rows[:3], rows[3:6], rows[6:9], rows[9:]]
    assert amounts() == [1] * 10
    assert StepOutput.objects.filter(workflow_id=run.id).count() == 2


@pytest.mark.parametrize("queryset", [Ledger.objects.none(), Ledger.objects.filter(amount=7)], ids="ab")
def test_in_batches_does_not_call_the_step_for_an_empty_queryset(queryset):
    assert (finish(enqueue(queryset)), seen) == (0, [])


def test_a_step_can_change_its_rows_so_that_they_no_longer_match_the_filter():
    assert finish(enqueue(Ledger.objects.filter(amount=0))) == 10
    assert amounts() == [1] * 10


def test_in_batches_skips_new_rows_above_the_highest_primary_key_that_existed_at_its_start():
    faults.update({1: lambda: Ledger.objects.create(amount=0), 2: die})
    assert finish(enqueue()) == 10
    assert amounts() == [1] * 10 + [0]


def test_remaining_rows_can_be_deleted_between_batches(rows):
    faults[1] = Ledger.objects.filter(pk__gt=rows[2]).delete
    assert finish(enqueue()) == 3


def test_in_batches_processes_each_row_once_even_if_a_join_duplicates_it():
    users = User.objects.bulk_create(User(username=name) for name in "abc")
    for name in "wxyz":
        Group.objects.create(name=name).user_set.set(users)
    members = User.objects.filter(groups__name__gt="a")
    assert finish(enqueue(members, look, size=2)) == 3
    assert seen == [[users[0].pk, users[1].pk], [users[2].pk]]

    @step(atomic=True)
    def remove(batch):
        seen.append([user.memberships for user in batch])
        batch.delete()

    assert finish(enqueue(members.annotate(memberships=Count("groups")), remove, size=2)) == 3
    assert (seen[2:], User.objects.count()) == ([[4, 4], [4]], 0)


KEYS = {
    "uuid": ([models.UUIDField], [(uuid.UUID(int=number << 100),) for number in range(5)]),
    "string": ([models.TextField], [("",), ("1",), ("10",), ("9",), ('a"\\',)]),
    "integer": ([models.IntegerField], [(number,) for number in range(-4, 1)]),
    "time": ([models.DateTimeField], [(datetime(2030, 1, 1, 0, 0, 0, us, UTC),) for us in range(5)]),
    "composite": (
        [models.IntegerField, models.UUIDField],
        [(n // 3, uuid.UUID(int=n % 3)) for n in range(5)],
    ),
}


@pytest.mark.parametrize(("kinds", "keys"), KEYS.values(), ids=KEYS)
@isolate_apps("tests.testapp")
def test_in_batches_continues_where_it_crashed_for_each_type_of_primary_key(kinds, keys):
    fields = {name: kind(primary_key=len(kinds) == 1) for name, kind in zip("ab", kinds, strict=False)}
    names = list(fields)
    if len(kinds) > 1:
        fields["pk"] = models.CompositePrimaryKey(*names)
    fields |= {"amount": models.IntegerField(default=0), "__module__": Ledger.__module__}
    model = type("Keyed", (models.Model,), fields)
    with connection.schema_editor() as editor:
        editor.create_model(model)
    model.objects.bulk_create(model(**dict(zip(names, key, strict=True))) for key in reversed(keys))
    faults.update({2: die, 4: die})
    assert finish(enqueue(model.objects.all(), size=2)) == 5
    assert list(model.objects.values_list("amount", flat=True)) == [1] * 5


@pytest.fixture
def line_model():
    with isolate_apps("tests.testapp"):

        class Order(models.Model):  # noqa: DJ008
            class Meta:
                app_label, db_table, ordering = "testapp", "order_with_lines", ("-id",)

        class Line(models.Model):  # noqa: DJ008
            pk = models.CompositePrimaryKey("order", "number")
            order = models.ForeignKey(Order, models.CASCADE)
            number = models.IntegerField()
            amount = models.IntegerField(default=0)

            class Meta:
                app_label = "testapp"

        with connection.schema_editor() as editor:
            editor.create_model(Order)
            editor.create_model(Line)
        orders = Order.objects.bulk_create(Order() for _ in range(3))
        Line.objects.bulk_create(Line(order=order, number=number) for order in orders for number in range(3))
        yield Line


@pytest.mark.parametrize(
    "narrow",
    [
        lambda lines: lines.filter(order__line__number__gte=0),
        lambda lines: lines.distinct(),
        lambda lines: lines.annotate(siblings=Count("order__line__number")).filter(siblings=3),
    ],
    ids=["join", "distinct", "aggregate"],
)
def test_rows_with_composite_keys_are_processed_once_even_if_the_query_duplicates_them(line_model, narrow):
    faults[2] = die
    assert finish(enqueue(narrow(line_model.objects.all()), size=4)) == 9
    assert list(line_model.objects.values_list("amount", flat=True)) == [1] * 9


def test_a_batch_may_have_thousands_of_composite_keys(line_model):
    order_id = line_model.objects.first().order_id
    line_model.objects.bulk_create(line_model(order_id=order_id, number=each) for each in range(3, 10_003))
    assert finish(enqueue(line_model.objects.all(), size=10_000)) == 10_009
    assert line_model.objects.filter(amount=1).count() == 10_009


def test_in_batches_estimates_the_row_count_if_the_count_query_times_out(monkeypatch):
    monkeypatch.setattr(querysets, "COUNT_TIMEOUT", 20)
    slow = RawSQL("pg_sleep(0.005) IS NOT NULL", [], output_field=models.BooleanField())
    with CaptureQueriesContext(connection) as queries:
        assert finish(enqueue(Ledger.objects.filter(slow), size=5)) == 10
    assert any(query["sql"].startswith("EXPLAIN") for query in queries)
    assert amounts() == [1] * 10


def test_the_statement_timeout_for_counting_rows_does_not_apply_to_the_batch_step():
    @step(atomic=True)
    def read_timeout(batch):
        with connection.cursor() as cursor:
            cursor.execute("SHOW statement_timeout")
            seen.extend(cursor.fetchone())

    finish(enqueue(function=read_timeout, size=10))
    assert seen == ["0"]


@both_bodies
@pytest.mark.parametrize("function", [increment, increment_plainly], ids=["atomic", "plain"])
def test_reported_progress_counts_only_completed_batches_after_a_batch_fails(function, is_async):
    faults[3] = fail
    run = enqueue(function=function, is_async=is_async)
    drain()
    assert (run.status, get_event(run.id, "progress")) == (Status.ERROR, 0.6)


def test_the_recorded_duration_of_in_batches_excludes_the_pauses_between_batches():
    faults.update(dict.fromkeys([1, 2], partial(time.sleep, 0.05)))
    run = enqueue(size=5, pause=600)
    drain()
    shift(600)
    finish(run)
    cursor = StepOutput.objects.get(workflow_id=run.id, step=1)
    assert 0.1 <= (cursor.completed_at - cursor.started_at).total_seconds() < 600


@both_bodies
def test_a_crash_in_a_non_atomic_step_repeats_only_the_current_batch(is_async):
    faults[2] = die
    assert finish(enqueue(function=increment_plainly, is_async=is_async)) == 10
    assert amounts() == [1, 1, 1, 2, 2, 2, 1, 1, 1, 1]


@pytest.mark.django_db(transaction=True)
def test_a_non_atomic_batch_is_repeated_if_the_connection_breaks_before_its_progress_is_saved(rows):
    """That happens in a crash of the server, which may also lose the step's commits."""
    faults[2] = lambda: connection.connection.close()
    assert finish(enqueue(function=increment_plainly, size=5)) == 10
    assert seen == [rows[:5], rows[5:], rows[5:]]


@pytest.mark.parametrize("when", ["before", "after"])
def test_each_row_is_processed_once_when_crash_at_interrupts_a_batch_step(when):
    with crash_at(increment, when=when, times=2):
        assert finish(enqueue()) == 10
    assert amounts() == [1] * 10


def test_a_repeated_batch_keeps_its_idempotency_key_only_if_it_has_the_same_rows():
    keys = []

    @step
    def notify(batch, idempotency_key):
        keys.append(idempotency_key)
        if len(keys) == 2:
            batch.update(amount=1)
        if len(keys) <= 2:
            die()

    finish(enqueue(Ledger.objects.filter(amount=0), notify))
    assert keys[0] == keys[1]
    assert len(set(keys)) == len(keys) - 1 == 4


@both_bodies
def test_a_retry_continues_at_the_batch_that_failed(rows, is_async):
    faults[3] = fail
    run = enqueue(is_async=is_async)
    with pytest.raises(ValueError, match="bad row"):
        finish(run)
    assert amounts() == [1] * 6 + [0] * 4
    run.retry()
    assert finish(run) == 10
    assert (amounts(), seen[3]) == ([1] * 10, rows[6:9])


def test_the_next_attempt_of_the_run_continues_at_the_batch_that_failed():
    @workflow(name="test.attempts", max_attempts=2)
    def attempts():
        return in_batches(Ledger.objects.all(), increment, size=3)

    faults[2] = fail
    run = attempts.enqueue()
    drain()
    shift(3600)
    assert (finish(run), amounts()) == (10, [1] * 10)


def test_each_batch_gets_the_full_number_of_attempts():
    faults.update({1: fail, 3: fail})
    run = enqueue(function=increment_patiently)
    for done in (0, 3):
        drain()
        assert (run.status, sum(amounts())) == (Status.WAITING, done)
        assert "attempt 1 of 2" in str(control.why_waiting(run.id)[-1])
        shift(60)
    assert (finish(run), amounts()) == (10, [1] * 10)
    assert StepOutput.objects.filter(workflow_id=run.id).count() == 2


def test_a_retried_batch_gets_fresh_model_instances():
    @step(atomic=True, max_attempts=2, interval=0)
    def save_each(batch):
        for row in batch:
            row.amount += 1
            row.save()
        faults.pop(1, lambda: None)()

    faults[1] = fail
    assert (finish(enqueue(function=save_each)), amounts()) == (10, [1] * 10)


def test_a_batch_is_not_repeated_if_its_commit_callback_fails():
    faults[1] = partial(transaction.on_commit, fail)
    run = enqueue(function=step(name="hasty", atomic=True, max_attempts=2, interval=0)(add))
    assert (finish(run), amounts()) == (10, [1] * 10)


def test_a_batch_step_that_raises_snooze_is_repeated_after_the_delay():
    def snooze():
        raise Snooze(60)

    faults[2] = snooze
    run = enqueue()
    drain()
    assert (run.status, sum(amounts())) == (Status.WAITING, 3)
    shift(60)
    assert (finish(run), amounts()) == (10, [1] * 10)


@both_bodies
def test_a_long_pause_suspends_the_run_between_batches_but_not_after_the_last_one(is_async):
    run = enqueue(size=5, pause=timedelta(minutes=1), is_async=is_async)
    drain()
    assert (run.status, sum(amounts()), get_event(run.id, "progress")) == (Status.WAITING, 5, 0.5)
    assert "5 of 10 rows" in str(control.why_waiting(run.id)[-1])
    shift(60)
    assert (finish(run), get_event(run.id, "progress")) == (10, 1)


def test_a_run_cancelled_between_batches_continues_after_the_remaining_delay_when_resumed():
    run = enqueue(size=5, pause=60)
    drain()
    run.cancel()
    run.resume()
    drain()
    assert sum(amounts()) == 5
    shift(60)
    assert (finish(run), amounts()) == (10, [1] * 10)


@both_bodies
def test_pausing_the_queue_stops_the_run_after_its_batch(is_async):
    faults[2] = partial(control.pause, "default")
    run = enqueue(is_async=is_async)
    drain()
    assert (run.status, sum(amounts())) == (Status.WAITING, 6)
    assert "paused" in [reason.cause for reason in control.why_waiting(run.id)]
    control.unpause("default")
    assert (finish(run), amounts()) == (10, [1] * 10)


def test_batches_pause_while_the_pause_while_condition_is_true():
    answers = [False, True, True]
    run = enqueue(pause_while=lambda: now() and answers and answers.pop(0))
    for _ in range(2):
        drain()
        assert (run.status, sum(amounts())) == (Status.WAITING, 3)
        shift(10)
    assert (finish(run), amounts()) == (10, [1] * 10)
    assert StepOutput.objects.filter(workflow_id=run.id).count() == 2


@both_bodies
def test_in_batches_frees_its_worker_slot_between_batches_once_max_time_in_slot_has_passed(
    monkeypatch, is_async
):
    monkeypatch.setattr(batches, "MAX_TIME_IN_SLOT", 0)
    run = enqueue(is_async=is_async)
    assert drain() == 4
    assert (run.result(timeout=0), amounts()) == (10, [1] * 10)


def test_a_workflow_can_call_in_batches_twice_among_other_durable_calls():
    @workflow(name="test.twice")
    def twice():
        before = now()
        first = in_batches(Ledger.objects.all(), increment, size=4)
        sleep(60)
        second = in_batches(Ledger.objects.filter(amount=1), partial(increment, by=10), size=4)
        return first, second, before < now()

    faults.update({2: die, 6: fail})
    run = twice.enqueue()
    drain()
    shift(60)
    drain()
    assert control.replay(run.id).fits
    run.retry()
    assert (finish(run), amounts()) == ((10, 10, True), [11] * 10)


def test_concurrent_ain_batches_calls_track_progress_separately_and_accept_async_steps(rows):
    @step
    async def add_async(batch):
        await batch.aupdate(amount=F("amount") + 10)

    @workflow(name="test.branches")
    async def branches():
        return await asyncio.gather(
            ain_batches(Ledger.objects.all(), increment, size=5, pause=60),
            ain_batches(Ledger.objects.all(), add_async, size=4, pause=60),
        )

    faults[2] = fail
    run = branches.enqueue()
    for _ in range(5):
        drain()
        shift(60)
        if run.status == Status.ERROR:
            run.retry()
    assert run.result(timeout=0) == [10, 10]
    assert [amount % 10 for amount in amounts()] == [1] * 10
    assert min(amounts()) >= 11


def test_a_retry_continues_ain_batches_where_an_asyncio_timeout_interrupted_it():
    limits = []

    @step
    async def stall(batch):
        if len(limits) == 1 and await Ledger.objects.filter(amount=1).aexists():
            limits[0].reschedule(0)
            await asyncio.Event().wait()
        await batch.aupdate(amount=F("amount") + 1)

    @workflow(name="test.impatient")
    async def impatient():
        async with asyncio.timeout(None) as limit:
            limits.append(limit)
            return await ain_batches(Ledger.objects.all(), stall, size=3)

    run = impatient.enqueue()
    with pytest.raises(TimeoutError):
        finish(run)
    run.retry()
    assert (finish(run), amounts()) == (10, [1] * 10)


@pytest.mark.parametrize(("number", "expected"), [(1, [2] * 3 + [1] * 7), (2, [1] * 10)])
@pytest.mark.parametrize("verb", ["fork", "rewind"])
def test_a_fork_or_rewind_keeps_batch_progress_recorded_before_its_starting_step(verb, number, expected):
    faults[2] = fail
    run = enqueue()
    drain()
    if verb == "fork":
        run = run.fork(from_step=number)
    else:
        run.rewind(to_step=number)
    assert (finish(run), amounts()) == (10, expected)


def test_the_replay_check_detects_a_changed_batch_step_without_modifying_rows():
    function = increment

    @workflow(name="test.changed")
    def changed():
        return in_batches(Ledger.objects.all(), function, size=5, pause=60)

    run = changed.enqueue()
    drain()
    shift(60)
    replay = control.replay(run.id)
    assert (replay.fits, replay.stopped_at, sum(amounts())) == (True, "call 2, increment", 5)
    function = increment_plainly
    assert not control.replay(run.id).fits
    with pytest.raises(UnexpectedStep):
        drain(raise_errors=True)


def test_assert_survives_passes_for_a_workflow_that_uses_in_batches():
    @workflow(name="test.survivor")
    def survivor():
        return in_batches(Ledger.objects.all(), increment, size=5)

    assert_survives(survivor.enqueue, check=lambda: amounts() == [1] * 10)


def test_a_sleep_after_a_failed_batch_is_not_reported_as_a_pause_between_batches():
    @workflow(name="test.forgiving")
    def forgiving():
        with suppress(ValueError):
            in_batches(Ledger.objects.all(), increment)
        sleep(60)

    faults[1] = fail
    run = forgiving.enqueue()
    drain()
    assert control.why_waiting(run.id)[-1].text.startswith("Sleeping")


def test_in_batches_respects_the_rate_limit_of_its_step():
    Limit.objects.set("mail", max_starts=5, per=60)
    limited = step(name="limited", atomic=True, limit_key="mail", cost=lambda batch: batch.count())(add)
    run = enqueue(function=limited, size=5)
    drain()
    assert (run.status, sum(amounts())) == (Status.WAITING, 5)
    assert "mail" in str(control.why_waiting(run.id)[-1])
    shift(61)
    assert (finish(run), amounts()) == (10, [1] * 10)


def test_eager_mode_goes_through_all_batches():
    with eager(), fail_step(increment_patiently, ValueError):
        run = enqueue(function=increment_patiently)
        shift(60)
    assert run.result(timeout=0) == 10


def test_a_cancel_during_a_non_atomic_batch_prevents_further_batches():
    faults[2] = lambda: control.cancel(workflow_id())
    run = enqueue(function=increment_plainly)
    drain()
    assert (run.status, len(seen)) == (Status.CANCELLED, 2)


BAD_CALLS = {
    "a slice": {"queryset": Ledger.objects.all()[:5]},
    "values": {"queryset": Ledger.objects.values_list("pk")},
    "select_for_update": {"queryset": Ledger.objects.select_for_update()},
    "union": {"queryset": Ledger.objects.union(Ledger.objects.all())},
    "distinct": {"queryset": Ledger.objects.distinct("step")},
    "window": {"queryset": Ledger.objects.annotate(number=Window(RowNumber()))},
    "expected a queryset": {"queryset": Ledger.objects},
    "expected a @step": {"function": add},
    "isolated": {"function": step(name="apart", isolated=True)(add)},
    "undo": {"function": step(name="undoable", undo=look)(add)},
    "size": {"size": 0},
    "pause": {"pause": -1},
    "pause_while": {"pause_while": True},
}


@pytest.mark.parametrize("text", BAD_CALLS)
def test_invalid_arguments_fail_before_any_batch_runs(text):
    with pytest.raises(InvalidOption, match=text):
        finish(enqueue(**BAD_CALLS[text]))
    assert not seen


def test_in_batches_raises_outside_a_workflow():
    with pytest.raises(OutsideWorkflow, match="in_batches"):
        in_batches(Ledger.objects.all(), increment)
