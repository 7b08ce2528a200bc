"""Control flow exceptions with invalid values end the run cleanly and don't harm the worker."""

import pytest
from django.utils.translation import gettext_lazy

from django_durable import Cancel, Fail, Snooze, Status, control, recv, workflow, workflow_id
from django_durable.exceptions import InvalidOption, WorkflowCancelled, WorkflowFailed

pytestmark = pytest.mark.slow


class Declined(Exception):
    pass


@pytest.mark.parametrize(
    ("reason", "text"),
    [
        (Declined("no money"), "no money"),
        (404, "404"),
        (gettext_lazy("Yes"), "Yes"),
        (["a"], "['a']"),
        (None, ""),
    ],
)
@pytest.mark.parametrize("ask", ["raise", "own id"])
def test_a_cancel_reason_that_is_not_a_string_is_stored_as_text(drain, ask, reason, text):
    @workflow
    def body():
        if ask == "raise":
            raise Cancel(reason)
        control.cancel([workflow_id() or ""], reason=reason)

    run = body.enqueue()
    drain()
    assert run.status == Status.CANCELLED
    with pytest.raises(WorkflowCancelled) as raised:
        run.result()
    assert raised.value.reason == text


def test_a_cancel_from_outside_accepts_a_reason_that_is_not_a_string(drain):
    @workflow
    def body():
        recv("never")

    run = body.enqueue()
    drain()
    control.cancel([run.id], reason=404)
    with pytest.raises(WorkflowCancelled, match="404"):
        run.result()


@pytest.mark.parametrize(
    ("ask", "text"), [(lambda: Fail, ""), (lambda: Fail(Declined("no money")), "no money")]
)
def test_the_fail_exception_ends_the_run_even_if_raised_without_a_string_message(drain, ask, text):
    @workflow(max_attempts=5)
    def body():
        try:
            raise ask()
        except Exception:
            return "swallowed"

    run = body.enqueue()
    drain()
    assert run.status == Status.ERROR
    with pytest.raises(WorkflowFailed, match=rf"(?m)Fail: {text}$"):
        run.result()


def test_a_snooze_of_none_fails_the_run_with_invalid_option(drain):
    @workflow
    def body():
        raise Snooze(None)

    run = body.enqueue()
    assert drain() == 1
    with pytest.raises(InvalidOption, match=r"the delay of Snooze must be .*None"):
        run.result()


class Vanished(Cancel):
    """Its base was never told."""

    def __init__(self):
        pass


class Defiant(Vanished):
    @property
    def reason(self):  # type: ignore[override]
        raise SystemExit("no reason at all")


class Unlike(type):
    def __instancecheck__(cls, instance):
        raise LookupError("no answer")


class Odd(Exception, metaclass=Unlike):
    pass


class Loud(Snooze):
    def __getattribute__(self, name):
        if name == "delay":
            raise RuntimeError
        return super().__getattribute__(name)


@pytest.mark.parametrize("make", [Vanished, Defiant, lambda: Loud(5)])
def test_an_error_that_cannot_be_inspected_fails_the_run_and_shows_where_it_was_raised(drain, make):
    @workflow(max_attempts=3)
    def body():
        raise make()

    run = body.enqueue()
    assert drain() == 1
    assert run.status == Status.ERROR
    with pytest.raises(InvalidOption, match=r"function ended with .*, and inspecting that raised"):
        run.result()
    assert "raise make()" in run.record.error


def test_a_retry_on_rule_that_raises_fails_the_run_with_invalid_option(drain):
    @workflow(max_attempts=3, retry_on=Odd)
    def body():
        raise ValueError("no")

    run = body.enqueue()
    assert drain() == 1
    with pytest.raises(InvalidOption, match=r"ended with ValueError, .*LookupError"):
        run.result()
