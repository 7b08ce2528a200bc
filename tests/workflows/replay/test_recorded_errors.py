"""A step returns the same value or raises the same error on every replay."""

import asyncio
import gc
import socket
import traceback
from contextlib import closing

import pytest
import requests
from django.core.exceptions import ValidationError

from django_durable import Status, step, workflow
from django_durable.exceptions import ControlFlow
from django_durable.testing import drain
from tests.payloads import broken


class Declined(Exception):
    def __init__(self, response, *, operation):
        super().__init__(f"{operation} failed")
        self.response = response


CLASSES = {404: type("Missing", (Declined,), {})}  # as clients make them that read what a service offers


def answered(status):
    response = requests.Response()
    response.status_code, response._content, response.url = status, b'{"left": 3}', "https://shop.example/"
    response.request = requests.Request("GET", response.url, headers={"Authorization": "Bearer 1"}).prepare()
    return requests.HTTPError("refused", response=response)


def refused(path):
    with closing(socket.socket()) as connection:
        return broken.Renamed(path, connection)


ERRORS = {
    "by field": lambda: ValidationError({"name": ["too short"]}),
    "a class that no module has": lambda: CLASSES[404]({"code": 404}, operation="get"),
    "the answer of a server": lambda: answered(429),
    "an object as its argument": lambda: refused("at"),
    "ends programs": lambda: SystemExit(3),
    "of asyncio": lambda: asyncio.CancelledError("by hand"),
    "a group that ends programs": lambda: BaseExceptionGroup("all", [KeyboardInterrupt(), ValueError(1)]),
}


def way_of(error):
    """The branch of a body that handles it."""
    match error:
        case ValidationError():
            return error.message_dict
        case Declined():
            return type(error) is CLASSES[404], error.response, str(error)
        case requests.HTTPError():
            answer = error.response
            return answer.status_code, answer.json(), answer.url, answer.request.headers["Authorization"]
        case SystemExit():
            return error.code
        case BaseExceptionGroup():
            return [type(each) for each in error.exceptions]
    return type(error)


@pytest.mark.parametrize("kind", ERRORS)
def test_a_replay_raises_the_same_step_error_as_the_first_execution(die_once, kind):
    ways = []

    @step
    def refuse():
        raise ERRORS[kind]()

    @workflow(name="replay.refused")
    def body():
        try:
            refuse()
        except ControlFlow:
            raise
        except BaseException as error:
            ways.append(way_of(error))
        die_once()

    run = die_once.then_run(body.enqueue())
    assert run.status == Status.SUCCESS
    first, again = ways
    assert first == again


def test_a_recorded_error_whose_class_is_gone_can_be_caught_by_its_base_class(die_once, monkeypatch):
    caught = []

    @step
    def refuse():
        raise CLASSES[404]({"code": 404}, operation="get")

    @workflow(name="replay.gone")
    def body():
        try:
            refuse()
        except Declined as error:
            caught.append((type(error).__name__, error.response))
        monkeypatch.setitem(CLASSES, 404, None)
        gc.collect()
        die_once()

    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert caught == [("Missing", {"code": 404})] * 2


SHARED = []


def test_a_step_result_is_a_copy_that_later_mutations_do_not_affect(die_once):
    seen = []

    @step
    def listed(given):
        SHARED.append(1)
        given.append(len(SHARED))
        return [SHARED, given]

    @workflow(name="replay.shared")
    def body():
        given = []
        shared, own = listed(given)
        SHARED.append(2)
        given.append("later")
        seen.append((shared, own))
        die_once()

    assert die_once.then_run(body.enqueue()).status == Status.SUCCESS
    assert seen == [([1], [1]), ([1], [1])]


@pytest.mark.django_db
def test_a_step_error_has_its_original_traceback_in_the_first_execution():
    @step
    def refuse():
        raise answered(500)

    @workflow(name="replay.lines")
    def body():
        try:
            refuse()
        except requests.HTTPError as error:
            return [frame.name for frame in traceback.extract_tb(error.__traceback__)][-1]

    run = body.enqueue()
    drain(replay=False)
    assert run.result() == "refuse"
