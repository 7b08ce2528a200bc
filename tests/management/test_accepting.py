"""Accepting the changed arguments of runs, with `control.accept_arguments()` and `durable_runs accept`."""

import re
import shlex
from functools import partial
from io import StringIO

import pytest
from asgiref.sync import async_to_sync
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command

from django_durable import Status, control, gather, in_batches, recv, send, step, workflow
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models import Undo
from django_durable.testing import advance, drain, eager
from tests.factories import ExecutorFactory
from tests.releases.stored_encrypted import DURABLE as ENCRYPTED
from tests.support.commands import command
from tests.support.race import Race
from tests.support.stopped_runs import change_code, deploy, refuse_step, release, stop_at_changed_arguments
from tests.support.worker_jobs import claim_ready, execute_claimed, queue_delayed

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def accept(run):
    assert control.accept_arguments(run) == [run.id]
    drain()


def stopped_at(run):
    (reason,) = (each for each in control.why_waiting(run) if each.error == "ArgumentsChanged")
    return re.search("calls '(.*)' with", reason.text)[1]


@pytest.mark.parametrize("durable", [{}, ENCRYPTED], ids=["plain", "encrypted"])
def test_accepting_keeps_the_results_of_all_calls_of_the_step_and_goes_no_further(settings, durable):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), **durable}
    ran = []
    greet, sign = (step(name=name)(lambda text: ran.append(text) or text) for name in ("greet", "sign"))
    run, other = change_code(
        lambda: [greet("a"), greet("b"), sign("c")], lambda: [greet("A"), greet("B"), sign("C")], count=2
    )
    ran.clear()
    accept(run)
    assert (stopped_at(run), stopped_at(other)) == ("sign", "greet")
    accept(run)
    assert (run.result(), ran) == (["a", "b", "c"], [])
    assert [(each["event"], each["step"]) for each in run.record.activity] == [
        ("accept", "greet"),
        ("accept", "sign"),
    ]


def test_accepting_clears_the_error_and_makes_the_run_due():
    (run,) = stop_at_changed_arguments()
    assert async_to_sync(control.aaccept_arguments)(run.id) == [run.id]
    assert run.record.error is None
    assert "Due" in control.why_waiting(run)[-1].text


def test_eager_mode_continues_an_accepted_run():
    (run,) = stop_at_changed_arguments()
    with eager():
        control.accept_arguments(run)
    assert run.status == Status.SUCCEEDED


def test_accepting_an_enqueue_leaves_the_enqueues_of_other_functions_to_be_compared():
    mail, text = (workflow(name=name)(lambda words: None) for name in ("mail", "text"))
    (run,) = change_code(
        lambda: [mail.enqueue(1).id, text.enqueue(1).id, mail.enqueue(2).id],
        lambda: [mail.enqueue(3).id, text.enqueue(3).id, mail.enqueue(4).id],
    )
    assert stopped_at(run) == "mail"
    accept(run)
    assert stopped_at(run) == "text"
    accept(run)
    assert run.status == Status.SUCCEEDED
    assert control.counts(by="name", parent=run) == {"mail": 2, "text": 1}


def test_a_step_that_has_begun_is_attempted_with_the_new_arguments_and_the_same_key():
    calls = []

    @step(max_attempts=3, interval=60)
    def charge(amount, idempotency_key):
        calls.append((amount, idempotency_key))
        return 1 / (amount - 1)

    run = deploy(lambda: charge(1)).enqueue()
    drain()
    deploy(lambda: charge(2))
    advance(61)
    assert stopped_at(run).endswith("charge")
    accept(run)
    assert run.result() == 1
    assert calls == [(1, calls[0][1]), (2, calls[0][1])]


def test_an_accepted_step_keeps_its_one_undo():
    reserve = step(name="reserve", undo=release)(lambda *seats: None)
    (run,) = change_code(lambda: reserve(1), lambda: reserve(2))
    before = list(Undo.objects.values())
    deploy(lambda: [reserve(2), recv(), recv("more")])
    accept(run)
    assert (run.status, list(Undo.objects.values())) == (Status.WAITING, before)


def test_the_runs_of_gather_can_be_accepted():
    echo = workflow(name="echo")(lambda value: value)
    one, two = echo.enqueue(1), echo.enqueue(2)
    drain()
    (run,) = change_code(lambda: gather(one.id, two.id), lambda: gather(two.id, one.id))
    assert stopped_at(run) == "gather()"
    accept(run)
    assert run.result() == [1, 2]


def test_the_arguments_of_in_batches_can_be_accepted():
    Group.objects.create(name="staff")
    ran = []
    tag = step(name="tag")(lambda label, batch: ran.append(label))
    (run,) = change_code(*(partial(in_batches, Group.objects.all(), partial(tag, each)) for each in "ab"))
    assert stopped_at(run) == "tag"
    accept(run)
    assert (run.result(), ran) == (1, ["a"])


def test_the_topic_of_recv_can_be_accepted():
    run = deploy(lambda: [recv("a"), recv()]).enqueue()
    send(run.id, 1, "a")
    drain()
    deploy(lambda: [recv("b"), recv()])
    send(run.id, 2)
    drain()
    assert stopped_at(run) == "recv()"
    accept(run)
    assert run.result() == [1, 2]


def test_a_run_that_has_not_stopped_at_changed_arguments_is_refused():
    refused, _attempts, _repair = refuse_step("refused")
    delayed = deploy(lambda: None, "later").using(delay=3600).enqueue()
    (changed,) = stop_at_changed_arguments()
    for run in (refused, delayed):
        with pytest.raises(TransitionRefused, match="has not stopped at changed arguments"):
            control.accept_arguments(run)
    with pytest.raises(WorkflowNotFound):
        control.accept_arguments("nobody")
    assert control.accept_arguments([refused, changed, delayed, changed, "nobody"]) == [changed.id]
    drain()
    with pytest.raises(CommandError, match="succeeded"):
        command("accept", changed.id)


@pytest.mark.django_db(transaction=True)
def test_a_run_is_accepted_while_a_worker_queues_it_or_tries_it_again():
    first, second = stop_at_changed_arguments(count=2)
    control.set_delay([first, second], delay=0)
    race = Race()
    try:
        with race.holding(queue_delayed):
            accepting = race.blocked(control.accept_arguments, first.id)
        assert accepting.result(10) == [first.id]
    finally:
        race.close()
    claimed = claim_ready()
    assert control.accept_arguments(second) == [second.id]
    for run in claimed:
        execute_claimed(run)
    assert (first.result(), second.result()) == ("Helo", "Helo")


@pytest.mark.parametrize("answer", ["y", "n"])
def test_the_command_asks_first_and_says_that_the_step_is_not_repeated(monkeypatch, answer):
    (run,) = stop_at_changed_arguments()
    monkeypatch.setattr("sys.stdin", StringIO(f"{answer}\n"))
    if answer == "y":
        assert re.search(
            "won't execute again.*of 1 run.*1 accepted",
            command("accept", run.id, interactive=True),
            re.DOTALL,
        )
    else:
        with pytest.raises(CommandError, match="aborted"):
            command("accept", run.id, interactive=True)
    drain()
    assert run.status == (Status.SUCCEEDED if answer == "y" else Status.DELAYED)


@pytest.mark.parametrize("called", ["greet", 'say "hi", "record": ü\\'])
def test_durable_status_gives_the_command_that_accepts_one_group(called):
    group = stop_at_changed_arguments(called, count=2)
    others = [*stop_at_changed_arguments("sign"), *stop_at_changed_arguments(called, name="refund")]
    ExecutorFactory()
    call_command("durable_status", stdout=(out := StringIO()))
    (line,) = (line for line in out.getvalue().splitlines() if "2 runs affected" in line)
    arguments = shlex.split(re.search("`manage.py durable_runs (.*)`", line)[1])
    assert command(*arguments, "--dry-run") == f"2 would be accepted\n{called}: text (2 runs)\n"
    assert command(*arguments) == "2 accepted\n"
    assert [run.record.error is None for run in (*group, *others)] == [True, True, False, False]
