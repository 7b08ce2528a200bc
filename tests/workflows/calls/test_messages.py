"""send() says whether the run could still receive the message."""

import pytest
from asgiref.sync import async_to_sync

from django_durable import arecv, asend, control, recv, send, send_many, step, workflow
from django_durable.core.states import ACTIVE, Status
from django_durable.models import StepOutput
from django_durable.testing import crash_at, drain
from tests.factories import WorkflowFactory

pytestmark = pytest.mark.django_db


@pytest.fixture
def receiver():
    return workflow(name="test.receiver")(lambda: recv("approval")).enqueue()


@pytest.fixture(params=["sync", "async"])
def sender(request):
    """A workflow that sends a message, and returns the answer after a replay."""

    def notify(run):
        answer = send(run, "yes", "approval")
        recv()
        return answer

    async def anotify(run):
        answer = await asend(run, "yes", "approval")
        await arecv()
        return answer

    return workflow(name="test.sender")(notify if request.param == "sync" else anotify)


def finish(run):
    send(run, None)
    drain(raise_errors=True)
    return run.result()


@pytest.mark.parametrize("status", Status)
def test_only_a_run_that_has_not_ended_can_receive(status):
    @step
    def post(run):
        return send(run, "yes")

    @workflow(name="test.sender")
    def notify(run):
        return [send(run, "yes"), post(run)]

    target = WorkflowFactory(status=status, queue="elsewhere").id
    run = notify.enqueue(target)
    drain("default", raise_errors=True)
    answers = [send(target, "yes"), async_to_sync(asend)(target, "yes"), *run.result()]
    assert answers == [status in ACTIVE] * 4


def test_a_repeated_message_gets_the_answer_for_the_runs_current_status(receiver):
    assert [send(receiver, "yes", "approval", idempotency_key="a") for _ in range(2)] == [True, True]
    drain()
    assert send(receiver, "yes", "approval", idempotency_key="a") is False


def test_a_step_that_is_repeated_after_a_crash_sends_one_message_with_its_idempotency_key():
    @step
    def post(run, *, idempotency_key=""):
        send(run, "yes", idempotency_key=idempotency_key)

    receiver = workflow(name="test.receiver")(lambda: [recv(), recv(), recv()]).enqueue()
    workflow(name="test.sender")(lambda: [post(receiver.id), post(receiver.id)]).enqueue()
    with crash_at(post, when="after"):
        drain(raise_errors=True)
    send(receiver, "last")
    drain()
    assert receiver.result() == ["yes", "yes", "last"]


def test_a_late_message_is_received_if_the_run_is_resumed(receiver):
    receiver.cancel()
    assert send(receiver, "yes", "approval") is False
    receiver.resume()
    drain()
    assert receiver.result() == "yes"


def test_a_replay_gets_true_although_the_receiver_has_ended_since(sender, receiver):
    run = sender.enqueue(receiver.id)
    drain()
    assert receiver.result() == "yes"
    assert finish(run) is True


def test_a_replay_gets_false_although_the_receiver_has_been_resumed(sender, receiver):
    receiver.cancel()
    run = sender.enqueue(receiver.id)
    drain()
    receiver.resume()
    assert finish(run) is False
    assert control.replay(run.id).fits


def test_a_record_without_an_answer_counts_as_delivered(sender, receiver):
    receiver.cancel()
    run = sender.enqueue(receiver.id)
    drain()
    assert StepOutput.objects.filter(workflow_id=run.id, output="false").update(output="null") == 1
    assert finish(run) is True


def test_send_many_returns_nothing(receiver):
    receiver.cancel()

    @workflow(name="test.sender")
    def notify():
        answers = [send_many([receiver], "yes"), send_many([], "yes")]
        first_answers.append(answers)
        recv()
        return answers

    first_answers = []
    run = notify.enqueue()
    drain()
    assert finish(run) == first_answers[0] == [None, None]
    assert send_many([receiver], "yes") is None


def test_send_many_delivers_a_message_with_an_idempotency_key_once_to_each_run():
    runs = workflow(name="test.collector")(lambda: list(iter(recv, None))).enqueue_many([((), {})] * 2)
    send_many(runs[:1], "yes", idempotency_key="approval")
    send_many(runs, "yes", idempotency_key="approval")
    assert [finish(run) for run in runs] == [["yes"], ["yes"]]
