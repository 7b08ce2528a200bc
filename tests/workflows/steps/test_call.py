"""A recorded step isn't executed again. Its result or error is replayed."""

import asyncio
from datetime import UTC, datetime
from decimal import Decimal

import pytest

from django_durable import control, step, step_context, workflow, workflow_id
from django_durable.exceptions import NotSerializable, OutsideWorkflow, StepRetriesExhausted
from django_durable.models import StepOutput
from django_durable.workflows.replay.history import read_history
from tests.support.samples import DeclaredFault

RESULTS: list[object] = [
    None,
    False,
    0,
    0.0,
    "",
    b"",
    (),
    [],
    {},
    set(),
    Decimal("0"),
    datetime(2026, 1, 1, 12, tzinfo=UTC),
]


@pytest.mark.parametrize("result", RESULTS, ids=repr)
def test_a_recorded_result_is_restored_with_its_type_and_the_step_does_not_run_again(die_once, result):
    hits = []

    @step
    def give():
        hits.append(1)
        return result

    @workflow
    def body():
        given = give()
        die_once()
        return given

    run = die_once.then_run(body.enqueue())
    assert hits == [1]
    assert run.result() == result
    assert type(run.result()) is type(result)


def test_a_replay_executes_only_unrecorded_steps(die_once):
    hits = []

    @step
    def mark(place):
        hits.append(place)
        return place

    @workflow
    def body():
        first = [mark("a"), mark("b")]
        die_once()
        return [*first, mark("c")]

    assert die_once.then_run(body.enqueue()).result() == ["a", "b", "c"]
    assert hits == ["a", "b", "c"]


def test_a_recorded_error_is_raised_on_replay_with_its_type_and_attributes(die_once):
    hits = []
    caught = []

    @step
    def refuse():
        hits.append(1)
        raise DeclaredFault(7, "no")

    @workflow
    def body():
        try:
            refuse()
        except DeclaredFault as error:
            caught.append((type(error), error.code, error.detail, str(error)))
        die_once()

    die_once.then_run(body.enqueue())
    assert hits == [1]
    assert caught == [(DeclaredFault, 7, "no", "7: no")] * 2


def test_an_unstorable_result_fails_the_step_without_running_it_again(die_once):
    hits = []
    caught = []

    @step
    def give():
        hits.append(1)
        return {"k": [object()]}

    @workflow
    def body():
        try:
            give()
        except NotSerializable as error:
            caught.append(str(error))
        die_once()
        return "went on"

    assert die_once.then_run(body.enqueue()).result() == "went on"
    assert hits == [1]
    assert len(caught) == 2
    assert caught[0] == caught[1]
    assert "the result of step" in caught[0]
    assert "['k'][0]" in caught[0]


def test_a_step_called_inside_another_step_is_not_recorded_separately(drain):
    @step
    def inner():
        return step_context().name

    @step
    def outer():
        return inner()

    @workflow
    def body():
        return outer()

    run = body.enqueue()
    drain()
    assert run.result().endswith("inner")
    assert list(StepOutput.objects.values_list("step", "name")) == [(1, outer.name)]


def test_a_step_outside_a_workflow_is_a_plain_call_and_its_retries_are_honoured(db):
    tries = []

    @step(max_attempts=3, interval=0)
    def third_time():
        tries.append(step_context().attempt)
        if len(tries) < 3:
            raise ValueError("not yet")
        return "done"

    assert third_time() == "done"
    assert tries == [1, 2, 3]
    assert not StepOutput.objects.exists()
    with pytest.raises(OutsideWorkflow):
        step_context()


def test_a_step_that_fails_is_retried_until_it_succeeds_and_recorded_once(drain):
    tries = []

    @step(max_attempts=4, interval=0)
    def third_time():
        tries.append(1)
        if len(tries) < 3:
            raise ValueError("not yet")
        return "done"

    @workflow
    def body():
        return third_time()

    run = body.enqueue()
    drain()
    assert run.result() == "done"
    checkpoint = StepOutput.objects.get(step=1)
    assert (checkpoint.attempts, checkpoint.error) == (3, None)


def test_a_step_that_exhausts_its_attempts_raises_with_all_its_errors(drain):
    tries = []
    caught = []

    @step(max_attempts=3, interval=0)
    def never():
        tries.append(1)
        raise ValueError(f"try {len(tries)}")

    @workflow
    def body():
        try:
            never()
        except StepRetriesExhausted as error:
            caught.append([str(each) for each in error.errors])
            raise

    run = body.enqueue()
    drain(replay=False)
    assert caught == [["try 1", "try 2", "try 3"]]
    with pytest.raises(StepRetriesExhausted) as raised:
        run.result()
    assert [str(error) for error in raised.value.errors] == ["try 1", "try 2", "try 3"]


@pytest.mark.parametrize("retry_on", [KeyError, (KeyError, IndexError), lambda error: "again" in str(error)])
def test_a_step_error_that_does_not_match_retry_on_is_raised_without_a_retry(drain, retry_on):
    tries = []

    @step(max_attempts=5, interval=0, retry_on=retry_on)
    def refuse():
        tries.append(1)
        raise ValueError("never")

    @workflow
    def body():
        refuse()

    run = body.enqueue()
    drain()
    assert tries == [1]
    with pytest.raises(ValueError, match="never"):
        run.result()


def test_the_idempotency_key_is_the_same_at_every_attempt_and_replay_and_differs_between_steps(die_once):
    keys = []

    @step(max_attempts=2, interval=0)
    def charge(amount, *, idempotency_key=""):
        keys.append((amount, idempotency_key))
        if len(keys) == 1:
            raise ValueError("not yet")
        die_once()

    @workflow
    def body():
        charge(1)
        charge(2)

    run = body.using(id="order-7").enqueue()
    die_once.then_run(run)
    assert [amount for amount, _ in keys] == [1, 1, 1, 2]  # failed, died, done
    first, second = {key for amount, key in keys if amount == 1}, keys[-1][1]
    assert len(first) == 1
    assert second not in first
    assert second.startswith("order-7")


@pytest.mark.parametrize("way", ["retry", "rewind"])
def test_a_repeated_step_keeps_its_idempotency_key_but_another_step_in_its_place_gets_a_new_one(drain, way):
    keys: dict[str, list[str]] = {"charge": [], "refund": []}
    calls_off, fails = False, way == "retry"

    @step
    def charge(*, idempotency_key=""):
        keys["charge"].append(idempotency_key)
        if fails:
            raise ValueError("declined")

    @step
    def refund(*, idempotency_key=""):
        keys["refund"].append(idempotency_key)

    @workflow
    def body():
        return refund() if calls_off else charge()

    run = body.enqueue()
    drain()
    fails = False
    control.retry(run) if way == "retry" else control.rewind(run, to_step=1)
    drain()
    calls_off = True
    control.rewind(run, to_step=1)
    drain()
    assert len(keys["charge"]) == 2
    assert len(set(keys["charge"])) == 1  # the same step, done again, is the same one
    assert not set(keys["refund"]) & set(keys["charge"])


def test_a_step_gets_an_idempotency_key_outside_a_workflow():
    keys = []

    @step(max_attempts=2, interval=0)
    def charge(amount, *, idempotency_key):
        keys.append(idempotency_key)
        if len(keys) % 2:
            raise ValueError("not yet")
        return amount

    assert [charge(1), charge(2), charge(3)] == [1, 2, 3]  # type: ignore[call-arg]
    assert keys[::2] == keys[1::2]  # the same at every attempt
    assert len(set(keys)) == 3
    assert all(keys)


def test_an_async_step_gets_an_idempotency_key_outside_a_workflow():
    @step
    async def charge(*, idempotency_key):
        return idempotency_key

    first, second = (asyncio.run(charge()) for _ in range(2))  # type: ignore[call-arg]
    assert first != second
    assert first
    assert second


def test_a_step_gets_a_generated_idempotency_key_in_a_workflow_unless_the_caller_passes_one(drain):
    @step
    def charge(amount, idempotency_key="plain"):
        return idempotency_key

    @workflow
    def body():
        return charge(1, "by position"), charge(1, idempotency_key="by name"), charge(1)

    run = body.using(id="order-7").enqueue()
    drain()
    assert run.result()[:2] == ("by position", "by name")
    assert run.result()[2].startswith("order-7-3-")
    assert charge(1) == "plain"


def test_a_method_can_be_a_step_and_a_step_can_read_its_run_id_and_number(drain):
    class Shop:
        @step
        def ship(self, parcel):
            return [parcel, workflow_id(), step_context().number]

    @workflow
    def body():
        return Shop().ship("p")

    run = body.using(id="w").enqueue()
    drain()
    assert run.result() == ["p", "w", 1]


@pytest.mark.parametrize("is_async", [False, True])
def test_large_step_results_are_loaded_on_demand_instead_of_with_the_history(die_once, is_async):
    lengths = []

    @step
    def read(letter):
        return letter * 200_000

    @workflow(name="steps.large")
    def body():
        lengths.append([len(read(letter)) for letter in "abc"])
        die_once()

    @workflow(name="steps.large_async")
    async def async_body():
        lengths.append([len(await read.acall(letter)) for letter in "abc"])
        die_once()

    run = die_once.then_run((async_body if is_async else body).enqueue())
    assert run.status == "SUCCESS"
    assert lengths == [[200_000] * 3] * 2
    history = read_history(run.id, "default")
    assert [row.output for row in history.values()] == [None] * 3
