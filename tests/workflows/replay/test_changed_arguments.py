"""A replay notices if a call's arguments have changed, and lets correct workflows pass."""

import asyncio
import hashlib
import json
import linecache
import re
import threading
import tracemalloc
from collections import namedtuple
from dataclasses import dataclass, field, make_dataclass
from datetime import date, timedelta
from decimal import Decimal
from enum import Enum
from functools import partial
from io import StringIO
from uuid import uuid4

import pytest
from django.core.management import call_command
from django.db.models import TextChoices
from django.test import override_settings
from django.utils.crypto import salted_hmac
from django.utils.functional import SimpleLazyObject, lazy

from django_durable import arecv, control, now, recv, retrieve, send, step, workflow, workflow_id
from django_durable.exceptions import ArgumentsChanged
from django_durable.models import StepOutput
from django_durable.testing import drain
from django_durable.workflows.replay import outline_digests as digests
from tests.support.declarations import undeclare
from tests.support.lenient_runs import begin_in_0_12
from tests.testapp.models import Customer
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

Point = namedtuple("Point", "x y")
Color = Enum("Color", "RED BLUE")
State = TextChoices("State", "PAID")


@dataclass(slots=True)
class Letter:
    to: object
    token: object = field(default_factory=uuid4, compare=False)


class Untouchable:
    def __getattribute__(self, name):
        pytest.fail(f"{name} was read")


@step
def mail(what, urgent=False):
    pass


def deploy(calls):
    """Declare a workflow that makes these calls, and then waits twice."""
    undeclare("campaign")

    @workflow(name="campaign")
    def campaign(*args):
        calls(*args)
        recv()
        recv()

    return campaign


def begin(calls, *args):
    run = deploy(calls).enqueue(*args)
    drain()
    return run


@pytest.fixture
def finish():
    """Return a function that takes a run through two replays, and returns the error that stops it, if any."""

    def finish(run, calls=None):
        if calls is not None:
            deploy(calls)
        for _ in range(2):
            send(run, None)
            try:
                drain(raise_errors=True)
            except ArgumentsChanged as error:
                assert run.status == "DELAYED"
                return [str(error)]
        assert run.status == "SUCCESS"
        return []

    return finish


def read_line(message):
    path, number = re.search(r"\((\S+):(\d+)\)", message).groups()
    return linecache.getline(path, int(number)).strip()


def run_command(*arguments):
    out = StringIO()
    call_command(*arguments, stdout=out, stderr=StringIO())
    return out.getvalue()


@pytest.mark.parametrize(
    "options", [{}, {"atomic": True}, {"undo": step(name="apologize")(lambda what: None)}]
)
def test_changed_step_arguments_give_an_error_with_run_step_and_line_but_no_values(finish, options):
    greet = step(name="greet", **options)(lambda what: None)
    customers = ["ann@example.com", "bob@example.com"]

    def greet_all():
        for customer in customers:
            greet(customer)

    run = begin(greet_all)
    customers.reverse()
    (message,) = finish(run)
    assert run.id in message
    assert "'greet'" in message
    assert read_line(message) == "greet(customer)"
    assert "example.com" not in message + str(list(StepOutput.objects.values()))


@pytest.mark.parametrize("changes", [True, False])
def test_changed_step_arguments_are_detected_in_asyncio_tasks(finish, changes):
    customers = [1, 2]

    async def greet(customer):
        await mail.acall(customer)

    @workflow(name="async_campaign")
    async def campaign():
        await asyncio.gather(*map(greet, customers))
        await arecv()
        await arecv()

    run = campaign.enqueue()
    drain()
    customers.sort(reverse=changes)
    assert list(map(read_line, finish(run))) == ["await mail.acall(customer)"] * changes


def find_changed(pairs):
    """Replay the call with the first value of each pair with the second. Return those that don't fit."""
    changed = []
    for name, (before, after) in pairs.items():
        run = begin(partial(mail, before))
        deploy(partial(mail, after))
        if not control.replay(run.id).fits:
            changed.append(name)
    return changed


def test_a_replay_detects_changed_step_arguments_of_each_supported_type():
    pairs = {
        "none": (None, False),
        "sign": (1, -1),
        "type": (1, "1"),
        "float": (1_800_000_000.1, 1_800_000_000.2),
        "decimal": (Decimal("9.90"), Decimal("9.95")),
        "surrogate": ("\ud800", "\ud801"),
        "bytes": (b"a", b"b"),
        "uuid": (uuid4(), uuid4()),
        "date": (date(2026, 1, 1), date(2026, 1, 2)),
        "timedelta": (timedelta(1), timedelta(2)),
        "enum": (Color.RED, Color.BLUE),
        "order": ([1, 2], [2, 1]),
        "nested": ({"a": [{"b": (1,)}]}, {"a": [{"b": (2,)}]}),
        "int keys": ({1: "a", 2: "b"}, {1: "b", 2: "a"}),
        "set": ({1, 2}, {1, 3}),
        "dataclass": (Letter(1), Letter(2)),
        "named tuple": (Point(1, 2), Point(2, 1)),
        "row": (Customer.objects.create(), Customer.objects.create()),
        "beside a client": ([object(), 1], [object(), 2]),
        "after a long list": ([[0] * 10_000, 1], [[0] * 10_000, 2]),
        "length": ([0] * 10_000, [0] * 10_001),
        "end of a text": ("a" * 10_000 + "b", "a" * 10_000 + "c"),
    }
    assert find_changed(pairs) == list(pairs)


def test_harmless_argument_differences_such_as_set_order_are_accepted_on_replay():
    cycle = []
    cycle += [cycle, {"again": cycle}]
    many = range(0, 1 << 30, 1 << 20)  # These collide in a set, which keeps them in the order of insertion.
    newer_letter = make_dataclass("Letter", ["to", ("language", str, "en")])
    pairs = {
        "set": (set(many[:2]), set(many[1::-1])),
        "large set": (set(many), {*reversed(many)}),
        "dict": ({"a": 1, "b": 2}, {"b": 2, "a": 1}),
        "mixed keys": ({1: 1, "b": 2, object(): 3}, {object(): 3, "b": 2, 1: 1}),
        "rounding": (0.9999999999999999, 1.0),
        "nan": (float("nan"), float("nan")),
        "huge int": (10**5000, 10**5000),
        "client": (object(), threading.Lock()),
        "function": (lambda: 1, lambda: 2),
        "record with a client": (Point(1, object()), Point(1, object())),
        "connected later": ({"session": object()}, {"session": None}),
        "optional field": (Letter(1), Letter(1)),
        "new field": (Letter(1), newer_letter(1)),
        "empty slot": (object.__new__(Letter), object.__new__(Letter)),
        "choice": (State.PAID, "PAID"),
        "cycle": (cycle, cycle),
    }
    assert find_changed(pairs) == []


def test_comparing_an_argument_does_not_evaluate_or_consume_it(finish, django_assert_num_queries):
    numbers = iter([1, 2])
    rows = Customer.objects.all()
    values = [numbers, rows, SimpleLazyObject(pytest.fail), lazy(pytest.fail, str)(), Untouchable()]
    assert not finish(begin(lambda: [mail(value, [value]) for value in values]))
    assert list(numbers) == [1, 2]
    with django_assert_num_queries(1):
        list(rows)


def test_a_replay_detects_a_changed_model_argument_without_loading_its_row(finish, monkeypatch):
    customers = [Customer.objects.create(), Customer.objects.create()]
    monkeypatch.setattr(Customer, "from_db", lambda *args, **kwargs: pytest.fail("a row was loaded"))
    run = begin(lambda first, second: mail(first), *customers)
    assert finish(run, lambda first, second: mail(second))


def test_a_step_that_mutates_or_deletes_its_argument_is_accepted_on_replay(finish):
    apply = step(name="apply")(lambda value, method: getattr(value, method)())

    clear = step(name="clear")(lambda items: items.clear() or items)

    def calls(stored):
        apply(stored, "delete")
        clear([1])
        mail(stored, now())

    assert not finish(begin(calls, Customer.objects.create()))


def test_a_long_text_or_a_shared_list_is_not_copied_for_comparison(finish):
    large = ["x" * 20_000_000, [[[0] * 1000] * 1000] * 1000]
    run = begin(lambda: mail(large))
    control.replay(run.id)
    tracemalloc.start()
    try:
        assert control.replay(run.id).fits
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak < 1_000_000


def test_passing_the_same_arguments_differently_after_a_deploy_is_accepted(finish):
    run = begin(lambda: [mail(1), mail(what=2, urgent=True), mail(3), mail(4, False), mail(5)])
    renamed = step(name=mail.name)(lambda subject, urgent=False, language="en": None)
    assert not finish(run, lambda: [mail(what=1), mail(2, True), mail(3, urgent=False), mail(4), renamed(5)])


@pytest.mark.parametrize("keeps_old_key", [True, False])
def test_arguments_are_compared_after_key_rotation_only_if_the_old_key_is_a_fallback(
    finish, settings, keeps_old_key
):
    run = begin(lambda: mail(1))
    settings.SECRET_KEY_FALLBACKS = [settings.SECRET_KEY] * keeps_old_key
    settings.SECRET_KEY = "another key"
    assert control.replay(run.id).fits == keeps_old_key
    assert len(finish(run, lambda: mail(2))) == keeps_old_key


def test_argument_hashes_are_not_stored_or_compared_without_a_secret_key(finish):
    with override_settings(SECRET_KEY=""):
        run = begin(lambda: mail(1))
    assert not StepOutput.objects.exclude(digest=None).exists()
    assert not finish(run, lambda: mail(2))


def test_the_argument_hashes_of_version_0_6_are_accepted(finish):
    run = begin_in_0_12(begin(lambda: mail(1)))
    outlined = digests.OutlinedCall.of(((1,), {}))
    key = salted_hmac(digests.SALT, "", algorithm="sha256").digest()
    hasher = hashlib.blake2s(f"{run.id} 1 0 ".encode(), key=key, digest_size=4)
    first = hasher.hexdigest()
    hasher.update("\0".join(outlined.args[0]).encode())
    assert StepOutput.objects.filter(name=mail.name, step=1).update(digest=first + hasher.hexdigest()) == 1
    assert not finish(run)


def test_argument_hashes_differ_between_runs_and_steps_even_if_the_arguments_are_equal():
    for _ in range(2):
        begin(lambda: [mail(1), mail(1)])
    assert (
        len(
            {
                json.loads(record.digest)["passed"]["what"]
                for record in StepOutput.objects.filter(name=mail.name)
            }
        )
        == 4
    )


def test_the_new_run_id_of_a_fork_is_no_changed_argument(finish):
    run = begin(lambda: mail(f"receipt-{workflow_id()}"))
    (copy,) = control.fork(run.id, from_step=2)
    assert not finish(retrieve(copy))


def test_the_new_id_of_an_imported_run_is_no_changed_argument(finish, tmp_path):
    run = begin(lambda: mail(workflow_id()))
    file = tmp_path / "run.json"
    file.write_text(run_command("durable_runs", "export", run.id))
    run_command("durable_runs", "import", str(file), "--id", "copy")
    control.resume("copy")
    assert not finish(retrieve("copy"))


def test_an_export_omits_argument_hashes():
    run = begin(lambda: mail(1))
    (record,) = json.loads(run_command("durable_runs", "export", run.id))["steps"]
    assert "digest" not in record


ENQUEUES = {
    "enqueue": lambda value: echo.enqueue(value),
    "enqueue_many": lambda value: echo.enqueue_many([((0,), {}), ((value,), {})]),
    "debounce": lambda value: echo.debounce("key", period=1).enqueue(value),
    "call": lambda value: echo(value),
}


@pytest.mark.parametrize("how", ENQUEUES)
@pytest.mark.parametrize("varies", [True, False])
def test_the_arguments_of_an_enqueue_are_compared_regardless_of_their_order(finish, how, varies):
    # 0 and 8 collide in a small set, so they are iterated in the order in which they were added.
    run = begin(partial(ENQUEUES[how], {"a": set([0, 8]), "b": 1}))  # noqa: C405
    assert len(finish(run, partial(ENQUEUES[how], {"b": 1 + varies, "a": set([8, 0])}))) == varies  # noqa: C405
