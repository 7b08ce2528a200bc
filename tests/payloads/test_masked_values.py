"""A run can report an error that has masks, but can't pass on a masked value as if it were real."""

import json
import re
import traceback
from dataclasses import dataclass
from functools import partial
from html import escape
from types import SimpleNamespace
from urllib.parse import parse_qs, quote, urlsplit

import httpx2
import pytest
import requests
from django.db import connection

from django_durable import (
    Status,
    arecv,
    continue_as_new,
    in_batches,
    recv,
    send,
    set_event,
    sleep,
    step,
    workflow,
    write_stream,
)
from django_durable.exceptions import MaskedValue, StepRetriesExhausted
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import advance, drain
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

TOKEN = "dummy4Zq81LmT0pXw73Rk"
URL = f"https://shop.example/feed?cursor={TOKEN}"

saved = []


@pytest.fixture(autouse=True)
def _nothing_saved():
    saved.clear()


class Rejected(Exception):
    def __init__(self, details):
        self.details = details


class ClientError(Exception):
    def __init__(self, request):
        super().__init__()
        self.request = request

    def __str__(self):
        return f"no answer from {self.request.url} to {self.request.body}"


class Expired(Rejected):
    def __str__(self):
        return f"{self.details['token']} has expired"


class Unreachable(Exception):
    def __init__(self, request):
        self.request, self.message = request, f"{request.url} is unreachable"
        super().__init__(self.message)


@dataclass
class Page:
    cursor: str


def from_requests():
    request = requests.Request("POST", URL, {"Authorization": "Bearer x"}, data="pin=1").prepare()
    response = requests.Response()
    response.status_code, response.url, response.request = 402, URL, request
    return requests.HTTPError(f"402 Client Error for url: {URL}", response=response)


def from_httpx():
    response = httpx2.Response(402, request=httpx2.Request("POST", URL, content=b"pin=1"))
    with pytest.raises(httpx2.HTTPStatusError) as raised:
        response.raise_for_status()
    return raised.value


ERRORS = {
    "requests": from_requests,
    "httpx": from_httpx,
    "dict": lambda: Rejected({"page_token": "page-17", "card": "********"}),
    "own message": lambda: ClientError(from_requests().request),
    "mask first": lambda: Expired({"token": TOKEN}),
    "URL first": lambda: Unreachable(from_requests().request),
    "group": lambda: ExceptionGroup("both failed", [from_requests(), ERRORS["dict"]()]),
    "attempts": lambda: StepRetriesExhausted("pull", [ERRORS["dict"]()]),
}


@step
def pull(kind):
    raise ERRORS[kind]()


@step
def save(value):
    saved.append(value)


@workflow
def child(value):
    save(value)


@task
def save_later(value):
    saved.append(value)


def start(kind, handle, replay=True):
    @workflow(name="masked.job")
    def job(*_):
        try:
            pull(kind)
        except Exception as error:
            return handle(error)

    run = job.enqueue()
    drain(replay=replay)
    return run


def assert_refused(run, match="masked value"):
    with pytest.raises(MaskedValue, match=match):
        run.result(timeout=0)
    assert saved == []


@pytest.mark.parametrize(
    ("kind", "read"),
    [
        ("dict", lambda error: error.details["page_token"]),
        ("dict", lambda error: error.details),
        ("dict", lambda error: f"Continue at {error.details['page_token']}, please."),
        ("dict", lambda error: {error.details["page_token"]: 1}),
        ("dict", lambda error: [Page(error.details["page_token"])]),
        ("dict", lambda error: SimpleNamespace(page=error.details["page_token"].encode())),
        ("requests", lambda error: error.response.url),
        ("requests", lambda error: parse_qs(urlsplit(error.request.url).query)["cursor"][0]),
        ("requests", lambda error: json.dumps([quote(error.request.url, safe="")])),
        ("requests", lambda error: re.search(r"https\S+", str(error))[0]),
        ("requests", lambda error: error.request),
        ("requests", lambda error: error.request.headers),
        ("requests", lambda error: error.request.body),
        ("httpx", lambda error: error.request.url),
        ("httpx", lambda error: error.request.url.params["cursor"]),
        ("httpx", lambda error: str(error).split("'")[3]),
        ("own message", lambda error: error.request.url),
        ("mask first", lambda error: error.details["token"]),
        ("URL first", lambda error: error.request.url),
        ("group", lambda error: error.exceptions[0].request.url),
        ("attempts", lambda error: error.errors[-1].details["page_token"]),
    ],
)
def test_a_step_does_not_get_a_masked_value(kind, read):
    assert_refused(start(kind, lambda error: save(read(error))), r"in step 'save' \(.*test_masked_values.py")


@pytest.mark.parametrize(
    "use",
    [
        child,
        child.enqueue,
        save_later.enqueue,
        continue_as_new,
        partial(send, "other"),
        partial(set_event, "cursor"),
        partial(write_stream, "cursors"),
        lambda value: in_batches(Ledger.objects.all(), partial(save, value)),
        lambda value: {"result": value},
    ],
    ids=["call", "child", "task", "restart", "message", "event", "stream", "batches", "result"],
)
def test_a_masked_value_cannot_leave_a_workflow_in_any_other_way(settings, use):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    assert_refused(start("requests", lambda error: use(error.request.url)))
    assert WorkflowStatus.objects.count() == 1


def test_catching_the_refusal_changes_nothing():
    def handle(error):
        with pytest.raises(MaskedValue):
            save(error.request.url)

    assert_refused(start("requests", handle))


def test_an_async_workflow_is_refused_in_a_replay_too():
    @step
    async def apull():
        raise from_httpx()

    @workflow
    async def job():
        try:
            await apull()
        except httpx2.HTTPError as error:
            await arecv()
            return str(error.request.url)

    run = job.enqueue()
    drain()
    send(run.id, None)
    drain()
    assert_refused(run, "in its result")


def test_a_child_that_is_given_the_error_is_refused():
    @workflow
    def resume(error):
        save(error.details["page_token"])

    assert_refused(start("dict", resume))


def execute(sql, params):
    with connection.cursor() as cursor:
        cursor.execute(sql, params)


SET_NAME = "UPDATE durable_workflow_status SET schedule_name = "
QUERIES = {
    "a bare mask": lambda token: WorkflowStatus.objects.update(schedule_name=token),
    "a longer string": lambda token: WorkflowStatus.objects.update(schedule_name=f"/feed?t={token}"),
    "JSON": lambda token: WorkflowStatus.objects.update(attributes={"next": [token]}),
    "named parameters": lambda token: execute(f"{SET_NAME} %(name)s", {"name": f"t={token}"}),
    "the SQL itself": lambda token: execute(f"{SET_NAME} '{token}'", None),
}


@pytest.mark.parametrize("query", QUERIES)
def test_a_step_that_is_given_the_error_cannot_write_a_masked_value_to_a_row(query):
    @step(atomic=True)
    def remember(error):
        QUERIES[query](error.details["page_token"])

    assert_refused(start("dict", remember), "in a query")
    assert WorkflowStatus.objects.get().schedule_name is None


@pytest.mark.parametrize("kind", ERRORS)
def test_a_step_that_is_given_the_error_can_write_its_message_to_a_row(kind):
    @step(atomic=True)
    def remember(error):
        WorkflowStatus.objects.update(attributes={"failure": f"Failed: {error}", "repr": repr(error)})

    assert start(kind, remember).status == Status.SUCCESS


@pytest.mark.parametrize("kind", ERRORS)
def test_a_failure_can_be_reported_before_and_after_a_wait(kind):
    def report(error):
        texts = [str(error), f"Failed: {error!r}", getattr(error, "message", "")]
        save(error)
        save([*texts, str(error)[:70], "********", "card ********1234", "https://shop.example/?k=********"])
        sleep(60)
        child(texts)
        return texts

    run = start(kind, report)
    advance(100)
    assert run.result(timeout=0) == saved[-1]
    assert TOKEN not in str(saved)


@pytest.mark.parametrize("kind", ERRORS)
def test_a_traceback_can_be_reported(kind):
    run = start(kind, lambda error: save(traceback.format_exc()), replay=False)
    assert (run.status, len(saved)) == (Status.SUCCESS, 1)


def test_the_parts_of_an_error_that_have_no_mask_can_be_passed_on():
    run = start("dict", lambda error: error.details["card"])
    assert run.result(timeout=0) == "********"


def test_a_response_and_an_edited_message_can_be_reported():
    run = start("httpx", lambda error: save([error.response, escape(str(error)).upper()[20:]]))
    assert (run.status, len(saved)) == (Status.SUCCESS, 1)


@pytest.mark.parametrize("is_message", [False, True])
def test_a_failure_handler_can_save_the_message_but_not_a_masked_value(is_message):
    @workflow
    def handler(run):
        try:
            run.result()
        except requests.HTTPError as error:
            save(run)
            save(str(error) if is_message else error.request.url)

    workflow(name="masked.failing", on_failure=handler)(lambda: pull("requests")).enqueue()
    drain()
    message = "402 Client Error for url: https://shop.example/feed?cursor=********"
    assert saved[1:] == ([message] if is_message else [])


def test_an_earlier_releases_mask_is_refused_except_in_a_call_that_is_already_recorded():
    read = [lambda error: "********"]

    def handle(error):
        save(read[0](error))
        recv()
        save(error.details["page_token"])

    run = start("dict", handle)
    failure = StepOutput.objects.get(name="pull")
    record = json.loads(failure.error.replace("~masked~", ""))
    del record["has_masks"]
    StepOutput.objects.filter(name="pull").update(error=json.dumps(record))
    StepOutput.objects.update(digest=None)
    read[0] = lambda error: error.details["page_token"]
    saved.clear()
    send(run.id, None)
    drain()
    assert_refused(run)
    assert StepOutput.objects.filter(name="durable.recv").exists()
