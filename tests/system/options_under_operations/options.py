"""The rows of the table: each option, with a probe that checks its promise by the behaviour of `case.run`."""

from collections.abc import Callable
from contextlib import suppress
from datetime import timedelta
from functools import partial
from io import StringIO
from typing import NamedTuple

from django.conf import settings
from django.core.management import call_command

from django_durable import Status, control, sleep, workflow
from django_durable.exceptions import Deduplicated, WorkflowIDInUse
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.testing import drain, shift
from tests.support.crashes import die
from tests.system.options_under_operations.case import DAY, HOUR, MINUTE, PLACE, Flaky, fail, with_version
from tests.testapp.models import Place


class Row(NamedTuple):
    name: str
    probe: Callable
    given: dict  # the option under test
    needs: dict  # the options without which it has no effect

    @property
    def option(self):
        return next(iter(self.given.get("using", self.given)), None)

    def __repr__(self):
        return self.name


ROWS = []

# The options that promise nothing about a run, and the operations that try them instead.
WITHOUT_ROW = {"name": "rename", "aliases": "rename", "schedulable": "stored_schedule"}


def promise(needs=None, label=None, **given):
    """Add a row. Its option goes into the decorator if it can, unless it is passed in `using`."""

    def add(probe):
        row = Row(label, probe, given, needs or {})
        ROWS.append(row._replace(name=label or row.option + "_in_using" * ("using" in given)))
        return probe

    return add


def enqueue_rival(**options):
    """Enqueue a run of another function, which holds its place in limits for a day."""

    @workflow
    def rival():
        sleep(DAY)

    return rival.using(**options).enqueue()


# Identity and order


@promise(id="given")
@promise(unique=True)
@promise(unique="{place}", label="unique_template")
@promise(deduplication_id="key")
def a_repeat_starts_nothing(case):
    with suppress(Deduplicated):
        case.enqueue()
    case.wait(MINUTE)
    assert case.started_runs == [case.run]


@promise(on_conflict="reject", needs={"id": "given"})
def a_repeat_is_rejected(case):
    with suppress(WorkflowIDInUse):
        assert not case.enqueue()


@promise(on_duplicate="replace", needs={"unique": "{place}", "deduplication_id": "key"}, label="replace")
def a_duplicate_replaces_it(case):
    with suppress(Deduplicated):
        case.enqueue()
    assert case.status == Status.CANCELLED


@promise(on_duplicate="follow", needs={"unique": "{place}", "deduplication_id": "key"}, label="follow")
@promise(ordered=True, needs={"limit_key": "{place}"})
def a_later_call_waits_for_it(case):
    case.behaviour = partial(case.linger, HOUR)
    case.wait(MINUTE)
    with suppress(Deduplicated):
        case.enqueue(priority=100)
    case.wait(MINUTE)
    assert case.started_runs == [case.run]
    case.wait(HOUR)
    assert len(case.started_runs) == 2


# Where and when it starts


@promise(queue="mail")
@promise(using={"queue": "mail"})
def only_its_queue_starts_it(case):
    shift(MINUTE)
    drain(*Queue.objects.exclude(name="mail").values_list("name", flat=True), replay=False)
    assert not case.starts
    drain("mail", replay=False)
    assert case.starts


@promise(priority=5)
@promise(using={"priority": 5})
def it_starts_between_its_neighbours(case):
    @workflow
    def rival(priority):
        order.append(priority)

    order = []
    case.behaviour = partial(order.append, 5)
    for priority in (4, 6):
        rival.using(priority=priority, queue=control.handle(case.run).record.queue).enqueue(priority)
    case.wait(MINUTE)
    assert order == [6, 5, 4]


@promise(limit_key="{place}")
def a_hold_of_its_key_stops_it(case):
    if case.operation.keeps_place:  # A hold stops only steps and queued runs.
        it_shares_the_limit_of_its_key(case)
        return
    Limit.objects.hold(PLACE, until=HOUR)
    case.wait(MINUTE)
    assert not case.starts
    case.wait(HOUR)
    assert case.starts


@promise(using={"limit_key": PLACE})
def it_shares_the_limit_of_its_key(case):
    Limit.objects.set(PLACE, max_running=1)
    rival = enqueue_rival(limit_key=PLACE, priority=100)
    case.behaviour = partial(case.linger, DAY)
    if case.kind.name != "workflow":  # A task can't keep its place while it waits, so the rival goes first.
        with case.paused():
            case.wait()
    case.wait(MINUTE)
    assert bool(case.starts) != (rival.status == Status.WAITING)


@promise(rate_limit="1/h")
def it_shares_the_rate_limit_of_its_task(case):
    case.wait(2 * HOUR)
    assert case.starts
    case.enqueue()
    case.wait(MINUTE)
    assert case.started_runs == [case.run]


@promise(partition_key="{place}")
def a_full_partition_stops_it(case):
    queue = control.handle(case.run).record.queue
    Queue.objects.set(queue, partition_concurrency=1)
    rival = enqueue_rival(queue=queue, partition_key=PLACE, priority=100)
    if case.operation.keeps_place:  # It is the one that fills the partition.
        case.behaviour = partial(case.linger, DAY)
        case.wait(MINUTE)
        assert case.starts
        assert rival.status == Status.ENQUEUED
        return
    case.wait(MINUTE)
    assert not case.starts
    rival.cancel()
    case.wait()
    assert case.starts


@promise(app_version="9.0")
def only_its_version_starts_it(case):
    with with_version("1.0"):
        case.wait(MINUTE)
    assert not case.starts
    with with_version("9.0"):
        case.wait()
    assert case.starts


@promise(delay=HOUR)
@promise(run_at=HOUR)
def it_waits_for_its_start_time(case):
    if case.elapsed < HOUR:
        case.wait(HOUR - 10 * MINUTE - case.elapsed)
        assert not case.starts
    case.wait(10 * MINUTE)
    assert case.starts


# Time limits


@promise(expires_in=2 * HOUR)
@promise(expires_at=2 * HOUR)
def it_expires_unless_it_has_begun(case):
    case.wait(DAY)
    assert bool(case.starts) == case.operation.has_begun


@promise(timeout=2 * HOUR)
@promise(deadline=2 * HOUR)
def it_is_cancelled_when_late(case):
    case.behaviour = partial(case.linger, DAY)
    case.wait(MINUTE)
    assert case.starts
    case.wait(3 * HOUR)
    assert case.status == Status.CANCELLED


# The table can't afford a process for each cell, so these check what the worker hands to its pool.


@promise(isolated=True)
def it_gets_a_process(case):
    case.wait(MINUTE)
    assert case.processes


@promise(timeout=50, needs={"isolated": True}, label="timeout_if_isolated")
@promise(soft_timeout=50, needs={"isolated": True})
@promise(max_memory=50, needs={"isolated": True})
@promise(using={"max_memory": 50}, needs={"isolated": True})
def its_process_is_limited(case):
    case.wait(MINUTE)
    assert [50 in limits for limits in case.processes] == [True]


# Failures


def count_attempts(case, *waits):
    case.behaviour = fail
    for seconds in waits:
        case.wait(seconds)
    return len(case.starts)


@promise(max_attempts=3)
@promise(using={"max_attempts": 3})
@promise(backend="three_attempts")
def it_makes_all_its_attempts(case):
    assert case.failures + count_attempts(case, *[MINUTE] * 4) == 3


@promise(interval=HOUR, needs={"max_attempts": 9})
@promise(backoff=lambda attempt, error: HOUR, needs={"max_attempts": 9})
def its_next_attempt_waits(case):
    assert count_attempts(case, MINUTE, 10 * MINUTE) == 1
    assert count_attempts(case, DAY) == 2


@promise(max_interval=MINUTE, needs={"max_attempts": 9, "interval": MINUTE, "backoff": 100})
def its_delays_stop_growing(case):
    assert count_attempts(case, *[2 * MINUTE] * 3) == 3


@promise(retry_on=Flaky, needs={"max_attempts": 9})
def only_its_error_is_retried(case):
    case.behaviour = partial(fail, Flaky)
    case.wait(MINUTE)
    assert count_attempts(case, MINUTE, MINUTE) == 2


@promise(at_most_once=True)
def it_never_restarts(case):
    case.behaviour = lambda: len(case.starts) > 1 or die()
    case.wait(MINUTE)
    assert len(case.starts) + case.operation.interrupts == 1
    assert case.status == Status.FAILED


@promise(on_failure=True)
def its_failure_is_handled_once(case):
    count_attempts(case, *[MINUTE] * 3)
    assert len(case.handled) == 1


@promise(undo=True)
def its_step_is_undone_once(case):
    count_attempts(case, *[MINUTE] * 3)
    assert len(case.undone) == 1


# Finding it, and deleting it


@promise(keep=timedelta(days=1))
def it_is_pruned_only_after_that_time(case):
    def is_kept_after(seconds):
        shift(seconds)
        call_command("durable_prune", "--older-than=1h", "--noinput", stdout=StringIO())
        return WorkflowStatus.objects.filter(pk=case.run).exists()

    case.wait(MINUTE)
    assert is_kept_after(2 * HOUR)
    assert not is_kept_after(DAY)


@promise(about="place")
@promise(using={"about": PLACE})
def only_its_own_row_cancels_it(case):
    other, own = Place.objects.create(pk=1), Place.objects.create(pk=2)
    other.delete()
    assert case.status != Status.CANCELLED
    own.delete()
    assert case.status == Status.CANCELLED


@promise(attributes={"team": "ops"})
def a_search_finds_it(case):
    assert case.run in [run.id for run in control.list_workflows(attributes={"team": "ops"})]


# Context. A scheduled run has none, whoever starts it.


def check_context(case, name, of_caller, default):
    case.wait(MINUTE)
    expected = default if case.operation.is_scheduled else of_caller
    assert [getattr(start, name) for start in case.starts] == [expected]


@promise(language="de")
def it_has_the_language_of_its_caller(case):
    check_context(case, "language", "de", settings.LANGUAGE_CODE)


@promise(zone="Europe/Berlin")
def it_has_the_time_zone_of_its_caller(case):
    check_context(case, "zone", "Europe/Berlin", settings.TIME_ZONE)


@promise(tenant="acme")
def it_has_the_tenant_of_its_caller(case):
    check_context(case, "tenant", "acme", None)
