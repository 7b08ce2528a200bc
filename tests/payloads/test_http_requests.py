"""The secrets of a failed HTTP request are masked in the stored error, and the rest stays readable."""

from urllib.error import HTTPError
from urllib.parse import parse_qs

import httpx2
import pytest
import requests

from django_durable import sleep, step, workflow
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.testing import advance

URL = "https://shop.example/"
MASK = "********~masked~"
TOKEN = "dummy4Zq81LmT0pXw73Rk"


def fail_in_requests(url=URL, **options):
    return requests.ConnectionError(request=requests.Request("POST", url, **options).prepare())


def fail_in_httpx(url=URL, **options):
    request = httpx2.Request("POST", url, **options)
    return httpx2.HTTPStatusError("refused", request=request, response=httpx2.Response(400, request=request))


def store(error):
    return decode_error(encode_error(error))


with_each_library = pytest.mark.parametrize("fail", [fail_in_requests, fail_in_httpx])


@with_each_library
def test_headers_that_hold_a_key_are_masked_except_for_the_idempotency_key(fail):
    secret = ["Ocp-Apim-Subscription-Key", "X-Functions-Key", "DD-APPLICATION-KEY", "X-Api-Key"]
    public = ["Idempotency-Key", "X-Idempotency-Key", "X-Request-Id"]
    headers = store(fail(headers=dict.fromkeys(secret + public, "k"))).request.headers
    assert [headers[name] for name in secret + public] == [MASK] * len(secret) + ["k"] * len(public)


def test_the_keys_of_ordinary_data_are_not_taken_for_headers():
    details = {"object-key": "a", "missing": ["license-key", "email"], "Ocp-Apim-Subscription-Key": "c"}
    assert store(ValueError(details)).args == (details | {"Ocp-Apim-Subscription-Key": MASK},)


@with_each_library
@pytest.mark.parametrize("kind", ["data", "json"])
def test_a_body_is_not_stored_and_using_it_raises_an_error(fail, kind):
    error = fail(**{kind: {"pin": "hunter2"}})
    stored = store(error).request
    assert "hunter2" not in f"{vars(stored)}{encode_error(error)}"
    body = stored.body if fail is fail_in_requests else stored.content
    for use in (len, list, bytes, lambda body: "pin" in body, lambda body: body.decode()):
        with pytest.raises((AttributeError, TypeError), match="it is a request's body"):
            use(body)
    with pytest.raises((AttributeError, TypeError)):  # Its message depends on the version of Python.
        parse_qs(body)
    assert (repr(stored), str(store(error))) == (repr(error.request), str(error))
    assert "not stored" in f"{body}"


def test_a_request_without_a_body_still_has_none():
    assert store(fail_in_requests()).request.body is None


@pytest.mark.parametrize("fail", [fail_in_requests, fail_in_httpx, None])
def test_a_query_string_is_masked_by_the_form_of_its_values(fail):
    url = f"{URL}?page=2&sort=created_at_descending&k={TOKEN}"
    error = fail(url) if fail else HTTPError(url, 402, "refused", {}, None)
    error.add_note(f"Failed for url: {url}")
    assert TOKEN not in encode_error(error)
    stored = store(error)
    assert str(stored.request.url if fail else stored.url) == url.replace(TOKEN, MASK)


def test_an_error_of_aiohttp_keeps_its_headers_and_can_be_printed():
    aiohttp, multidict, yarl = map(pytest.importorskip, ["aiohttp", "multidict", "yarl"])
    headers = multidict.CIMultiDictProxy(multidict.CIMultiDict({"X-Functions-Key": "k", "Retry-After": "7"}))
    request = aiohttp.RequestInfo(yarl.URL(f"{URL}?k={TOKEN}"), "GET", headers)
    stored = store(aiohttp.ClientResponseError(request, (), status=402, headers=headers))
    assert (stored.headers["retry-after"], stored.request_info.headers["X-Functions-Key"]) == ("7", MASK)
    assert f"k={MASK}" in repr(stored)


def test_a_link_that_an_error_has_as_its_own_attribute_stays():
    error = fail_in_requests(link := f"{URL}?cursor={TOKEN}")
    error.next_page = link
    assert store(error).next_page == link


seen = []


@step
def log_in():
    raise fail_in_requests(f"{URL}?k={TOKEN}")


@workflow
def read_request():
    try:
        log_in()
    except requests.ConnectionError as error:
        seen.append(error.request.url)
        sleep(3600)


def test_a_workflow_sees_the_same_masked_request_before_and_after_a_replay(db):
    read_request.enqueue()
    advance(4000, replay=False)
    assert seen == [f"{URL}?k={MASK}"] * 2
