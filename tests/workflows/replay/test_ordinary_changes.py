"""Each ordinary change either continues every run, or fails the saved-history test and makes the runs wait.

There is a run at each point of a workflow. None may fail or get a wrong result, whether the change stays or
is rolled back.
"""

import sys
from contextlib import nullcontext
from textwrap import dedent
from typing import NamedTuple

import pytest

from django_durable import Status, control, send
from django_durable.testing import advance, assert_replays, drain
from tests.support.declarations import undeclare
from tests.support.modules import make_module

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

MODULE = "changing_shop"
WAITS = 4
CODE = """
from dataclasses import dataclass
from datetime import UTC, datetime

from django_durable import patch, recv, sleep, step, workflow, workflow_id

SIZE = 2
TERMS = "a" * 5000 + "30 days" + "z" * 5000

@dataclass
class Order:
    total: int
    dry: bool = False
    batch: int = 100

@dataclass
class Page:
    number: int
    size: int = SIZE

class QuotaError(Exception):
    pass

def note(*fact):
    effects.setdefault(workflow_id(), []).append(fact)

@step
def mail(subject, terms=TERMS):
    note("mail")

@step
def charge(amount, host="pay.example.com", *, currency="EUR"):
    note("charge", amount)
    return {"id": 7}

@step
def export(page):
    for row in range(6)[page.number * page.size :][: page.size]:
        note("row", row)

@step
def index(model):
    raise QuotaError

@step
def promote(until):
    note("promote")

@step
def purge(order):
    note("listed" if order.dry else "deleted")

@step
def invoice(amount, outcome):
    note("invoice", amount, outcome)

@workflow
def fulfil(order):
    mail("Please review")
    price = order.total
    charge(price, currency="EUR")
    recv("go", timeout=86400)
    for number in range(3):
        export(Page(number))
        if number == 0:
            recv("go")
    try:
        index("small-model")
    except QuotaError:
        outcome = "upgrade"
    except Exception:
        outcome = "broken"
    if order.total > 3:
        promote(datetime(2030, 1, 1, tzinfo=UTC))
    recv("go")
    purge(order)
    recv("go")
    invoice(price, outcome)
"""
SETTER = """
    dry_run: bool = False
    dry = property(lambda self: self.dry_run, lambda self, value: setattr(self, "dry_run", value))"""
ADDED = {"    price =": "    audit()\n    price =", "@workflow": "@step\ndef audit():\n    pass\n\n@workflow"}
REWORDED = {"Please review": "Your review is needed"}
RENAMED_FIELD = {"order.dry": "order.dry_run"}


class Change(NamedTuple):
    edits: dict[str, str]
    error: str = ""  # what the test has to say, unless the change is harmless
    # What a run does if it meets the new code before the change matters
    price: int = 4
    rows: int = 6
    promotes: bool = True


CHANGES = {
    "a step's code": Change({'note("mail")': 'print(subject)\n    note("mail")'}),
    "a new field with a default": Change(
        {"    batch: int = 100": '    batch: int = 100\n    note: str = ""'}
    ),
    "a new field in a built value": Change({"size: int = SIZE": 'size: int = SIZE\n    kind: str = "csv"'}),
    "the default of a stored field": Change({"= 100": "= 200"}),
    "swapped fields": Change(
        {"dry: bool = False\n    batch: int = 100": "batch: int = 100\n    dry: bool = False"}
    ),
    "a removed field": Change({"    batch: int = 100\n": ""}),
    "a new parameter with a default": Change({"terms=TERMS": 'terms=TERMS, language="en"'}),
    "a renamed parameter": Change({"currency": "unit"}),
    "keywords instead of positions": Change({"charge(price,": "charge(amount=price,"}),
    "a longer timeout": Change({"86400": "172800"}),
    "a step at the end": Change({"invoice(price, outcome)\n": "invoice(price, outcome)\n    sleep(1)\n"}),
    "a reworded mail, ignored": Change(
        REWORDED | {"@step\ndef mail": '@step(ignore_changes=["subject"])\ndef mail'}
    ),
    "an added step, patched": Change(
        ADDED | {"    audit()\n    price": '    if patch("audit"):\n        audit()\n    price'}
    ),
    "a renamed step that keeps its name": Change(
        {"@step\ndef promote": '@step(name="promote")\ndef reward', "promote(datetime": "reward(datetime"}
    ),
    "a renamed class that keeps its name": Change(
        {"Order": "Purchase", "@workflow": "Order = Purchase\n\n@workflow"}
    ),
    "a renamed field with a property": Change(RENAMED_FIELD | {"\n    dry: bool = False": SETTER}),
    "a renamed field beside a new one": Change(
        RENAMED_FIELD | {"\n    dry: bool = False": '\n    note: str = ""' + SETTER}
    ),
    "a renamed workflow with an alias": Change(
        {"@workflow\ndef fulfil": f'@workflow(aliases=["{MODULE}.fulfil"])\ndef process'}
    ),
    "a reworded mail": Change(REWORDED, r"'mail'.*ignore_changes=\['subject'\]"),
    "the middle of a long text": Change({"30 days": "14 days"}, "'mail'.*'terms'"),
    "a model's name": Change({"small-model": "large-model"}, "'index'.*'model'"),
    "a hostname in a default": Change({"pay.example": "api.example"}, "'charge'.*'host'"),
    "a date": Change({"2030": "2031"}, "'promote'.*'until'"),
    "a price": Change({"price = order.total": "price = order.total + 2"}, "'charge'.*'amount'", price=6),
    "the default of a built field": Change({"SIZE = 2": "SIZE = 4"}, "'export'.*'page'"),
    "an added step": Change(ADDED, r"called 'audit'.*has 'charge'.*patch\(\)"),
    "a removed step": Change({'    index("small-model")': "    raise QuotaError"}, r"has 'index'.*patch\(\)"),
    "a renamed step": Change(
        {"def promote": "def reward", "promote(datetime": "reward(datetime"}, "'reward'.*name="
    ),
    "a threshold": Change({"total > 3": "total > 5"}, "has 'promote'", promotes=False),
    "a loop's bound": Change({"range(3)": "range(2)"}, "called 'index'.*has 'export'", rows=4),
    "a renamed exception": Change({"QuotaError": "QuotaExceeded"}, "QuotaError.*import"),
    "a renamed class": Change({"Order": "Purchase"}, "Order.*importable under its old name"),
    "a renamed field": Change(
        RENAMED_FIELD | {"dry: bool": "dry_run: bool"}, "lost the field 'dry'.*property"
    ),
    "a renamed field with a copy under its old name": Change(
        RENAMED_FIELD
        | {
            "dry: bool": "dry_run: bool",
            "= 100": "= 100\n    def __post_init__(self): self.dry = self.dry_run",
        },
        "lost the field 'dry'",
    ),
    "a renamed workflow": Change({"def fulfil": "def process"}, "aliases="),
    "a required parameter of the workflow": Change({"fulfil(order)": "fulfil(order, region)"}, "'region'"),
}


@pytest.fixture
def deploy(monkeypatch):
    """Return a function that deploys the code with some edits. Its attribute `effects` is kept by run."""

    def undeclare_all():
        for name in ("fulfil", "process"):
            undeclare(f"{MODULE}.{name}")

    def deploy(edits):
        code = dedent(CODE)
        for old, new in edits.items():
            assert old in code
            code = code.replace(old, new)
        undeclare_all()
        module = make_module(MODULE)
        module.effects = deploy.effects
        monkeypatch.setitem(sys.modules, MODULE, module)
        exec(compile(code, f"{MODULE}.py", "exec"), vars(module))
        return module

    deploy.effects = {}
    yield deploy
    undeclare_all()


def list_effects(change):
    return [
        ("mail",),
        ("charge", change.price),
        *[("row", row) for row in range(change.rows)],
        *[("promote",)] * change.promotes,
        ("listed",),
        ("invoice", change.price, "upgrade"),
    ]


def answer(run, times):
    for _ in range(times):
        send(run.id, None, "go")


@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_a_change_continues_every_run_or_fails_the_test_and_makes_them_wait(
    change, deploy, tmp_path, monkeypatch
):
    old = deploy({})
    *begun, tested = runs = [old.fulfil.enqueue(old.Order(4, dry=True)) for _ in range(WAITS + 1)]
    for point, run in enumerate(runs):
        answer(run, point)
    drain()
    queued = old.fulfil.enqueue(old.Order(4, dry=True))
    with monkeypatch.context() as saving:
        saving.setenv("DURABLE_SAVE_HISTORIES", "1")
        assert_replays(tested, tmp_path)

    deploy(change.edits)
    with pytest.raises(AssertionError, match=change.error) if change.error else nullcontext():
        assert_replays(tested, tmp_path)
    runs = [queued, *begun]
    for run in runs:
        answer(run, WAITS)
    advance(10)
    waiting = [run for run in runs if run.status != Status.SUCCEEDED]
    assert bool(waiting) == bool(change.error)
    for run in runs:
        if run not in waiting:
            assert deploy.effects[run.id] == list_effects(change)
        else:
            assert any(reason.needs_you for reason in control.why_waiting(run))
            assert run.record.completed_at is None

    deploy({})
    advance(600)
    for run in waiting:
        assert (run.status, deploy.effects[run.id]) == (Status.SUCCEEDED, list_effects(Change({})))
