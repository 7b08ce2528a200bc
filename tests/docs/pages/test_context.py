from __future__ import annotations

from contextlib import contextmanager
from contextvars import ContextVar
from types import SimpleNamespace

import pytest

from django_durable import workflow
from django_durable.runs import headers
from django_durable.testing import drain

tenant = ContextVar("tenant", default=None)


@contextmanager
def override(value):
    token = tenant.set(value)
    yield
    tenant.reset(token)


@pytest.fixture
def page(load_page, settings):
    tenants = SimpleNamespace(get_current_id=tenant.get, override=override)
    page = load_page("guides/context.md", tenants=tenants)
    settings.DURABLE = page.DURABLE
    yield page
    headers._load_hook.cache_clear()  # The next test loads the classes again.


def test_a_job_and_its_child_get_the_request_id_and_the_tenant(page):
    @workflow
    async def child():
        return [page.request_id.get(), tenant.get()]

    @workflow
    def parent():
        return child()

    with page.RequestId().restored("request-1"), override(7):
        in_request = parent.enqueue()
    outside = parent.enqueue()
    drain()
    assert (in_request.result(), outside.result()) == (["request-1", 7], [None, None])


def test_a_hook_wraps_each_attempt_of_a_task(page, caplog):
    from tests.testapp import jobs

    caplog.set_level("INFO", "shop.jobs")
    result = jobs.fail.enqueue()
    drain()
    raised, timed = (record.getMessage() for record in caplog.records if record.name == "shop.jobs")
    assert "LookupError" in raised
    assert result.id in timed
