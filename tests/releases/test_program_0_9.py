"""The program against 0.9.0: pydantic models, paths, logs, retries and unfit tables. Leave it as it is."""

from __future__ import annotations

import asyncio
import io
import logging
from decimal import Decimal
from pathlib import Path

import pytest
from django.contrib.auth.models import Group
from django.core.management import call_command
from django.db import connection
from django.test import override_settings
from pydantic import BaseModel, HttpUrl, SecretStr

import django_durable as durable
from django_durable import Status, control, step, workflow
from django_durable.exceptions import DurableError, NotSerializable, TableMismatch
from django_durable.run_logs import RunLogHandler
from django_durable.tasks import task
from django_durable.testing import drain

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.filterwarnings("default::DeprecationWarning"),
]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
logger = logging.getLogger("program.warehouse")
effects = []
out_of_order = set()


class Offer(BaseModel):
    price: Decimal
    url: HttpUrl


class Login(BaseModel):
    password: SecretStr


OFFER = Offer(price=Decimal("9.90"), url="https://example.com/offers/1")


@step
def lower_price(offer):
    return offer.model_copy(update={"price": offer.price - 1})


@workflow(name="program.haggle")
def haggle(offer, folder):
    lowered = lower_price(offer)
    durable.set_event("offer", lowered)
    return [lowered, durable.recv(), folder / "contract.pdf"]


@step
def supply(article):
    if article in out_of_order:
        raise ConnectionError(article)
    logger.warning("Supplied the %s", article)
    effects.append(article)
    return article


@workflow(name="program.supply_one")
def supply_one(article):
    logger.info("Below the level of the handler")
    logger.warning("Asked for the %s", article)
    supply(article)
    durable.recv()
    return article


@workflow(name="program.supply_in_turns")
async def supply_in_turns(articles):
    one_at_a_time = asyncio.Semaphore(1)

    async def take_turn(article):
        async with one_at_a_time:
            return await supply.acall(article)

    tasks = [asyncio.create_task(take_turn(article)) for article in articles]
    await asyncio.wait(tasks)
    return [each.result() for each in tasks]


@workflow(name="program.await_supply")
async def await_supply(article):
    await supply.acall(article)
    await durable.arecv()
    return article


@workflow(name="program.supply_by_children")
async def supply_by_children(articles):
    return await asyncio.gather(*map(await_supply, articles))


@step
def free_shelf():
    effects.append("free")


@step(undo=free_shelf)
def reserve_shelf():
    effects.append("reserve")


@workflow(name="program.count_groups")
def count_groups():
    reserve_shelf()
    return Group.objects.count()


with override_settings(TASKS=TASKS):

    @task
    def file_offer(offer, folder):
        return {"offer": offer, "file": folder / offer.url.host}


@pytest.fixture(autouse=True)
def _fresh_start(settings):
    settings.TASKS = TASKS
    effects.clear()
    out_of_order.clear()


def work():
    call_command("run_queues", "--burst", "--no-scheduler", "-v0")


def test_models_and_paths_are_arguments_results_events_and_messages():
    run = haggle.enqueue(OFFER, Path("deals"))
    drain()
    lowered = durable.get_event(run, "offer")
    assert lowered == Offer(price=Decimal("8.90"), url=OFFER.url)
    durable.send(run, OFFER)
    drain()
    assert run.result_now == [lowered, OFFER, Path("deals/contract.pdf")]


def test_a_task_takes_and_returns_models_and_paths():
    result = file_offer.enqueue(OFFER, Path("offers"))
    drain()
    result.refresh()
    assert result.return_value == {"offer": OFFER, "file": Path("offers/example.com")}


def test_a_model_with_a_secret_is_not_stored():
    with pytest.raises(NotSerializable, match="password"):
        haggle.enqueue(Login(password="opensesame"), Path("deals"))


def test_a_run_shows_each_line_that_it_has_logged_once(caplog, monkeypatch):
    caplog.set_level(logging.INFO, logger.name)
    handler = RunLogHandler(level=logging.WARNING)
    monkeypatch.setattr(logger, "handlers", [handler])
    run = supply_one.enqueue("tea")
    work()
    durable.send(run, None)
    work()
    handler.flush()
    call_command("durable_runs", "show", run.id, stdout=(output := io.StringIO()))
    lines = ("Asked for the tea", "Supplied the tea", "Below the level")
    assert (run.result_now, [output.getvalue().count(line) for line in lines]) == ("tea", [1, 1, 0])


def test_a_retry_keeps_what_other_asyncio_tasks_did_after_the_failure():
    out_of_order.add("milk")
    run = supply_in_turns.enqueue(["milk", "tea", "rice"])
    drain()
    assert (run.status, effects) == (Status.ERROR, ["tea", "rice"])
    out_of_order.clear()
    run.retry()
    drain()
    assert (run.result_now, effects) == (["milk", "tea", "rice"], ["tea", "rice", "milk"])


def test_a_retry_keeps_a_child_that_is_still_working():
    out_of_order.add("milk")
    run = supply_by_children.enqueue(["milk", "tea"])
    drain()
    children = control.list_workflows(parent=run.id)
    assert run.status == Status.ERROR
    assert sorted(child.status for child in children) == [Status.ERROR, Status.WAITING]
    out_of_order.clear()
    run.retry()
    drain()
    for child in children:
        durable.send(child.id, None)
    drain()
    assert (run.result_now, effects) == (["milk", "tea"], ["tea", "milk"])


def test_a_run_with_an_undo_waits_for_a_missing_table():
    assert issubclass(TableMismatch, DurableError)
    run = count_groups.enqueue()
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE auth_group RENAME TO auth_team")
    try:
        work()
    finally:
        with connection.cursor() as cursor:
            cursor.execute("ALTER TABLE auth_team RENAME TO auth_group")
    assert run.status == Status.DELAYED
    assert TableMismatch.__name__ in [reason.error for reason in control.why_waiting(run)]

    control.set_delay(run, delay=0)
    work()
    assert (run.result_now, effects) == (0, ["reserve"])
