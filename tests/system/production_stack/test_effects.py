"""The effects of real libraries are refused in a workflow function, also under instrumentation."""

import asyncio
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from importlib import import_module
from operator import attrgetter
from select import select

import aiohttp
import botocore.session
import celery
import grpc
import httpx2
import pytest
import redis
import requests
import sentry_sdk
from django.utils import timezone
from opentelemetry.instrumentation.asyncio import AsyncioInstrumentor
from opentelemetry.instrumentation.requests import RequestsInstrumentor
from opentelemetry.instrumentation.threading import ThreadingInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor, SpanExporter

from django_durable import Status, workflow
from django_durable.exceptions import NeedsStep
from django_durable.testing import drain
from django_durable.workflows.runtime import effects

pytestmark = pytest.mark.django_db

NOT_INSTALLED = ("arrow", "httpx.", "pendulum")
ADDRESS = ""


@pytest.fixture(autouse=True)
def server(monkeypatch):
    """A server to which nothing may connect."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        monkeypatch.setitem(globals(), "ADDRESS", f"127.0.0.1:{listener.getsockname()[1]}")
        yield
        assert not select([listener], [], [], 0)[0]


def execute(function):
    run = workflow(function).enqueue()
    drain()
    return run


def test_each_listed_function_exists():
    names = [
        name for table in (effects.ANY_CALLER, effects.OWN_CALLER) for each in table.values() for name in each
    ]
    assert effects.CONDITIONS.keys() <= set(names)
    for name in names:
        if not name.startswith(NOT_INSTALLED):
            module, _, qualname = name.partition(":")
            assert attrgetter(qualname)(import_module(module)).__qualname__ == qualname


def post():
    requests.post(f"http://{ADDRESS}", timeout=1)


def post_to_a_substitute():
    httpx2.Client(transport=httpx2.MockTransport(lambda request: httpx2.Response(200))).post(
        f"http://{ADDRESS}"
    )


async def post_with_aiohttp():
    async with aiohttp.ClientSession() as session:
        await session.post(f"http://{ADDRESS}")


def list_buckets():
    credentials = {"aws_access_key_id": "id", "aws_secret_access_key": "key", "region_name": "eu-west-1"}
    botocore.session.get_session().create_client(
        "s3", endpoint_url=f"http://{ADDRESS}", **credentials
    ).list_buckets()


def call_with_grpc():
    with grpc.insecure_channel(ADDRESS) as channel:
        channel.unary_unary("/shop/Charge")(b"", timeout=1)


def count_in_redis():
    redis.Redis.from_url(f"redis://{ADDRESS}").incr("visits")


def send_to_celery():
    celery.Celery(broker="memory://", set_as_current=False).send_task("shop.mail")


@pytest.mark.parametrize(
    "function",
    [
        post,
        post_to_a_substitute,
        post_with_aiohttp,
        list_buckets,
        call_with_grpc,
        count_in_redis,
        send_to_celery,
    ],
)
def test_a_client_is_refused(function):
    with pytest.raises(NeedsStep, match=r"test_effects\.py"):
        execute(function).result(timeout=0)


def test_so_is_one_that_the_function_is_the_first_to_import(monkeypatch):
    for name in [each for each in sys.modules if each.partition(".")[0] == "httpx2"]:
        monkeypatch.delitem(sys.modules, name)

    def body():
        import httpx2 as client

        client.Client(transport=client.MockTransport(lambda request: client.Response(200))).get("http://shop")

    with pytest.raises(NeedsStep, match="network"):
        execute(body).result(timeout=0)


def read_the_clock_in_a_pool():
    with ThreadPoolExecutor(1) as pool:
        pool.submit(lambda: timezone.now()).result()


async def read_the_clock_in_a_task():
    async def read():
        return datetime.now(UTC)

    await asyncio.create_task(read())


class TestTelemetry:
    @pytest.fixture
    def tracer(self):
        class Exporter(SpanExporter):
            def export(self, spans):
                exported.append(timezone.now())

        exported = self.exported = []
        provider = TracerProvider()
        provider.add_span_processor(SimpleSpanProcessor(Exporter()))
        instrumentors = [AsyncioInstrumentor(), RequestsInstrumentor(), ThreadingInstrumentor()]
        for each in instrumentors:
            each.instrument(tracer_provider=provider)
        yield provider.get_tracer("shop")
        for each in instrumentors:
            each.uninstrument()

    @pytest.mark.parametrize("function", [post, read_the_clock_in_a_pool, read_the_clock_in_a_task])
    def test_its_wrappers_hide_nothing(self, tracer, function):
        with pytest.raises(NeedsStep):
            execute(sentry_sdk.trace(tracer.start_as_current_span("job")(function))).result(timeout=0)

    def test_its_exporter_is_free(self, tracer):
        assert execute(lambda: tracer.start_span("job").end()).status == Status.SUCCEEDED
        assert self.exported
