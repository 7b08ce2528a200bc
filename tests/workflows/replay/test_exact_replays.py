"""A replay makes the recorded calls with the recorded arguments, or its run stops."""

from functools import partial

import pytest
from django.contrib.auth.models import User
from django.utils import timezone

import django_durable as durable
from django_durable import Handle, Status, arecv, control, recv, send, step, workflow
from django_durable.exceptions import ArgumentsChanged, CallLeftBehind, NeedsStep, UnexpectedStep
from django_durable.testing import advance, drain
from tests.support.lenient_runs import begin_in_0_12
from tests.support.stopped_runs import raise_mismatch

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

effects = []


@pytest.fixture(autouse=True)
def _clear_effects():
    effects.clear()


@step
def mail(text, at=None, is_urgent=False):
    effects.append(text)


@step
def tag(users, label):
    effects.append(label)


@workflow
def child(text, copies=1):
    durable.set_event("name", text)


@workflow
def close(run):
    mail("closed")


CALLS = {
    "mail": mail,
    "tag": lambda name: durable.in_batches(User.objects.all(), partial(tag, label=name)),
    "enqueue": lambda name: child.enqueue(name),
    "chosen id": lambda name: child.using(id=f"new {name}").enqueue("text"),
    "enqueue_many": lambda name: child.enqueue_many([((name,), {})]),
    "call": child,
    "recipient": lambda name: send(name, "text"),
    "message": lambda name: send("a", name),
    "recv": recv,
    "result": lambda name: Handle(name).result(),
    "gather": durable.gather,
    "get_event": lambda name: durable.get_event(name, "name"),
    "set_event": lambda name: durable.set_event("key", name),
    "write_stream": lambda name: durable.write_stream("key", name),
    "status": lambda name: Handle(name).status,
    "fork": lambda name: Handle(name).fork(),
}


@pytest.fixture(params=CALLS)
def changed(request):
    """Return a waiting run whose call has got another argument, and the variable that holds it."""
    User.objects.create()
    for each in "ab":
        child.using(id=each).enqueue(each)
    drain()
    argument = ["a"]

    @workflow(name="changed", on_failure=close)
    def body():
        CALLS[request.param](*argument)
        recv("go")
        mail("done")

    run = body.enqueue()
    send(run, None, "a")
    drain()
    assert run.status == Status.WAITING
    argument[0] = "b"
    effects.clear()
    send(run, None, "go")
    return run, argument


def test_a_changed_argument_delays_the_run_until_the_old_one_is_back(changed):
    run, argument = changed
    assert "other arguments" in control.replay(run).divergence
    with pytest.raises(ArgumentsChanged, match=r"test_exact_replays\.py:\d+"):
        drain(raise_errors=True)
    advance(60)
    assert (run.status, run.follow_ups(), effects) == (Status.DELAYED, [], [])

    argument[0] = "a"
    advance(600)
    assert (run.status, effects) == (Status.SUCCESS, ["done"])


def test_accepting_the_new_argument_continues_the_run_without_repeating_the_call(changed):
    run, _ = changed
    drain()
    control.accept_arguments(run)
    drain()
    assert (run.status, effects) == (Status.SUCCESS, ["done"])


def test_an_async_workflow_cannot_hide_a_changed_argument():
    text = "Wellcome"

    @workflow
    async def body():
        try:
            await mail.acall(text)
        except Exception:
            return
        await arecv()

    run = body.enqueue()
    drain()
    text = "Welcome"
    send(run, None)
    with pytest.raises(ArgumentsChanged, match=r"'mail' \(.*test_exact_replays\.py:\d+"):
        drain(raise_errors=True)
    assert run.status == Status.DELAYED


def test_the_spelling_of_a_call_may_change_and_in_a_run_of_0_12_the_clock():
    def before():
        mail("hello", timezone.now())
        child.enqueue("hello")

    def after():
        mail(at=timezone.now(), text="hello", is_urgent=False)
        child.enqueue(text="hello", copies=1)

    begin = before
    run = begin_in_0_12(workflow(name="spelled")(lambda: (begin(), recv())).enqueue())
    drain()
    begin = after
    send(run, None)
    drain()
    assert (run.status, effects) == (Status.SUCCESS, ["hello"])


@pytest.mark.parametrize("is_async", [False, True])
def test_a_replay_that_returns_early_does_not_succeed(is_async):
    def body():
        if not effects:
            mail("published")
            recv()

    async def async_body():
        if not effects:
            await mail.acall("published")
            await arecv()

    run = workflow(async_body if is_async else body).enqueue()
    drain()
    send(run, None)
    drain()
    with pytest.raises(CallLeftBehind, match="mail"):
        raise_mismatch(run)


def test_a_replay_that_continues_as_new_early_does_not_skip_its_history():
    @workflow
    def body(is_last=False):
        if is_last:
            return
        if not effects:
            mail("published")
            recv()
        durable.continue_as_new(True)

    run = body.enqueue()
    drain()
    send(run, None)
    drain()
    with pytest.raises(CallLeftBehind, match="mail"):
        raise_mismatch(run)


@pytest.mark.parametrize("is_added", [False, True])
def test_a_mismatch_names_the_enqueued_workflow_and_the_line(is_added):
    enqueues = not is_added

    @workflow
    def body():
        if enqueues:
            child.enqueue("text")
        recv(timeout=3600)

    run = body.enqueue()
    drain()
    enqueues = is_added
    send(run, None)
    drain()
    with pytest.raises(UnexpectedStep, match=r"test_exact_replays\.py:\d+") as raised:
        raise_mismatch(run)
    assert "test_exact_replays.child" in str(raised.value)


def test_an_enqueue_that_is_added_before_another_is_not_taken_for_a_changed_argument():
    is_added = False

    @workflow
    def body():
        if is_added:
            close.enqueue("other")
        child.enqueue("text")
        recv(timeout=3600)

    run = body.enqueue()
    drain()
    is_added = True
    send(run, None)
    drain()
    with pytest.raises(UnexpectedStep, match=r"test_exact_replays\.close") as raised:
        raise_mismatch(run)
    assert not isinstance(raised.value, ArgumentsChanged)


def test_a_fork_with_copied_steps_keeps_the_rules():
    queries = False

    @workflow
    def body():
        mail("text")
        return queries and User.objects.count()

    run = body.enqueue()
    drain()
    queries = True
    fork = run.fork(from_step=None)
    drain()
    with pytest.raises(NeedsStep):
        fork.result(timeout=0)
