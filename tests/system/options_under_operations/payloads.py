"""The rows of the privacy table: runs that hold a marked value in each kind of payload."""

import logging
import re
from contextlib import suppress
from dataclasses import dataclass

from django.core.management import call_command
from django.db import connection
from django.utils import timezone

from django_durable import Fail, control, recv, schedules, send, set_event, step, workflow, write_stream
from django_durable.models import Message
from django_durable.payloads import serializer
from django_durable.runs.enqueue import DROPPED_ARGUMENTS
from django_durable.tasks import task
from tests.system.options_under_operations.case import DAY, HOUR, in_context
from tests.system.options_under_operations.operations import RUNS_URL

marked = set()  # the kinds of payload that have got a value
logger = logging.getLogger("shop")


def mark(kind):
    marked.add(kind)
    return f"SECRET_{kind.replace(' ', '_')}_END"


def account(kind):
    return {"iban": mark(kind)}


def find_marks(text):
    return {kind.replace("_", " ") for kind in re.findall(r"SECRET_([a-z_]+?)_END", text)}


def mask(value):
    match value:
        case dict():
            return {key: "•••" if key == "iban" else mask(item) for key, item in value.items()}
        case list():
            return [mask(item) for item in value]
    return value


def redact(value, *, workflow, what, step):
    """The manual's function. It needs a payload's structure, so it would miss a value in a mere string."""
    return {"message": "hidden", "traceback": ""} if what == "error" else mask(value)


@dataclass
class Account:
    iban: str


class Declined(Exception):
    def __init__(self, kind):
        super().__init__(mark(kind))
        self.details = account("attribute of an error")


@step
def release(iban):
    pass


@step(undo=release)
def reserve(iban):
    logger.warning(mark("log line"))
    return account("result of a step")


@step(max_attempts=2, interval=0.001)
def charge():
    raise Declined("error of a step")


@step(max_attempts=2, interval=HOUR)
def charge_later():
    raise Declined("error of a waiting step")


@workflow
def echo(value):
    return value


@workflow(schedulable=True)
def pay(iban, details=None):
    reserve(mark("argument of an undo"))
    with suppress(Exception):
        charge()
    set_event("stage", account("earlier event"))
    set_event("stage", account("event"))
    write_stream("lines", account("stream value"))
    echo(account("argument of a child"))
    recv("advice", timeout=0)
    return [account("result"), Account(mark("dataclass")), Declined("returned error")]


@workflow
def wait_for_retry():
    reserve(mark("argument of an undo"))
    charge_later()


@workflow
def report(run):
    run.result()


@workflow(on_failure=report)
def give_up():
    raise Fail(mark("reason of a failure"))


@task(max_attempts=2, interval=0.001)
def decline():
    raise Declined("error of a task")


@task(max_attempts=2, interval=HOUR)
def decline_later():
    raise Declined("error of a waiting task")


@task(unique=True, schedulable=True)
def remind(iban):
    return account("result of a task")


def work():
    call_command("run_queues", "--burst", "--no-scheduler", verbosity=2)


def create_runs(client, person):
    """Create runs in every status, all of them about `person`."""
    paying = pay.using(id="paid", about=person)
    paying.enqueue(mark("argument"), details=account("keyword argument"))
    Message.objects.create(  # as 0.11.0 has stored it
        workflow_id="paid",
        topic=DROPPED_ARGUMENTS,
        payload=serializer.encode_call((mark("ignored argument"),), {}),
        serialization=serializer.own().tag,
        sent_at=timezone.now(),
    )
    send("paid", account("message"), "advice")
    send("paid", account("unread message"), "other")
    for job in (wait_for_retry, give_up, decline, decline_later):
        job.using(id=job.name.rpartition(".")[2], about=person).enqueue()
    remind.using(id="reminded", about=person).enqueue(mark("argument of a task"))
    with in_context(tenant=mark("context")):
        echo.using(
            id=mark("id"), limit_key=mark("key"), attributes=account("attribute"), about=person, delay=DAY
        ).enqueue(account("argument of a waiting run"))
    for run_id in ("cancelled", "cancelled_by_staff"):
        echo.using(id=run_id, about=person, delay=DAY).enqueue(None)
    control.cancel("cancelled", reason=mark("reason of a cancel"))
    client.post(f"{RUNS_URL}cancelled_by_staff/do/cancel/", {"reason": mark("reason from the admin")})
    with connection.cursor() as cursor:
        arguments = f'[{{"iban": "{mark("argument from sql")}"}}]'
        cursor.execute("SELECT durable_enqueue(%s, id => 'sql', args => %s)", [echo.name, arguments])
    for name, job in (("workflow", pay), ("task", remind)):
        schedules.set(name, job, every=DAY, kwargs=account("argument of a schedule"))
    work()
    control.retry("decline")
    work()
    remind.using(id="unique", about=person).enqueue(mark("argument of a unique task"))
