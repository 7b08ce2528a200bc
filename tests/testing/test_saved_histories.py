"""`assert_replays()` saves the history of a test's run, and replays it against later code."""

import asyncio
import json
import tempfile
from contextlib import suppress
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from unittest import mock
from uuid import uuid4 as new_uuid

import pytest
from django.test import TestCase
from django.utils import timezone

from django_durable import (
    arecv,
    asleep,
    enqueue_by_name,
    gather,
    now,
    random,
    recv,
    send,
    sleep,
    step,
    uuid4,
    workflow,
    workflow_id,
)
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.testing import advance, assert_replays, drain, saved_histories
from tests.releases.stored_encrypted import DURABLE as ENCRYPTED
from tests.support.declarations import undeclare
from tests.support.stopped_runs import deploy
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

SAVING = {saved_histories.SWITCH: "1"}


@dataclass
class Receipt:
    number: object
    paid_at: object


class Declined(Exception):
    pass


@step
def pay(what):
    return Receipt(new_uuid(), timezone.now())


@step
def decline():
    raise Declined("no funds")


@step
def mail(what, subject="Hello"):
    return "sent"


def save(run, folder):
    with mock.patch.dict("os.environ", SAVING):
        assert_replays(run, folder)
    return {path.name: path.read_text() for path in folder.iterdir()}


def execute(function, *args, name="order"):
    run = deploy(function, name).enqueue(*args)
    advance(timedelta(days=2))
    return run


def with_generated_values(customer):
    receipt = pay(customer)
    began = now()
    mail([receipt, uuid4().hex, random(), f"receipt-{workflow_id()}", began + timedelta(days=1)])
    try:
        decline()
    except Declined:
        sleep(3600)
    recv("answer", timeout=60)
    return gather(child.enqueue(receipt), child.enqueue(now() - began > timedelta(minutes=30)))


async def with_asyncio_tasks(customer):
    async def remind(hours):
        await asleep(hours * 3600)
        await mail.acall(await pay.acall(customer))

    await asyncio.gather(remind(2), remind(1))
    await arecv("answer", timeout=60)


async def with_an_abandoned_wait(customer):
    with suppress(TimeoutError):
        await asyncio.wait_for(arecv("never"), 5)
    await mail.acall(customer)


@workflow(name="saved_child")
def child(what):
    return mail(what)


@pytest.mark.parametrize("function", [with_generated_values, with_asyncio_tasks, with_an_abandoned_wait])
def test_a_test_always_saves_the_same_file(function, tmp_path, settings):
    first = save(execute(function, Customer.objects.create()), tmp_path / "first")
    settings.SECRET_KEY = "another key"
    assert save(execute(function, Customer.objects.create()), tmp_path / "second") == first
    (text,) = first.values()
    assert len(text) < 4000
    assert __file__ not in text


def test_a_saved_file_is_kept_if_only_values_differ(tmp_path):
    first = save(execute(lambda number: mail(number), 1), tmp_path)
    assert save(execute(lambda number: mail(number), 2), tmp_path) == first


def test_a_file_has_a_readable_line_for_each_call(tmp_path):
    (text,) = save(execute(lambda: [mail("s3cret"), mail(2)]), tmp_path).values()
    calls = [json.loads(line.rstrip(",")) for line in text.splitlines() if '"step":' in line]
    assert [(call["name"], call["output"], [*call["arguments"]["passed"]]) for call in calls] == [
        ("mail", "sent", ["what"])
    ] * 2
    assert "s3cret" not in text


def test_nothing_is_written_without_the_switch(tmp_path):
    run = execute(lambda: mail(1))
    with pytest.raises(AssertionError, match=r"No history has been saved.*DURABLE_SAVE_HISTORIES=1"):
        assert_replays(run, tmp_path / "histories")
    assert not list(tmp_path.iterdir())


def test_a_run_that_has_not_been_executed_is_refused(tmp_path):
    with pytest.raises(InvalidOption, match=r"drain\(\)"):
        save(deploy(lambda: mail(1)).enqueue(), tmp_path)


@pytest.mark.parametrize("durable", [{}, ENCRYPTED], ids=["plain", "encrypted"])
def test_a_history_is_compared_under_another_key_and_without_its_rows(tmp_path, settings, durable):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), **durable}
    save(execute(with_generated_values, Customer.objects.create()), tmp_path)
    WorkflowStatus.objects.all().delete()
    Customer.objects.all().delete()
    settings.SECRET_KEY = "another key"
    run = execute(with_generated_values, Customer.objects.create())
    rows = list(WorkflowStatus.objects.order_by("pk").values())
    assert_replays(run, tmp_path)
    assert list(WorkflowStatus.objects.order_by("pk").values()) == rows
    deploy(lambda customer: pay(None))
    with pytest.raises(AssertionError, match=r"called 'pay'.*: 'what'"):
        assert_replays(run, tmp_path)


def test_a_change_of_a_child_fails_the_test_of_its_parent(tmp_path):
    parts = deploy(lambda: mail(1), "part")
    run = execute(lambda: parts())
    saved = save(run, tmp_path)
    deploy(lambda: mail(1, "Hi"), "part")
    with pytest.raises(AssertionError, match=r"\* part: .*ignore_changes=\['subject'\]"):
        save(run, tmp_path)
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == saved


def test_a_change_of_a_failure_handler_or_an_undo_fails_the_test(tmp_path):
    undo = step(name="give_back")(lambda what: None)
    reserve = step(name="reserve", undo=undo)(lambda what: None)
    handler = deploy(lambda run: mail(run.arguments()["number"]), "handler")
    undeclare("order")
    order = workflow(name="order", on_failure=handler)(lambda number: [reserve(number), decline()])
    first = order.using(id="order-1").enqueue(1)
    drain()
    save(first, tmp_path)
    WorkflowStatus.objects.all().delete()
    run = order.using(id="order-1").enqueue(2)
    drain()
    assert_replays(run, tmp_path)

    deploy(lambda run: pay(1), "handler")
    step(name="give_back")(lambda: None)
    with pytest.raises(AssertionError, match=r"(?s)the undo .*give_back.*handler: .*called 'pay'"):
        assert_replays(run, tmp_path)


def test_a_child_of_another_service_is_left_out(tmp_path):
    run = execute(lambda: enqueue_by_name("warehouse.pack", args=[1]).id)
    (text,) = save(run, tmp_path).values()
    assert len(json.loads(text)["runs"]) == 1
    assert_replays(run, tmp_path)


def test_code_that_cannot_read_an_old_result_fails_the_test(tmp_path):
    run = execute(lambda: pay(1).number)
    save(run, tmp_path)
    deploy(lambda: pay(1).reference)
    with pytest.raises(AssertionError, match="raises AttributeError"):
        assert_replays(run, tmp_path)


def test_another_result_or_a_further_step_at_the_end_passes(tmp_path):
    run = execute(lambda: mail(1))
    save(run, tmp_path)
    for function in (lambda: [mail(1), "done"], lambda: [mail(1), pay(1)]):
        deploy(function)
        assert_replays(run, tmp_path)


def test_the_history_of_a_waiting_run_is_joined_by_the_complete_one(tmp_path):
    run = execute(lambda: [mail(1), recv(), mail(2)])
    assert len(save(run, tmp_path)) == 1
    send(run.id, None)
    drain()
    assert len(save(run, tmp_path)) == 2


@pytest.mark.parametrize(
    ("changed", "message"), [(lambda: recv("decision"), "'approved'"), (lambda: {}["id"], "raises KeyError")]
)
def test_the_history_of_a_waiting_run_protects_its_wait(tmp_path, changed, message):
    run = execute(lambda: [mail(1), recv("approved")])
    save(run, tmp_path)
    deploy(lambda: [mail(1), changed()])
    with pytest.raises(AssertionError, match=message):
        assert_replays(run, tmp_path)


def test_values_that_decide_the_calls_are_saved_as_they_are(tmp_path):
    run = execute(lambda: mail(1) if now().year > 2020 else pay(1))
    (text,) = save(run, tmp_path).values()
    assert run.id in text
    assert_replays(run, tmp_path)


@pytest.mark.parametrize("text", ["<<<<<<< HEAD", "[]", '{"django_durable_run": 1}'])
def test_another_file_in_the_folder_is_named(tmp_path, text):
    (tmp_path / "broken.json").write_text(text)
    with pytest.raises(AssertionError, match=r"broken\.json is not a saved history"):
        assert_replays(execute(lambda: mail(1)), tmp_path)


def test_a_file_is_read_after_an_editor_has_saved_it(tmp_path):
    run = execute(lambda: mail("é"))
    ((name, text),) = save(run, tmp_path).items()
    reformatted = json.dumps(json.loads(text), indent=4, sort_keys=True, ensure_ascii=False)
    (tmp_path / name).write_text(reformatted, encoding="utf-8-sig", newline="\r\n")
    assert_replays(run, str(tmp_path))
    assert list(save(run, tmp_path)) == [name]


class SavedHistoryTests(TestCase):
    def test_it_works_in_a_test_case(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        run = execute(lambda: mail(1))
        save(run, folder)
        assert_replays(run, folder)
        deploy(lambda: mail(2))
        with self.assertRaisesMessage(AssertionError, "would break unfinished runs"):
            assert_replays(run, folder)
