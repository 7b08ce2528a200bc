"""Only an operator retries a run whose cleanup step may have reversed an earlier one."""

import pytest

from django_durable import Status, control, step, workflow
from django_durable.exceptions import TransitionRefused
from django_durable.testing import drain, fail_step
from tests.support.commands import command

pytestmark = pytest.mark.django_db

RETRIED = {"max_attempts": 3, "backoff": lambda attempt, error: 0}
done = []


@pytest.fixture(autouse=True)
def _nothing_done():
    done.clear()


@step
def do(what):
    done.append(what)


@step
def pay():
    pass


@step
def release_stock():
    done.append("released")


@workflow
def release_elsewhere():
    release_stock()


@workflow(**RETRIED)
def in_except():
    do("reserved")
    try:
        pay()
    except ConnectionError:
        release_stock()
        raise
    do("shipped")


@workflow(**RETRIED)
async def in_async_except():
    await do.acall("reserved")
    try:
        await pay.acall()
    except ConnectionError:
        await release_stock.acall()
        raise
    await do.acall("shipped")


@workflow(**RETRIED)
def in_child():
    do("reserved")
    try:
        pay()
    except ConnectionError:
        release_elsewhere()
        raise
    do("shipped")


@workflow(**RETRIED)
def parent():
    in_except()


@workflow(**RETRIED)
def without_cleanup():
    do("reserved")
    pay()
    do("shipped")


@workflow
def handle_failure(run):
    release_stock()


@workflow(on_failure=handle_failure)
def with_handler():
    do("reserved")
    pay()
    do("shipped")


@workflow(**RETRIED)
def parent_of_handled():
    with_handler()


def fail(job):
    with fail_step(pay, ConnectionError()):
        run = job.using(id="order").enqueue()
        drain()
    return run


@pytest.mark.parametrize("job", [in_except, in_async_except, in_child, parent])
def test_no_automatic_retry_continues_after_a_cleanup(job, caplog):
    assert (fail(job).status, done) == (Status.FAILED, ["reserved", "released"])
    assert "is not retried, because these steps came after its failure" in caplog.text
    assert "release_" in command("retry", "order", "--dry-run")


def test_a_cleanup_that_has_failed_at_first_does_not_let_the_retry_continue():
    with fail_step(release_stock, TimeoutError()):
        run = fail(in_except)
    assert (run.status, done) == (Status.FAILED, ["reserved", "released"])


def test_a_parent_does_not_retry_a_child_that_has_a_failure_handler(caplog):
    assert (fail(parent_of_handled).status, done) == (Status.FAILED, ["reserved", "released"])
    assert "not retried automatically with their parent" in caplog.text


def test_a_run_without_a_cleanup_is_retried():
    assert (fail(without_cleanup).status, done) == (Status.SUCCEEDED, ["reserved", "shipped"])


def test_the_run_says_why_and_the_admin_asks_before_a_retry(admin_client):
    run = fail(in_except)
    page = "/admin/durable/workflowstatus/order/"
    assert "retried automatically, because these steps" in admin_client.get(f"{page}change/").text
    assert "retried automatically, because these steps" in command("show", "order")
    question = admin_client.post(f"{page}do/retry/")
    assert "release_stock. If they have reversed an earlier step" in question.text
    assert run.status == Status.FAILED
    admin_client.post(f"{page}do/retry/", {"named": question.context["named"]})
    assert run.status == Status.QUEUED


@pytest.mark.parametrize("job", [in_except, parent])
def test_code_that_retries_a_list_of_failed_runs_skips_those_with_a_cleanup(job, caplog):
    with fail_step(pay, ConnectionError()):
        run = job.using(max_attempts=1).enqueue()
        drain()
    with fail_step(pay, ConnectionError()):
        other = without_cleanup.using(max_attempts=1).enqueue()
        drain()
    done.clear()
    control.retry(control.list_workflows(status="failed"))
    drain()
    assert (run.status, other.status, done) == (Status.FAILED, Status.SUCCEEDED, ["shipped"])
    assert "1 runs were not retried" in caplog.text
    control.retry([run.id])
    drain()
    assert run.status == Status.SUCCEEDED


def test_a_list_of_one_run_with_a_cleanup_is_refused():
    fail(in_except)
    with pytest.raises(TransitionRefused, match="Rewind it to that step, or name it by its id"):
        control.retry(control.list_workflows(status="failed"))


def test_a_rewind_repeats_the_step_that_was_reversed():
    fail(in_except).rewind(to_step=1)
    drain()
    assert done == ["reserved", "released", "reserved", "shipped"]
