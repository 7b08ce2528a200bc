"""A replay decodes values outside the event loop, because a custom serializer may run queries."""

import json
from types import SimpleNamespace

import pytest

from django_durable import aget_event, arecv, asend, aset_event, send, step, workflow, workflow_id
from django_durable.models import Queue
from django_durable.payloads import supported_types

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


class Sku(str):
    pass


def load_sku(text):
    Queue.objects.exists()
    return Sku(text)


def loads(text):
    Queue.objects.exists()
    return json.loads(text)


querying = SimpleNamespace(tag="querying", dumps=lambda value, where: json.dumps(value), loads=loads)


@pytest.fixture(params=["codec", "serializer"], autouse=True)
def _decoding_queries(request, settings, monkeypatch):
    if request.param == "serializer":
        settings.DURABLE = {"SERIALIZER": f"{__name__}.querying"}
    else:
        codec = supported_types.Codec("sku", Sku, str, load_sku)
        monkeypatch.setitem(supported_types.FAMILIES, Sku, codec)
        monkeypatch.setitem(supported_types.BY_TAG, "sku", codec)


@workflow(name="project_code.child")
async def child():
    return Sku("a1")


@step
async def fetch():
    return Sku("a1")


async def from_a_child():
    return await child()


async def from_a_handle():
    return await (await child.aenqueue()).aresult()


async def from_an_event():
    await aset_event("sku", Sku("a1"))
    return await aget_event(workflow_id(), "sku")


async def from_a_message():
    await asend(workflow_id(), Sku("a1"), topic="sku")
    return await arecv("sku")


async def from_a_step():
    return await fetch()


@pytest.mark.parametrize("get", [from_a_child, from_a_handle, from_an_event, from_a_message, from_a_step])
def test_an_async_workflow_can_replay_a_value_whose_decoding_runs_a_query(drain, get):
    @workflow(name="project_code.body")
    async def body():
        sku = await get()
        await arecv()
        return sku

    run = body.enqueue()
    drain()
    send(run, "go on")
    drain()
    assert run.result(timeout=0) == "a1"
