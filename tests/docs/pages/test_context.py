"""The hook for django-tenants is tested with that package, in `tests/system/production_stack`."""

from unittest.mock import MagicMock

import pytest

from django_durable import workflow
from django_durable.models import WorkflowStatus
from django_durable.runs import caller_context
from django_durable.signals import transition
from django_durable.testing import drain

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page, settings):
    page = load_page("integrating/context.md")
    settings.DURABLE = page.DURABLE
    yield page
    caller_context._load_hook.cache_clear()  # The next test loads the classes again.


def test_a_job_and_its_child_get_the_request_id(page):
    @workflow
    async def child():
        return page.request_id.get()

    @workflow
    def parent():
        return child()

    with page.RequestId().restored("request-1"):
        in_request = parent.enqueue()
    outside = parent.enqueue()
    drain()
    assert (in_request.result(), outside.result()) == ("request-1", None)


def test_a_context_hook_sees_the_exception_that_a_task_raises(page, monkeypatch):
    from tests.testapp import jobs

    restored = MagicMock(**{"return_value.__exit__.return_value": False})
    monkeypatch.setattr(page.RequestId, "capture", lambda self: True)
    monkeypatch.setattr(page.RequestId, "restored", restored)
    jobs.fail.enqueue()
    drain()
    assert LookupError in restored.return_value.__exit__.call_args.args


@pytest.fixture
def divide():
    @workflow(name="shop.divide")
    def divide(by):
        return 1 / by

    return divide


def test_the_transition_signal_reports_the_verb_and_status_of_cancelled_and_finished_runs(
    db, divide, request
):
    heard = []

    def listen(run, verb, **kwargs):
        heard.append((verb, run.status))

    transition.connect(listen, sender=WorkflowStatus)
    request.addfinalizer(lambda: transition.disconnect(listen, sender=WorkflowStatus))
    divide.enqueue(1).cancel()
    divide.enqueue(1)
    divide.enqueue(0)
    drain()
    assert heard == [("cancel", "CANCELLED"), ("settle", "SUCCESS"), ("settle", "ERROR")]
