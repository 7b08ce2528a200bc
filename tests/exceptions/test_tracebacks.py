"""Tracebacks show the failing line in `result()`, in the log and in test output."""

import logging
import traceback
from contextlib import chdir

import pytest

from django_durable import gather, step, workflow
from django_durable.exceptions import StepRetriesExhausted
from django_durable.testing import drain, fail_step

pytestmark = pytest.mark.django_db


@step
def divide():
    return 1 / 0  # the line to find


@step(max_attempts=3, interval=0)
def divide_again():
    return 1 / 0  # the line to find after all attempts


@workflow(name="shown.once")
def once():
    divide()


@workflow(name="shown.often")
def often():
    divide_again()


def shown(call, *args):
    try:
        call(*args)
    except Exception:
        return traceback.format_exc()


def test_the_error_that_result_raises_shows_the_line_that_failed():
    run = once.enqueue()
    drain()
    with pytest.raises(ZeroDivisionError):
        run.result()
    assert "# the line to find" in shown(run.result)
    assert "# the line to find" in shown(gather, run)


def test_the_traceback_of_step_retries_exhausted_shows_the_line_that_raised_the_last_error():
    run = often.enqueue()
    drain()
    with pytest.raises(StepRetriesExhausted):
        run.result()
    assert "# the line to find after all attempts" in shown(run.result)


def test_a_run_that_fails_is_logged_as_an_error_with_its_traceback(caplog):
    run = once.enqueue()
    drain()
    (record,) = [record for record in caplog.records if record.levelno == logging.ERROR]
    assert record.exc_info[0] is ZeroDivisionError
    assert (record.workflow, record.workflow_id) == ("shown.once", run.id)
    assert "# the line to find" in caplog.text
    assert "django_durable/engine" not in caplog.text


def test_each_failed_attempt_logs_a_warning_with_the_error_and_its_location(caplog):
    often.enqueue()
    drain()
    tries = [record for record in caplog.records if record.levelno == logging.WARNING]
    assert [record.attempt for record in tries] == [1, 2, 3]
    for record in tries:
        assert (
            "ZeroDivisionError: division by zero, at tests/exceptions/test_tracebacks.py:" in record.message
        )


def test_a_failure_is_logged_with_its_location_after_the_working_directory_was_deleted(caplog, tmp_path):
    once.enqueue()
    with chdir(tmp_path):
        tmp_path.rmdir()
        drain()
    (record,) = [record for record in caplog.records if record.levelno == logging.ERROR]
    assert record.exc_info[0] is ZeroDivisionError
    assert f"{__file__}:" in record.message


def test_the_traceback_of_an_injected_step_error_shows_the_calling_line(caplog):
    with fail_step(divide, OSError("down")):
        once.enqueue()
        drain()
    assert "    divide()" in caplog.text
    assert "strike" not in caplog.text
