"""Each attempt of a step gets the original containers, and has to return those that it changes."""

import asyncio
import threading
from collections import defaultdict, namedtuple
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cached_property
from runpy import run_path
from textwrap import dedent
from types import SimpleNamespace

import pydantic
import pytest

from django_durable import Snooze, Status, control, sleep, step, step_context, workflow
from django_durable.exceptions import UnsavedChanges
from django_durable.testing import advance, drain
from tests.support.lenient_runs import begin_in_0_12
from tests.support.waiting import LONGEST

pytestmark = pytest.mark.django_db

Pair = namedtuple("Pair", ["name", "lines"])


@dataclass(slots=True)
class Invoice:
    lines: list = field(default_factory=list)
    total: int = field(default=20, init=False)


@dataclass(frozen=True)
class Order:
    lines: list

    @cached_property
    def size(self):
        return len(self.lines)


class Cart(pydantic.BaseModel):
    total: int = 20


# How to build an argument, and how a step changes it
CHANGES = {
    "list": (lambda: ["book"], lambda value: value.append("shipping")),
    "dict": (lambda: {"amount": 20}, lambda value: value.update(amount=value["amount"] * 100)),
    "set": (lambda: {1}, lambda value: value.pop()),
    "nested": (lambda: {"orders": [Pair("a", [])]}, lambda value: value["orders"][0].lines.append(1)),
    "dataclass": (Invoice, lambda value: setattr(value, "total", value.total * 100)),
    "frozen": (lambda: Order([]), lambda value: value.lines.append(1)),
    "pydantic": (Cart, lambda value: setattr(value, "total", value.total * 100)),
}


@pytest.fixture(params=["sync", "atomic", "sync step of async", "async"])
def execute(request):
    """Return a function that calls a step with a value, and returns the run and the value afterwards."""

    def execute(function, build, **options):
        async def coroutine(value):
            return function(value)

        declare = step(name="change", atomic=request.param == "atomic", **options)
        change = declare(coroutine if request.param == "async" else function)

        def body():
            return change(value := build()), value

        async def async_body():
            return await change.acall(value := build()), value

        run = workflow(name="arguments.body")(async_body if "async" in request.param else body).enqueue()
        advance(600)
        return run

    return execute


@pytest.mark.parametrize("kind", CHANGES)
def test_a_change_that_is_not_returned_is_refused_once_the_result_is_recorded(execute, kind):
    build, change = CHANGES[kind]
    run = execute(lambda value: [change(value), "receipt"][1], build)
    with pytest.raises(UnsavedChanges, match=r"step 'change' .* changed its argument 'value'"):
        run.result(timeout=0)
    assert [each.value() for each in run.steps()] == ["receipt"]


@pytest.mark.slow
@pytest.mark.parametrize("error", [ConnectionError(), Snooze(0)])
@pytest.mark.parametrize("kind", ["dict", "nested", "dataclass"])
def test_each_attempt_gets_the_original_and_only_the_result_has_the_change(execute, kind, error):
    build, change = CHANGES[kind]
    errors = [error]

    def change_and_fail_once(value):
        change(value)
        if errors:
            raise errors.pop()
        return value

    change(changed := build())
    assert execute(change_and_fail_once, build, max_attempts=2, interval=0).result() == (changed, build())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("build", "use"),
    [
        (lambda: ["a"], lambda value: [value.append("b"), {"lines": value}][1]),
        (lambda: ["a"], lambda value: [value.append("b"), list(value)][1]),
        (lambda: ["a"], lambda value: [value.append("b"), value.pop()]),
        (lambda: {"name": "ada"}, lambda value: value.update(name=" ada ".strip())),
        (lambda: {"tags": ["a"]}, lambda value: value.update(tags=list(value["tags"]))),
        (lambda: Order([1]), lambda value: value.size),
    ],
)
def test_a_returned_or_harmless_change_is_accepted(execute, build, use):
    assert execute(use, build).result()[1] == build()


def test_a_namespace_is_treated_like_a_dict(execute):
    seen = []

    def add_shipping(value):
        seen.append(dict(vars(value)))
        value.total += 5
        value.carrier = "dhl"
        if len(seen) == 1:
            raise ConnectionError

    run = execute(add_shipping, lambda: SimpleNamespace(total=20), max_attempts=2, interval=0)
    with pytest.raises(UnsavedChanges, match="changed its argument 'value'"):
        run.result(timeout=0)
    assert seen == [{"total": 20}] * 2


def test_a_retry_knows_which_fields_of_a_pydantic_model_were_given(execute):
    def update(cart):
        given = cart.model_dump(exclude_unset=True)
        if step_context().attempt == 1:
            cart.total = 0
            raise ConnectionError
        return given

    assert execute(update, Cart, max_attempts=2, interval=0).result()[0] == {}


def test_an_async_workflow_does_not_copy_an_object_with_an_identity():
    @dataclass(eq=False)
    class Client:
        token: str = ""

    client = Client()
    is_same = step(name="is_same")(lambda given: given is client)

    async def body():
        return await is_same.acall(client)

    run = workflow(body).enqueue()
    drain()
    assert run.result() is True


def test_reading_a_missing_key_of_a_defaultdict_is_no_change():
    read = step(name="read")(lambda counts: counts["missing"])
    run = workflow(name="arguments.body")(lambda: read(defaultdict(int))).enqueue()
    drain()
    assert run.result() == 0


def test_the_function_sees_no_change_of_a_step_that_has_failed():
    @step
    def take(lines):
        lines.pop()
        raise ConnectionError

    @workflow
    def body():
        try:
            take(lines := ["book"])
        except ConnectionError:
            return lines

    run = body.enqueue()
    drain()
    assert run.result() == ["book"]


def test_an_async_function_may_change_a_list_while_a_step_has_it():
    @step
    async def count(lines):
        await asyncio.sleep(0.01)
        return len(lines)

    @workflow
    async def body():
        lines = ["book"]
        counting = asyncio.create_task(count(lines))
        await asyncio.sleep(0)
        lines.append("shipping")
        return await counting, lines

    run = body.enqueue()
    drain()
    assert run.result() == (1, ["book", "shipping"])


def test_a_run_of_0_12_still_sees_the_change():
    add = step(name="add")(lambda lines: lines.append("shipping"))
    run = begin_in_0_12(workflow(name="arguments.body")(lambda: [add(lines := []), lines][1]).enqueue())
    drain()
    assert run.result() == ["shipping"]


class TestUnrecordedCalls:
    def test_a_retry_gets_the_original(self):
        @step(max_attempts=2, interval=0)
        def charge(payload):
            payload["amount"] *= 100
            if step_context().attempt == 1:
                raise ConnectionError
            return payload["amount"]

        assert charge({"amount": 20}) == 2000

    def test_a_failure_does_not_undo_what_a_concurrent_call_has_added(self):
        have_begun, has_added = threading.Barrier(2, timeout=LONGEST), threading.Event()

        @step(max_attempts=2, interval=0)
        def fetch(name, results):
            if step_context().attempt == 1:
                have_begun.wait()
                if name == "slow":
                    has_added.wait(LONGEST)
                    raise ConnectionError
            results.append(name)
            has_added.set()

        results = []
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(fetch, ["quick", "slow"], [results] * 2))
        assert results == ["quick", "slow"]


class TestRepairs:
    SOURCE = """
        @step(undo={undo})
        def add_shipping(lines):
            effects.append("booked")
            {change}

        @workflow(name="arguments.order")
        def order():
            lines = ["book"]
            {call}
            sleep(60)
            return lines
    """
    BROKEN = {"change": "lines.append('shipping')", "call": "add_shipping(lines)"}

    @pytest.fixture(params=[None, "release"], ids=["plain", "with an undo"])
    def deploy(self, request, tmp_path):
        self.effects = []
        release = step(name="release")(lambda lines: self.effects.append("released"))

        def deploy(**lines):
            path = tmp_path / f"release_{len(list(tmp_path.iterdir()))}.py"
            path.write_text(dedent(self.SOURCE.format(undo=request.param, **lines)))
            names = {"step": step, "workflow": workflow, "sleep": sleep, "release": release}
            return run_path(str(path), names | {"effects": self.effects}, "shop")["order"]

        return deploy

    def restart(self, run):
        run.retry() if run.status == Status.FAILED else control.set_delay(run.id, delay=0)
        advance(120)

    @pytest.mark.parametrize(
        "repair",
        [
            {"change": "pass", "call": "add_shipping(lines); lines = step(lambda: [*lines, 'shipping'])()"},
            {
                "change": "list(lines).append('shipping')",
                "call": "add_shipping(lines); lines += ['shipping']",
            },
        ],
    )
    def test_either_repair_finishes_the_run_without_repeating_the_effect(self, deploy, repair):
        run = deploy(**self.BROKEN).enqueue()
        drain()
        assert "Change a copy" in run.record.error
        deploy(**repair)
        self.restart(run)
        assert (run.result(timeout=0), self.effects) == (["book", "shipping"], ["booked"])

    def test_without_a_repair_the_run_stops_again(self, deploy):
        run = deploy(**self.BROKEN).enqueue()
        drain()
        status = run.status
        deploy(**self.BROKEN)
        self.restart(run)
        assert (run.status, self.effects) == (status, ["booked"])
        assert "changed its argument 'lines'" in run.record.error
