"""In a test, isolated code sees the test's mocks, unless a worker executes it."""

from unittest import mock

import pytest

from django_durable import step, workflow
from django_durable.testing import advance, drain
from tests.support.child_processes import burst
from tests.support.waiting import LONGEST

pytestmark = pytest.mark.django_db


def upload():
    return "real"


@step(isolated=True, timeout=60)
def publish():
    return upload()


@pytest.fixture(autouse=True)
def _mocked_upload():
    with mock.patch(f"{__name__}.upload", return_value="mocked"):
        yield


@pytest.fixture
def export():
    return workflow(name="export")(lambda: publish())


@pytest.mark.parametrize("execute", [drain, lambda: advance(60)], ids=["drain", "advance"])
def test_the_helpers_call_the_mock(export, execute):
    @workflow
    async def async_export():
        return await publish.acall()

    runs = export.enqueue(), async_export.enqueue()
    execute()
    assert [run.result(timeout=0) for run in runs] == ["mocked", "mocked"]


def test_a_direct_call_of_the_step_calls_the_mock():
    assert publish() == "mocked"


@pytest.mark.django_db(transaction=True)
def test_start_calls_the_mock(export):
    assert export.start().result(timeout=LONGEST) == "mocked"


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_worker_starts_a_process(export):
    run = export.enqueue()
    burst()
    assert run.result(timeout=0) == "real"
