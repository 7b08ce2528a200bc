"""The columns of the table. Each leaves one unfinished run with the argument PLACE, and returns its id."""

import json
from collections.abc import Callable, Collection
from contextvars import Context
from datetime import timedelta
from functools import partial
from io import StringIO
from tempfile import NamedTemporaryFile
from typing import NamedTuple

from asgiref.sync import async_to_sync
from django.contrib.auth.models import User
from django.db import connection
from django.test import Client
from django.utils import timezone

from django_durable import (
    Options,
    Snooze,
    continue_as_new,
    control,
    enqueue_by_name,
    schedule,
    schedules,
    workflow,
)
from django_durable.core.options import NAMES
from django_durable.erasure import erase
from django_durable.models import Queue, Schedule
from django_durable.runs.commands import end_back_off
from django_durable.schedules.sync import sync
from django_durable.testing import shift
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.commands import call_confirmed
from tests.support.crashes import die
from tests.support.worker_jobs import fire_schedules, release
from tests.system.options_under_operations.case import (
    DAY,
    HOUR,
    OLD_PLACE,
    PLACE,
    STAFF,
    Flaky,
    fail,
    in_context,
    name_function,
    to_time,
)

ALL, OWN, WORKFLOWS = ("task", "workflow", "celery"), ("task", "workflow"), ("workflow",)
RUNS_URL = "/admin/durable/workflowstatus/"
UNIQUE = {"unique": "key", "deduplication_id": "key"}
SQL_OPTIONS = (
    *("queue", "id", "priority", "delay", "partition_key", "limit_key", "deduplication_id", "timeout"),
    *("max_attempts", "app_version", "attributes"),
)


class Operation(NamedTuple):
    apply: Callable
    covers: Collection[str] = ()  # its names in the code; see test_names.py
    kinds: Collection[str] = ALL
    needs: dict = {}  # options, unless the row has its own values for them
    accepts: Collection[str] | None = None  # the options of using() that it has a way to pass; None for all
    only: Collection[str] | None = None  # the only options that it concerns
    sets: Collection[str] = ()  # the options that it exists to change
    has_begun: bool = False  # whether the run has started, and continues
    keeps_place: bool = False  # whether it continues like a waiting run, without being queued again
    interrupts: bool = False  # whether an execution was cut off
    is_scheduled: bool = False

    @property
    def name(self):
        return self.apply.__name__

    def __repr__(self):
        return self.name


OPERATIONS = []


def operation(**facts):
    def add(apply):
        OPERATIONS.append(Operation(apply, **facts))
        return apply

    return add


def manage(*arguments):
    output = StringIO()
    call_confirmed(*arguments, stdout=output, stderr=output)
    return output.getvalue()


def post(address, **data):
    client = Client(headers={"Accept-Language": STAFF["language"]})
    client.force_login(User.objects.create_superuser("staff"))
    response = client.post(address, data)
    assert response.status_code == 302, response.context["form"].errors
    assert response.url.startswith(RUNS_URL)  # The admin goes to its index if the address is wrong.


# Ways in


@operation(covers=["ENQUEUE", "DECORATOR", "TASK"])
def enqueue(case):
    return case.enqueue()


@operation(kinds=OWN)
def aenqueue(case):
    with case.as_caller():
        return async_to_sync(case.configured().aenqueue)(PLACE).id


@operation(kinds=OWN)
def enqueue_many(case):
    with case.as_caller():
        return case.configured().enqueue_many([((PLACE,), {})])[0].id


@operation(kinds=WORKFLOWS)
def start(case):
    """The test's transaction never commits, so the run is left to drain()."""
    with case.as_caller():
        return case.configured().start(PLACE).id


def enqueue_in_workflow(case, enqueue):
    @workflow
    def parent():
        enqueue(case.configured())

    with case.as_caller():
        run = parent.enqueue()
    with case.paused():
        case.wait()
    run.result()
    return case.find_unfinished()


@operation(kinds=OWN)
def enqueue_from_workflow(case):
    return enqueue_in_workflow(case, lambda job: job.enqueue(PLACE))


@operation(kinds=OWN)
def enqueue_many_from_workflow(case):
    return enqueue_in_workflow(case, lambda job: job.enqueue_many([((PLACE,), {})]))


@operation(kinds=OWN)
def enqueue_from_task(case):
    from django_durable.tasks import task

    caller = case.publish(task(name_function("caller", lambda: case.configured().enqueue(PLACE).id)))
    with case.as_caller():
        run = control.handle(caller.enqueue().id)
    with case.paused():
        case.wait()
    run.result()
    return case.find_unfinished()


@operation(covers=["HANDLER"], kinds=WORKFLOWS, accepts=())
def failure_handler(case):
    @workflow(on_failure=case.job)
    def failing():
        fail()

    with case.as_caller():
        failing.enqueue()
    with case.paused():
        case.wait()
    return case.find_unfinished()


@operation(covers=["durable_enqueue"], kinds=OWN, accepts=("queue", "priority", "delay", "id"))
def command(case):
    flags = [f"--{name}={value}" for name, value in case.using.items()]
    with case.as_caller():
        return manage("durable_enqueue", case.name, f"place={PLACE}", *flags).strip()


def list_explicit_options(case):
    """Return the options for a call that ignores the decorator. Retries need their number of attempts."""
    return case.using | {name: value for name, value in case.needs.items() if name == "max_attempts"}


@operation(kinds=OWN, accepts=NAMES)
def by_name(case):
    given = list_explicit_options(case)
    times = {name: to_time(given[name]) for name in ("run_at", "expires_at", "deadline") if name in given}
    with case.as_caller():
        return enqueue_by_name(case.name, PLACE, options=Options(**given | times)).id


@operation(kinds=OWN, accepts=SQL_OPTIONS)
def sql(case):
    given = list_explicit_options(case) | {"name": case.name, "args": json.dumps([PLACE])}
    converters = {"delay": lambda seconds: timedelta(seconds=seconds), "attributes": json.dumps}
    values = {name: converters.get(name, str)(value) for name, value in given.items()}
    with case.as_caller(), connection.cursor() as cursor:
        cursor.execute(
            f"SELECT durable_enqueue({', '.join(f'{name} => %({name})s' for name in values)})", values
        )
        return cursor.fetchone()[0]


# Schedules


def declare_without_option(case):
    case.declare(priority=-1, **{name: case.decorator[name] for name in case.needs if name in case.decorator})


def fire(case):
    Schedule.objects.update(next_at=timezone.now() - timedelta(seconds=1))
    with in_context():
        fire_schedules()
    return case.find_unfinished()


def set_schedule(case, place=PLACE):
    with case.as_caller():
        schedules.set("daily", case.configured(), every=DAY, args=[place])


@operation(covers=["SCHEDULE", "schedule"], kinds=OWN, is_scheduled=True)
def declared_schedule(case):
    schedule(every=DAY, args=[PLACE])(case.configured())
    sync("default")
    return fire(case)


@operation(covers=["set"], kinds=OWN, is_scheduled=True)
def stored_schedule(case):
    set_schedule(case)
    return fire(case)


@operation(kinds=OWN, is_scheduled=True)
def schedule_with_new_arguments(case):
    set_schedule(case, OLD_PLACE)
    schedules.set("daily", args=[PLACE])
    return fire(case)


@operation(kinds=OWN, is_scheduled=True)
def schedule_with_new_decorator(case):
    declare_without_option(case)
    set_schedule(case)
    case.declare()
    return fire(case)


@operation(covers=["run_now", "durable_schedules run"], kinds=OWN, is_scheduled=True)
def run_now(case):
    set_schedule(case)
    return schedules.run_now("daily").id


@operation(covers=["backfill", "durable_schedules backfill"], kinds=OWN, is_scheduled=True)
def backfill(case):
    set_schedule(case)
    now = timezone.now()
    assert schedules.backfill("daily", now - timedelta(days=1), now) == 1
    return case.find_unfinished()


# Restarts and copies


def enqueue_failed(case):
    run = case.enqueue()
    while control.handle(run).record.completed_at is None:
        shift(HOUR if case.starts else 0)
        case.execute(fail)
    with case.paused():
        case.wait()
    return run


def enqueue_finished(case, place=PLACE):
    run = case.enqueue(place)
    case.execute()
    return run


def enqueue_cancelled(case, **changes):
    run = case.enqueue(**changes)
    control.cancel(run)
    case.wait()
    return run


@operation(covers=["retry", "fail"])
def retry(case):
    return control.retry(enqueue_failed(case))[0]


@operation(covers=["resume", "resume_stopped", "park", "expire", "time_out"])
def resume(case):
    return control.resume(enqueue_cancelled(case))[0]


@operation(only=["delay"], kinds=WORKFLOWS)
def resume_after_postponed_retry(case):
    run = control.set_delay(retry(case), delay=case.using["delay"])
    case.elapsed = 0
    return control.resume(control.cancel(run))[0]


@operation(covers=["rewind", "complete"])
def rewind(case):
    return control.rewind(enqueue_finished(case), to_step=1)[0]


@operation(covers=["fork"])
def fork(case):
    return control.fork(enqueue_finished(case))[0]


@operation()
def fork_before_start(case):
    return control.fork(enqueue_cancelled(case))[0]


@operation(covers=["AGAIN", "again"])
def run_again(case):
    run = enqueue_finished(case, OLD_PLACE)
    arguments = control.handle(run).record.input.replace(OLD_PLACE, PLACE)
    post(f"{RUNS_URL}{run}/again/", arguments=arguments)
    return case.find_unfinished()


@operation(covers=["durable_runs export", "durable_runs import"])
def export_and_import(case):
    run = case.enqueue()
    with NamedTemporaryFile("w") as file:
        file.write(manage("durable_runs", "export", run))
        file.flush()
        manage("durable_discard", "--noinput")
        manage("durable_runs", "import", file.name)
    return control.resume(run)[0]


# Changes to a waiting run


def create_spare_queue():
    return Queue.objects.create(name="spare").name


def enqueue_queued(case):
    run = case.enqueue()
    with case.paused():
        case.wait()
        if control.handle(run).record.delay_until:
            case.wait(HOUR)
    return run


def enqueue_retrying(case):
    run = case.enqueue()
    case.execute(partial(fail, Flaky))
    case.failures = 1
    return run


@operation(covers=["promote"], sets=["queue"])
def move(case):
    return control.resume(enqueue_queued(case), queue=create_spare_queue())[0]


@operation(covers=["durable_runs resume"])
def resume_by_name(case):
    run = enqueue_queued(case)
    manage("durable_runs", "resume", f"--name={case.name}", "--noinput")
    return run


@operation(needs={"max_attempts": 3}, kinds=OWN, sets=["queue"], has_begun=True)
def move_between_attempts(case):
    run = enqueue_retrying(case)
    end_back_off([run], using="default")
    with case.paused():
        case.wait()
    return control.resume(run, queue=create_spare_queue())[0]


@operation(covers=["retry_now"], needs={"max_attempts": 3}, kinds=OWN, has_begun=True)
def retry_now(case):
    run = enqueue_retrying(case)
    post(f"{RUNS_URL}{run}/do/retry_now/")
    return run


@operation(covers=["set_delay", "postpone", "start_now"], sets=["delay", "run_at"])
def set_delay(case):
    return control.set_delay(case.enqueue(), delay=1)[0]


@operation(covers=["set_priority", "reprioritise"], sets=["priority"])
def set_priority(case):
    return control.set_priority(case.enqueue(), -1)[0]


@operation(covers=["set_attributes", "annotate"], sets=["attributes"])
def set_attributes(case):
    return control.set_attributes(case.enqueue(), {"seen": True})[0]


@operation(covers=["durable_prune", "replay", "durable_replay", "durable_runs show", "durable_runs list"])
def inspect_and_prune(case):
    run = case.enqueue()
    control.replay(run)
    manage("durable_runs", "show", run)
    manage("durable_prune", "--older-than=0s", "--noinput")
    return run


@operation(covers=["pause", "unpause", "pause_workflows", "unpause_workflows"])
def pause(case):
    run = case.enqueue()
    queue = control.handle(run).record.queue
    control.pause(queue)
    with case.paused():
        case.wait()
    control.unpause(queue)
    return run


# Calls that merge


def configure_first_call(case):
    """Return the function with only those options of using() that decide which calls merge."""
    shared = case.using.keys() & {"queue", "id", "deduplication_id", "on_duplicate"}
    return case.kind.configure(case, {name: case.using[name] for name in shared})


@operation(kinds=WORKFLOWS)
def debounce(case):
    configure_first_call(case).debounce("key", 1).enqueue(OLD_PLACE)
    with case.as_caller():
        return case.configured().debounce("key", 1).enqueue(PLACE).id


@operation(kinds=WORKFLOWS, only=["limit_key", "about"])
def debounce_after_rename(case):
    first = case.job.debounce("key", 1).enqueue(OLD_PLACE)
    rename_function(case)
    case.configured().debounce("key", 1).enqueue(PLACE)
    return first.id


@operation(kinds=OWN, needs=UNIQUE | {"on_duplicate": "follow"})
def follow(case):
    is_keyed_by_place = case.decorator.get("unique") in (True, "{place}")
    configure_first_call(case).enqueue(PLACE if is_keyed_by_place else OLD_PLACE)
    return case.enqueue()


@operation(kinds=OWN, needs=UNIQUE | {"on_duplicate": "return_existing"}, only=STAFF)
def join(case):
    case.configured().enqueue(PLACE)
    return case.enqueue()


@operation(kinds=OWN, needs=UNIQUE | {"on_duplicate": "follow"}, only=["about"])
def follow_for_another_row(case):
    run = case.enqueue()
    case.enqueue(OLD_PLACE, about=OLD_PLACE)
    return run


# A run that has been removed mustn't affect the next one.


def enqueue_predecessor(case):
    return enqueue_cancelled(case, **{"id": "earlier"} if "id" in case.using else {})


@operation(covers=["cancel"])
def after_cancel(case):
    enqueue_predecessor(case)
    return case.enqueue()


@operation(covers=["delete"])
def after_delete(case):
    control.delete(enqueue_cancelled(case))
    return case.enqueue()


@operation(covers=["durable_discard"])
def after_discard(case):
    case.enqueue()
    manage("durable_discard", "--noinput")
    return case.enqueue()


@operation()
def after_erase(case):
    erase(OLD_PLACE, runs=[case.enqueue()])
    case.wait()
    case.wait(HOUR)
    case.elapsed = 0
    return case.enqueue()


# What happens during an execution


def execute_until(case, behaviour, place=PLACE):
    run = case.enqueue(place)
    case.execute(behaviour)
    return run


@operation(covers=["claim", "recover"], has_begun=True, interrupts=True)
def kill(case):
    return execute_until(case, die)


@operation(covers=["release"], has_begun=True, interrupts=True)
def shutdown(case):
    def be_cut_off():
        Context().run(release, [enclosing_workflow().run])
        die()

    return execute_until(case, be_cut_off)


@operation(covers=["defer"], kinds=OWN, has_begun=True)
def snooze(case):
    return execute_until(case, partial(fail, Snooze(1)))


@operation(covers=["suspend", "wake"], kinds=WORKFLOWS, has_begun=True)
def continue_with_new_arguments(case):
    return execute_until(case, partial(continue_as_new, PLACE), OLD_PLACE)


@operation(kinds=["celery"], sets=["queue"])
def retry_in_another_queue(case):
    """As under Celery's own worker, the retry is a new message, which can expire."""
    case.enqueue(OLD_PLACE)
    case.execute(lambda: case.job.retry(args=[PLACE], queue=create_spare_queue(), countdown=1))
    case.failures = 1
    return case.find_unfinished()


# Deploys


def rename_function(case):
    case.declare("renamed", **case.decorator, aliases=[case.name])


@operation(kinds=OWN)
def rename(case):
    run = case.enqueue()
    rename_function(case)
    return run


@operation(covers=["accept", "accept_arguments"], kinds=WORKFLOWS, has_begun=True, keeps_place=True)
def accept_arguments(case):
    case.text = "Thank you"
    run = execute_until(case, die)
    case.text = "Thanks"
    case.execute()
    return control.accept_arguments(run)[0]


@operation(kinds=OWN)
def new_decorator(case):
    """A deploy adds the option to the decorator, while a run is waiting."""
    declare_without_option(case)
    run = case.enqueue()
    case.declare()
    return run
