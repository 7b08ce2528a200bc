"""The secrets of a failed HTTP request are masked in the stored error, and the rest stays readable."""

from __future__ import annotations

import json

import httpx2
import pytest
import requests

from django_durable import sleep, step, workflow
from django_durable.payloads.error_state import TEXT
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.testing import advance

URL = "https://shop.example/"
MASK = "********"


def fail_in_requests(**options):
    return requests.ConnectionError(request=requests.Request("POST", URL, **options).prepare())


def fail_in_httpx(**options):
    request = httpx2.Request("POST", URL, **options)
    return httpx2.HTTPStatusError("refused", request=request, response=httpx2.Response(400, request=request))


def store(error):
    return decode_error(encode_error(error))


def read_body(error):
    body = error.request.content if isinstance(error, httpx2.HTTPError) else error.request.body
    return body.decode() if isinstance(body, bytes) else body


with_each_library = pytest.mark.parametrize("fail", [fail_in_requests, fail_in_httpx])


@with_each_library
def test_the_secret_fields_of_a_form_are_masked(fail):
    error = fail(data={"client_secret": "a &b", "scope": "read", "user[password]": "c"})
    assert read_body(store(error)) == f"client_secret={MASK}&scope=read&user%5Bpassword%5D={MASK}"
    assert "a+%26b" in read_body(error)


@with_each_library
def test_the_secret_fields_of_json_are_masked_at_any_depth_and_it_can_still_be_parsed(fail):
    rest = {"name": 'Zoë "a&token=b"', "max_tokens": 7, "key": "k"}
    sent = {"users": [{"Password": 'p"\\'}], "$api key": "é", "files": [f"{URL}?a=1&token=t"], **rest}
    assert json.loads(read_body(store(fail(json=sent)))) == {
        "users": [{"Password": MASK}],
        "$api key": MASK,
        "files": [f"{URL}?a=1&token={MASK}"],
        **rest,
    }


@pytest.mark.parametrize(
    ("body", "stored"),
    [
        ('{\n  "token" :\n  "t"\n}', f'{{\n  "token" :\n  "{MASK}"\n}}'),
        ("user[password]=p&a=b", f"user[password]={MASK}&a=b"),
        (bytes(range(256)), bytes(range(256))),
        (None, None),
    ],
    ids=["indented JSON", "unquoted form", "binary", "none"],
)
def test_a_body_that_the_project_has_encoded_is_masked_too(body, stored):
    assert store(fail_in_requests(data=body)).request.body == stored


@pytest.mark.parametrize("convert", [str, str.encode])
def test_both_ends_of_a_body_that_is_too_large_to_store_are_masked(convert):
    body = json.dumps({"token": "hunter2", "rows": ["x"] * TEXT, "password": "hunter2"})
    stored = read_body(store(fail_in_requests(data=convert(body))))
    assert stored.startswith(f'{{"token": "{MASK}"')
    assert "hunter2" not in stored


@with_each_library
def test_headers_that_hold_a_key_are_masked_except_for_the_idempotency_key(fail):
    secret = ["Ocp-Apim-Subscription-Key", "X-Functions-Key", "DD-APPLICATION-KEY", "X-Api-Key"]
    public = ["Idempotency-Key", "X-Idempotency-Key", "X-Request-Id"]
    headers = store(fail(headers=dict.fromkeys(secret + public, "k"))).request.headers
    assert [headers[name] for name in secret + public] == [MASK] * len(secret) + ["k"] * len(public)


def test_the_keys_of_ordinary_data_are_not_taken_for_headers():
    details = {"object-key": "a", "missing": ["license-key", "email"], "Ocp-Apim-Subscription-Key": "c"}
    assert store(ValueError(details)).args == (details | {"Ocp-Apim-Subscription-Key": MASK},)


@step
def log_in():
    raise fail_in_requests(json={"user": "ada", "password": "hunter2"})


@workflow
def read_request_body():
    try:
        log_in()
    except requests.ConnectionError as error:
        first = step(read_body)(error)
        sleep(3600)
        return [first, read_body(error)]


def test_a_workflow_sees_the_same_masked_body_before_and_after_a_replay(db):
    run = read_request_body.enqueue()
    advance(4000)
    assert [json.loads(body) for body in run.result()] == [{"user": "ada", "password": MASK}] * 2
