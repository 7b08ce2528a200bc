"""The workflows whose runs are in the dumps. Later releases go on with them: leave them as they are."""

import asyncio
import dataclasses
import enum
import os
import threading
from datetime import timedelta
from decimal import Decimal

from django_durable import (
    arecv,
    close_stream,
    gather,
    get_event,
    patch,
    recv,
    set_event,
    sleep,
    step,
    step_context,
    workflow,
    write_stream,
)

HOUR = timedelta(hours=1)
IS_FILLING = "FILLS_DUMP" in os.environ
called: list[str] = []  # the steps that this process has called


class Colour(enum.Enum):
    RED = "r"


@dataclasses.dataclass
class Parcel:
    weight: Decimal
    colour: Colour = Colour.RED


class Declined(Exception):
    def __init__(self, message, code):
        super().__init__(message, code)
        self.code = code


@step
def work(name):
    called.append(name)
    return name


@step(atomic=True)
def book(name):
    called.append(name)
    return name


@step(max_attempts=3, interval=0)
def shaky(name):
    called.append(name)
    if step_context().attempt < 2:
        raise ConnectionError(name)
    return name


@step(max_attempts=2, interval=HOUR.total_seconds())
def later(name):
    called.append(name)
    if step_context().attempt < 2:
        raise ConnectionError(name)
    return name


@step
def declines(name):
    called.append(name)
    raise Declined(name, code=404)


@step
def in_flight(name):
    called.append(name)
    if IS_FILLING:
        print(name, flush=True)
        threading.Event().wait()  # until this process is killed
    return name


@step
async def fetch(name):
    called.append(name)
    return name


@workflow(name="stored.keeps")
def keeps(value):
    return value


@workflow(name="stored.hears")
def hears():
    word = recv("go")
    set_event("word", word)
    return word


WAITS = {
    "nothing": lambda: None,
    "time": lambda: sleep(HOUR),
    "message": lambda: recv("go"),
    "timeout": lambda: recv("never", timeout=HOUR),
    "children": lambda: gather(hears.using(id="child").enqueue(), keeps.enqueue(1)),
    "event": lambda: get_event("child", "word"),
    "retry": lambda: later("later"),
    "step": lambda: in_flight("in flight"),
}


@workflow(name="stored.everything")
def everything(how):
    """Each kind of step, then a wait, then one step more."""
    set_event("stage", "begun")
    write_stream("log", how)
    found = [work("plain"), book("atomic"), shaky("retried")]
    try:
        declines("declined")
    except Declined as error:
        found.append(error.code)
    found += [patch("marked"), keeps("child"), WAITS[how]()]
    set_event("stage", "ended")
    close_stream("log")
    return [*found, work("last")]


@workflow(name="stored.branches")
async def branches():
    async def branch(name):
        return [await fetch(f"{name} 1"), await arecv(name), await fetch(f"{name} 2")]

    return await asyncio.gather(branch("a"), branch("b"))


@workflow(name="stored.fails")
def fails():
    work("before")
    declines("final")
