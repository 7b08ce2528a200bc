"""A replay compares each parameter by its name and its whole value."""

import json
import os
import re
import sys
from collections import OrderedDict, deque
from dataclasses import dataclass, field, make_dataclass
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from functools import partial
from itertools import count
from pathlib import Path

import pytest
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.utils.safestring import mark_safe
from django.utils.translation import gettext_lazy

from django_durable import (
    Status,
    control,
    in_batches,
    patch,
    recv,
    register_codec,
    send,
    set_event,
    sleep,
    step,
)
from django_durable.exceptions import InvalidOption
from django_durable.tasks import task
from django_durable.testing import drain
from tests.support.commands import command
from tests.support.stopped_runs import deploy
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

NOON = datetime(2026, 1, 1, 12, tzinfo=UTC)


class Share(Fraction):
    pass


class Secret:
    pass


register_codec("tests.share", Share, dump=str, load=Share)
register_codec("tests.salted", Secret, dump=lambda value: os.urandom(8), load=lambda data: Secret())


@dataclass
class Holder:
    value: object
    cache: dict = field(default_factory=dict, compare=False)


@dataclass
class Charged(Holder):
    fee: Decimal = field(default_factory=Decimal)
    token: object = field(default_factory=partial(os.urandom, 8))

    def __init__(self, value, fee=Decimal(0)):
        self.value, self.fee, self.token = value, fee, os.urandom(8)


@step
def mail(what, subject="Hello"):
    return what if isinstance(what, int) else None


@step
def charge(amount):
    pass


@step
def reserve():
    pass


def job():
    pass


def begin(calls):
    run = deploy(lambda: [calls(), recv()]).enqueue()
    drain()
    return run


def list_mismatches(before, after):
    run = begin(before)
    deploy(lambda: [after(), recv()])
    return re.sub(r" \(\S+:\d+\)", "", control.replay(run).cause).splitlines()


def find_changed(pairs):
    return [
        name for name, values in pairs.items() if list_mismatches(*(partial(mail, each) for each in values))
    ]


def nest(value, depth):
    for _ in range(depth):
        value = [value]
    return value


def test_a_change_anywhere_in_a_value_is_noticed(settings):
    settings.BASE_DIR = Path("/srv/shop")
    pairs = {
        "middle of a text": [f"{'a' * 100_000}{word}{'z' * 100_000}" for word in ("x", "y")],
        "middle of bytes": [bytes(5000) + word + bytes(5000) for word in (b"x", b"y")],
        "middle of a list": [[0] * 5000 + [number] + [0] * 5000 for number in (1, 2)],
        "value in a large dict": [dict.fromkeys(range(1000), 0) | {500: number} for number in (1, 2)],
        "member of a large set": [{*range(1000), number} for number in (-1, -2)],
        "deep": [nest(number, 5000) for number in (1, 2)],
        "huge int": [1 << 200, 1 << 201],
        "float": [1234567890123.4, 1234567890123.5],
        "datetime": [NOON, NOON + timedelta(microseconds=1)],
        "folder": [Path("/exports/a/rows.csv"), Path("/exports/b/rows.csv")],
        "deque": [deque([1]), deque([2])],
        "range": [range(2), range(3)],
        "codec": [Share(1, 2), Share(1, 3)],
        "translation": [gettext_lazy("Yes"), gettext_lazy("No")],
        "field beside a client": [Holder([1, object()]), Holder([2, object()])],
        "new field with a value": [Holder(1), make_dataclass("Holder", ["value", ("fee", int, 0)])(1, 5)],
        "new field with a factory": [Holder(1), Charged(1, Decimal(5))],
        "model": [Customer.objects.create(pk=10**6), Group.objects.create(pk=10**6)],
        "keys and values": [{"a": "b"}, {"b": "a"}],
        "separators": [["a,b"], ["a", "b"]],
    }
    assert find_changed(pairs) == list(pairs)


def test_equal_values_never_differ():
    shared = [1]
    pairs = {
        "numbers": [[1, 0, 0.5, 100], [1.0, -0.0, Decimal("0.50"), Decimal("1E+2")]],
        "zones": [NOON, NOON.astimezone(timezone(timedelta(hours=5)))],
        "mappings": [{"a": 1, "b": 2}, OrderedDict(b=2, a=1)],
        "frozen": [[{"a": 1}, {1}], [frozendict(a=1), frozenset({1})]],
        "safe string": ["<b>" * 100, mark_safe("<b>" * 100)],
        "shared": [[shared, shared], [[1], [1]]],
        "cache": [Holder(1), Holder(1, {"hits": 2})],
        "renamed field": [Holder(1), make_dataclass("Holder", ["content"])(1)],
        "new field in a list": [[Holder(1)], [make_dataclass("Holder", ["value", ("fee", int, 0)])(1)]],
        "new field with a factory": [Holder(1), Charged(1)],
        "renamed field behind a new one": [
            Holder(1),
            make_dataclass("Holder", [("fee", int, 0), ("content", int, 0)])(0, 1),
        ],
        "encrypting codec": [Secret(), Secret()],
    }
    assert find_changed(pairs) == []


def test_a_path_in_the_projects_folder_survives_a_release_in_another_folder(settings):
    def read_template():
        mail(settings.BASE_DIR / "templates" / "mail.txt")

    settings.BASE_DIR = Path("/srv/releases/1")
    run = begin(read_template)
    settings.BASE_DIR = Path("/srv/releases/2")
    assert control.replay(run).fits


@pytest.mark.parametrize("create", [dict, OrderedDict, partial(Holder, 0)])
def test_a_default_that_the_step_changes_is_no_change(create):
    @step
    def look_up(key, cache=create()):  # noqa: B008
        (cache if isinstance(cache, dict) else vars(cache))["value"] = key

    assert control.replay(begin(lambda: [look_up(1), look_up(2)])).fits


def test_the_result_of_a_task_is_compared_by_its_id(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "job", task(job))
    assert control.replay(begin(lambda: mail(job.enqueue()))).fits


def test_a_parameter_that_is_renamed_and_gets_another_default_is_a_change():
    renamed = step(name="mail")(lambda what, title="Hi": None)
    assert list_mismatches(lambda: mail(1), lambda: renamed(1)) == [
        "the code calls 'mail' with other arguments: title"
    ]
    ignored = step(name="mail", ignore_changes=["title"])(lambda what, title="Hi": None)
    assert list_mismatches(lambda: mail(1), lambda: ignored(1)) == []


def test_each_changed_parameter_is_named():
    child = deploy(lambda order, region="eu": None, "child")
    calls = {
        "subject, what": lambda value: mail(value, value),
        "order": lambda value: child.enqueue(value).id,
        "using(id)": lambda value: child.using(id=f"child-{value}").enqueue(1).id,
        "region": lambda value: child.enqueue_many([((1,), {}), ((2, value), {})]) and None,
        "value": lambda value: set_event("state", value),
        "subject": lambda value: in_batches(Group.objects.all(), partial(mail, subject=value)),
        "context": lambda value: step(name="render")(lambda **context: None)(**{f"user{value}": 1}),
    }
    for names, call in calls.items():
        run = begin(partial(call, 1))
        deploy(lambda call=call: [call(2), recv()])
        assert control.replay(run).cause.endswith(f"): {names}")
    assert "user1" not in str(list(run.record.steps.values()))


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        (lambda: [mail(1, "Hi"), reserve(), charge(12), sleep(0)], ["mail: subject", "charge: amount"]),
        (
            lambda: [mail(1, "Hi"), charge(12), sleep(0)],
            ["mail: subject", "reserve→charge", "charge: amount"],
        ),
        (
            lambda: [mail(1), set_event("state", 1), reserve(), charge(12), sleep(0)],
            ["reserve→set_event()", "charge: amount"],
        ),
        (
            lambda: [mail(1), recv("new"), reserve(), charge(12)],
            ["reserve→recv()", "the calls after that could not be compared"],
        ),
        (lambda: [charge(12)], ["mail→charge", "charge: amount", "-reserve", "-durable.sleep"]),
        (
            lambda: [step(name="audit")(lambda: 1)(), mail(1), patch("x"), reserve(), charge(12), sleep(0)],
            ["mail→audit", "charge: amount"],
        ),
        (
            lambda: [step(name="audit")(lambda: 1)() + 1],
            ["mail→audit", "the calls after that could not be compared"],
        ),
    ],
)
def test_the_check_lists_every_mismatch_of_a_run(after, expected):
    def spell_out(short):
        if "→" in short:
            return "the history has '{}', but the code calls '{}'".format(*short.split("→"))
        if ": " in short:
            return "the code calls '{}' with other arguments: {}".format(*short.split(": "))
        return f"the history has '{short[1:]}', but the code doesn't reach it" if short[0] == "-" else short

    before = lambda: [mail(1), reserve(), charge(10), sleep(0)]  # noqa: E731
    assert list_mismatches(before, after) == [*map(spell_out, expected)]


def test_the_check_notices_that_a_waiting_run_would_listen_to_another_topic():
    run = deploy(lambda: recv("approved")).enqueue()
    drain()
    deploy(lambda: recv("decision"))
    assert "'approved', but the code waits for 'decision'" in control.replay(run).divergence


def test_the_check_fails_if_it_cannot_compare_until_the_arguments_are_accepted(settings, capsys):
    run = begin(lambda: mail(1))
    settings.SECRET_KEY = "another key"
    with pytest.raises(CommandError):
        call_command("durable_replay", "--unfinished")
    assert "could not be compared. Use the SECRET_KEY" in capsys.readouterr().out
    command("accept", run.id)
    call_command("durable_replay", "--unfinished")


def test_the_check_cannot_compare_a_forks_own_calls_under_another_key_either(settings):
    fork = begin(lambda: [mail(1), mail(2)]).fork(from_step=2)
    drain()
    assert control.replay(fork).fits
    settings.SECRET_KEY = "another key"
    assert "could not be compared" in control.replay(fork).cause


def test_one_command_accepts_all_that_the_check_lists_and_nothing_else():
    def calls(subject, amount, what=1):
        deploy(lambda: [mail(what, subject), recv(), charge(amount), recv()])

    order = deploy(lambda: [mail(1, "Helo"), recv(), charge(10), recv()])
    early, late, stopped = runs = [order.enqueue() for _ in range(3)]
    send(late.id, None)
    send(stopped.id, None)
    drain()
    calls("Hello", 12)
    send(stopped.id, None)
    drain()
    assert command("accept", "--status", "unfinished", "--dry-run").splitlines() == [
        "3 would be accepted",
        "mail: subject (3 runs)",
        "charge: amount (2 runs)",
    ]
    assert command("accept", "--status", "unfinished") == "3 accepted\n"
    call_command("durable_replay", "--unfinished")

    calls("Helo", 10)  # The old workers can go on too.
    assert all(control.replay(run).fits for run in runs)
    calls("Hello", 12, what=2)
    assert not any(control.replay(run).fits for run in runs)
    calls("Hello", 12)
    for run in (early, early, late):
        send(run.id, None)
    drain()
    assert {run.status for run in runs} == {Status.SUCCEEDED}


def test_a_step_can_accept_a_waiting_run_without_executing_its_steps():
    run = begin(lambda: mail(1))
    executed = []
    deploy(lambda: [mail(2), step(name="later")(lambda: executed.append(True))()])
    accept = step(name="accept")(lambda: control.accept_arguments(run.id))
    accepting = deploy(lambda: accept(), "operator").enqueue()
    drain()
    assert (accepting.result(), executed, control.replay(run).fits) == ([run.id], [], True)


def test_the_option_leaves_out_only_its_parameters_and_survives_a_rollback():
    lenient = step(name="mail", ignore_changes=["subject"])(lambda what, subject="Hello": None)
    assert not list_mismatches(lambda: mail(1, "Helo"), lambda: lenient(1, "Hello"))
    assert not list_mismatches(lambda: lenient(1, "Hello"), lambda: mail(1, "Helo"))
    assert list_mismatches(lambda: lenient(1), lambda: lenient(2, "Hi")) == [
        "the code calls 'mail' with other arguments: what"
    ]


@pytest.mark.parametrize(
    ("given", "message"), [(["subjet"], "did you mean 'subject'"), ("subject", "a list")]
)
def test_a_mistake_in_the_option_is_refused(given, message):
    with pytest.raises(InvalidOption, match=message):
        step(ignore_changes=given)(lambda subject: None)


def count_calls(function):
    calls = count()
    sys.setprofile(lambda frame, event, argument: event == "call" and next(calls))
    try:
        function()
    finally:
        sys.setprofile(None)
    return next(calls)


def test_a_caught_error_does_not_multiply_the_work_for_later_arguments():
    @step
    def quote(prices, customer):
        if customer is None:
            raise ConnectionError

    def measure(first):
        def quote_all():
            prices = [Holder(number) for number in range(300)]
            for customer in (first, *range(10)):
                try:
                    quote(prices, customer)
                except ConnectionError:
                    continue

        run = begin(quote_all)
        send(run.id, None)
        return count_calls(partial(drain, replay=False))

    assert measure(None) < 1.2 * measure(-1)


def test_the_stored_hashes_never_change(settings):
    """Unfinished runs and saved histories have these hashes."""
    settings.SECRET_KEY = "a fixed key"
    values = [
        None,
        1.5,
        "é" * 100,
        b"a",
        NOON,
        NOON.date(),
        Decimal("9.90"),
        Path("a/b"),
        Share(1, 2),
        {2, 1},
    ]
    run = deploy(lambda: mail({"values": values, "holder": Holder(timedelta(1))})).using(id="fixed").enqueue()
    drain()
    assert json.loads(run.record.steps.get().digest) == {
        "by": "08860165165e",
        "passed": {"what": "282d7137"},
        "defaults": {"subject": "e51affc2"},
        "fields": {"Holder": ["value"]},
    }
