"""A warning is logged if a replay skips an undone step."""

import pytest

from django_durable import step, workflow
from django_durable.testing import drain, fail_step

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def warnings(caplog, event):
    return [record.getMessage() for record in caplog.records if getattr(record, "event", "") == event]


@step
def reserve():
    pass


@step
def charge():
    pass


@step
def release():
    pass


@workflow(name="replay_warnings.order", backoff=lambda attempt, error: 0)
def order(compensates):
    reserve()
    try:
        charge()
    except ConnectionError:
        if compensates:
            release()
        raise


@pytest.mark.parametrize("compensates", [True, False])
def test_a_retry_logs_a_warning_naming_the_successful_steps_whose_results_it_discards(caplog, compensates):
    with fail_step(charge, ConnectionError()):
        run = order.enqueue(compensates)
        drain()
    run.retry()
    drain()
    assert run.status == "SUCCESS"
    found = [run.id in line and "release" in line for line in warnings(caplog, "dropped_steps")]
    assert found == ([True] if compensates else [])


def test_a_rewind_drops_steps_without_a_warning(caplog):
    run = order.enqueue(True)
    drain()
    run.rewind(to_step=2)
    assert not warnings(caplog, "dropped_steps")
