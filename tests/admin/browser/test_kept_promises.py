"""Commands do what their questions have promised, in a browser and with a real worker."""

import threading

import pytest

from django_durable import Status, control, recv, send, step, workflow
from django_durable.models import Message, WorkflowStatus
from django_durable.worker.in_web_server import BackgroundWorker
from tests.admin.browser.conftest import ADMIN
from tests.admin.runs import run_in
from tests.support.stopped_runs import deploy
from tests.support.waiting import until

pytestmark = pytest.mark.slow

RUNS = f"{ADMIN}workflowstatus/"


@pytest.fixture
def incident():
    """These tests begin without any runs."""
    return {"durable_workflow_status": b""}


@pytest.fixture
def worker(hands):
    worker = BackgroundWorker(slots=2, queue="default")
    worker.start()
    yield worker
    worker.stop()


@pytest.fixture
def fill_slots(worker):
    """A function that occupies the worker, and returns the event that frees it."""
    gate = threading.Event()
    wait = step(name="test.wait")(lambda: until(gate.is_set))
    block = workflow(name="test.block")(lambda: wait())

    def fill():
        block.using(priority=10).enqueue_many([((), {})] * 2)
        until_all("test.block", Status.RUNNING, 2)
        return gate

    yield fill
    gate.set()


def until_all(name, status, count=1):
    until(lambda: control.counts(name=name) == {status: count})


@pytest.mark.parametrize("awaits_child", [True, False])
def test_a_resume_reverses_a_cancel(hands, worker, awaits_child):
    child = workflow(name="test.child")(lambda: recv())
    parent = workflow(name="test.parent")(lambda: child() if awaits_child else [child.enqueue(), recv()][1])
    run = parent.enqueue()
    until_all("test.child", Status.WAITING)
    hands.open_run(run.id).click("link", "Cancel run…")
    hands.sees("1 unfinished descendant is cancelled too")
    hands.sees("You can resume the run later")
    hands.click("button", "Cancel run")
    until_all("test.child", Status.CANCELLED)
    hands.click("button", "Resume")
    hands.sees("1 run resumed.")
    for row in control.list_workflows():
        assert send(row.pk, "done")
    until_all("test.child", Status.SUCCEEDED)
    assert run.result(timeout=30) == "done"


def test_stopped_runs_can_be_accepted_while_they_are_queued_behind_other_work(hands, fill_slots):
    greet = step(name="greet")(lambda text: text)
    runs = deploy(lambda: [greet("Helo"), recv()][0]).enqueue_many([((), {})] * 20)
    until_all("order", Status.WAITING, 20)
    deploy(lambda: [greet("Hello"), recv()][0])
    for run in runs:
        send(run, None)
    until_all("order", Status.DELAYED, 20)
    hands.open().click("link", "Accept arguments…")
    gate = fill_slots()
    control.set_delay(runs, delay=0)  # Their automatic retry is due.
    until_all("order", Status.WAITING, 20)
    question = hands.page.url
    hands.open().sees("Accept arguments…")
    hands.page.go_back()
    assert hands.page.url == question
    hands.click("button", "Accept the arguments of 20 runs")
    hands.sees("20 runs accepted.")
    gate.set()
    until_all("order", Status.SUCCEEDED, 20)


def test_ticked_runs_are_cancelled_even_if_they_have_started_since(hands, worker):
    control.pause_workflows((job := workflow(name="test.job")(lambda: recv())).name)
    job.enqueue_many([((), {})] * 6)
    hands.open(f"{RUNS}?status=ENQUEUED").page.locator("#action-toggle").check()
    control.unpause_workflows(job.name)
    until_all("test.job", Status.WAITING, 6)
    hands.page.locator("select[name=action]").select_option("cancel")
    hands.page.locator("button[name=index]").click()
    hands.sees("6 runs cancelled.")


@pytest.mark.parametrize(
    ("page", "button"),
    [
        ("report/do/fork/", "Fork run"),
        ("report/again/", "Start new run"),
        ("ask/fork/?q=id:report", "Fork 1 run"),
    ],
)
def test_a_form_creates_nothing_more_after_the_back_button(hands, page, button):
    run_in(Status.SUCCESS, id="report")
    hands.open(RUNS + page).click("button", button)
    for _ in range(2):
        hands.page.locator(".messagelist").wait_for()
        hands.page.go_back()
        hands.click("button", button)
        hands.sees("had already been submitted")
    assert WorkflowStatus.objects.count() == 2
    hands.open(RUNS + page).click("button", button)
    until(lambda: WorkflowStatus.objects.count() == 3)


def test_a_message_is_not_sent_again_after_the_back_button(hands):
    run = workflow(name="test.job")(lambda: recv()).enqueue()
    hands.open_run(run.id)
    for answer in ("Sent a message", "had already been submitted"):
        hands.page.locator("details:has(textarea[name=message])").evaluate("details => details.open = true")
        hands.page.locator("textarea[name=message]").fill("1")
        hands.click("button", "Send", exact=True)
        hands.sees(answer)
        hands.page.go_back()
    assert Message.objects.filter(workflow_id=run.id).count() == 1
