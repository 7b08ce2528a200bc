"""A retry doesn't repeat the items that a loop has finished after one of them had failed."""

import pytest

from django_durable import Status, step, workflow
from django_durable.exceptions import RepeatedCall
from django_durable.testing import advance, drain

pytestmark = pytest.mark.django_db

down = set()
mailed = []


@pytest.fixture(autouse=True)
def _reset():
    down.clear()
    down.add("ada")
    mailed.clear()


@step
def mail(name):
    if name in down:
        raise ConnectionError(name)
    mailed.append(name)


def mail_all():
    errors = []
    for name in ["ada", "bob", "cy"]:
        try:
            mail(name)
        except ConnectionError as error:
            errors.append(error)
    if errors:
        raise errors[0]


def report_in_the_handler():
    try:
        mail("ada")
    except ConnectionError:
        mail("admin")
        raise


def report_afterwards():
    try:
        return mail("ada")
    except ConnectionError as error:
        failure = error
    mail("admin")
    raise failure


@pytest.mark.parametrize("max_attempts", [1, 5])
def test_a_retry_stops_before_it_repeats_an_item_and_a_rewind_repeats_it(max_attempts):
    run = workflow(max_attempts=max_attempts, backoff=lambda *_: 60)(mail_all).enqueue()
    drain()
    down.clear()
    run.retry()
    advance(3600)
    with pytest.raises(RepeatedCall, match=r"'mail' \(.*test_finished_calls\.py:\d+.*gather\(\)"):
        run.result()
    assert mailed == ["bob", "cy", "ada"]

    run.retry()
    drain()
    assert (run.status, mailed) == (Status.ERROR, ["bob", "cy", "ada"])

    run.rewind(2)
    drain()
    assert (run.status, mailed) == (Status.SUCCESS, ["bob", "cy", "ada", "bob", "cy"])


def test_a_fork_repeats_the_items():
    run = workflow(mail_all).enqueue()
    drain()
    down.clear()
    copy = run.fork()
    drain()
    assert (copy.status, mailed) == (Status.SUCCESS, ["bob", "cy", "ada", "bob", "cy"])


@pytest.mark.parametrize("function", [report_in_the_handler, report_afterwards])
def test_reporting_a_failure_with_the_same_step_does_not_prevent_a_retry(function):
    run = workflow(function).enqueue()
    drain()
    down.clear()
    run.retry()
    drain()
    assert (run.status, mailed) == (Status.SUCCESS, ["admin", "ada"])


def test_a_report_in_an_except_block_ends_the_automatic_retries():
    run = workflow(max_attempts=3)(report_in_the_handler).enqueue()
    advance(3600)
    with pytest.raises(ConnectionError):
        run.result()
    assert mailed == ["admin"]
