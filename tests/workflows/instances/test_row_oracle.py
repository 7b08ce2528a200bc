"""A step that is passed an instance does the same as one that is passed its id, with or without replays.

Each random program of `row_programs.py` is executed in several versions, each with rows of its own. The
oracle is the version that passes ids, and loads the rows at the start of each attempt.
"""

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, NamedTuple

import pytest
from asgiref.sync import sync_to_async
from django.core.management import call_command
from django.db import connections
from django.db.models import F

from django_durable import Status, arecv, recv, send, step, step_context, workflow, workflow_id
from django_durable.exceptions import StepRetriesExhausted
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.support.sizes import size
from tests.testapp.models import Account, Owner
from tests.workflows.instances.row_programs import ARGUMENTS, MAX_ATTEMPTS, Call, Program, Script, generate

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


class Version(NamedTuple):
    name: str
    passes_ids: bool
    is_replayed: bool  # before every step


ORACLE = Version("ids", passes_ids=True, is_replayed=False)
REPLAYED_ORACLE = Version("replayed ids", passes_ids=True, is_replayed=True)
STRAIGHT = Version("instances", passes_ids=False, is_replayed=False)
REPLAYED = Version("replayed instances", passes_ids=False, is_replayed=True)


@dataclass(frozen=True)
class Id:
    """What the oracle passes in place of an instance."""

    is_account: bool
    pk: int

    @classmethod
    def of(cls, row: Account | Owner) -> Id:
        return cls(isinstance(row, Account), row.pk)

    def load(self) -> Account | Owner:
        return (Account if self.is_account else Owner).objects.get(pk=self.pk)


@dataclass
class Pair:
    x: Any
    y: Any


def get_names(run_id: str) -> dict[str, Any]:
    """Return the names with which a program queries its rows."""
    accounts, owners = Account.objects.filter(run_id=run_id), Owner.objects.filter(run_id=run_id)
    return {"accounts": accounts, "owners": owners, "F": F}


# The other connection

other_thread = ThreadPoolExecutor(1)
changes: Counter[str] = Counter()  # by run id


def change_rows(run_id: str, change: str) -> None:
    if change:
        other_thread.submit(exec, change, get_names(run_id)).result()
        changes[run_id] += 1


@step
def change_rows_between_steps(change: str) -> None:
    change_rows(workflow_id(), change)


class PlannedFailure(Exception):
    """Its arguments are the run's id, the other connection's next change, and what the attempt has read."""


def change_rows_between_attempts(attempt: int, error: PlannedFailure) -> float:
    """A backoff function is called once the attempt has ended and has released its locks."""
    run_id, change, _ = error.args
    change_rows(run_id, change)
    return 0


# The steps

RETRIES = {"max_attempts": MAX_ATTEMPTS, "retry_on": PlannedFailure, "backoff": change_rows_between_attempts}


def unpack(value: Any) -> list[Any]:
    """Return the instances or ids in a step's arguments, however they were passed."""
    if type(value) is Pair:
        return [value.x, value.y]
    if type(value) is dict:
        return unpack(list(value.values()))
    if type(value) in (list, tuple):
        return [each for item in value for each in unpack(item)]
    return [value]


def attempt(script: Script, arguments: Any) -> tuple[list[str], Any]:
    """Execute a step's script. Return what it has read, and the instance or id that it returns."""
    x, y = unpack(arguments)
    passes_ids = type(x) is Id
    if passes_ids:
        x, y = x.load(), y.load()
    seen: list[str] = []
    names = {**get_names(workflow_id()), "x": x, "y": y, "read": lambda row: seen.append(str(row))}
    failure = dict(enumerate(script.failures, 1)).get(step_context().attempt)
    for line in script.lines[: failure.lines] if failure else script.lines:
        exec(line, names)
    if failure:
        raise PlannedFailure(workflow_id(), failure.change, seen)
    returned = eval(script.returns, names)
    return seen, Id.of(returned) if passes_ids else returned


@step(**RETRIES)
def plain_step(*args, script, **kwargs):
    return attempt(script, [args, kwargs])


@step(atomic=True, **RETRIES)
def atomic_step(*args, script, **kwargs):
    return attempt(script, [args, kwargs])


@step(isolated=True, **RETRIES)
def isolated_step(*args, script, **kwargs):
    return attempt(script, [args, kwargs])


@step(**RETRIES)
async def async_step(*args, script, **kwargs):
    for each in unpack([args, kwargs]):
        str(each)  # The fields must be readable on the event loop, where no query is allowed.
    return await sync_to_async(attempt)(script, [args, kwargs])


STEPS = {each.name: each for each in (plain_step, atomic_step, async_step, isolated_step)}
UNISOLATED_STEPS = ["plain_step", "atomic_step", "async_step"]


# The workflows


def get_reads_of_failed_step(call: Call, error: StepRetriesExhausted) -> list[list[str]]:
    if call.script.succeeds:
        raise error
    return [each.args[-1] for each in error.errors]


@workflow(name="row_oracle.sync")
def execute(program: Program, is_replayed: bool, **variables: Any) -> list[Any]:
    names = {**STEPS, "Pair": Pair, **variables}
    results = []
    for call in program.calls:
        if call.change:
            change_rows_between_steps(call.change)
        if is_replayed:
            recv("continue")
        try:
            seen, names[call.variable] = eval(call.expression, names, {"script": call.script})
        except StepRetriesExhausted as error:
            seen = get_reads_of_failed_step(call, error)
        results.append(seen)
    return results


@workflow(name="row_oracle.async")
async def aexecute(program: Program, is_replayed: bool, **variables: Any) -> list[Any]:
    names = {**STEPS, "Pair": Pair, **variables}
    results = []
    for call in program.calls:
        if call.change:
            await change_rows_between_steps.acall(call.change)
        if is_replayed:
            await arecv("continue")
        try:
            seen, names[call.variable] = await eval(call.expression, names, {"script": call.script})
        except StepRetriesExhausted as error:
            seen = get_reads_of_failed_step(call, error)
        results.append(seen)
    return results


# The comparison


@pytest.fixture(autouse=True)
def _steps_are_also_methods(monkeypatch):
    for cls in (Account, Owner, Id, Pair):
        for name, each in STEPS.items():
            monkeypatch.setattr(cls, name, each, raising=False)


@pytest.fixture(autouse=True)
def _close_the_other_connection() -> Iterator[None]:
    yield
    other_thread.submit(connections.close_all).result()
    changes.clear()


@pytest.fixture(autouse=True)
def _no_warnings_about_planned_failures(caplog):
    caplog.set_level(logging.ERROR, "django_durable")


def enqueue(program: Program, version: Version) -> Any:
    run_id = f"seed {program.seed} with {version.name}"
    p, q = Owner.objects.bulk_create(Owner(run_id=run_id, name=name) for name in "pq")
    a, b = Account.objects.bulk_create(Account(run_id=run_id, name=name, owner=p) for name in "ab")
    rows = {row.name: Id.of(row) if version.passes_ids else row for row in (a, b, p, q)}
    arguments = {variable: rows[name] for variable, name in ARGUMENTS.items()}
    function = aexecute if program.is_async else execute
    return function.using(id=run_id).enqueue(program, version.is_replayed, **arguments)


def run_worker() -> None:
    call_command("run_queues", "--burst", "--no-maintenance", "--no-scheduler", verbosity=0)


def finish_runs(execute_ready: Callable[[], object]) -> Counter[str]:
    """Execute all runs, and wake those that are suspended. Return how often each run was replayed."""
    replays: Counter[str] = Counter()
    while True:
        execute_ready()
        waiting = list(WorkflowStatus.objects.filter(status=Status.WAITING).values_list("id", flat=True))
        if not waiting:
            return replays
        replays.update(waiting)
        for run_id in waiting:
            send(run_id, None, topic="continue")


def describe_outcome(run: Any) -> list[str]:
    """Return what the run's steps have read, and the rows that it has left."""
    if run.status != Status.SUCCESS:
        return [f"the run is {run.status}: {run.record.error}"]
    accounts = Account.objects.filter(run_id=run.id).select_related("owner").order_by("name")
    return [
        *(f"result{number} read {seen}" for number, seen in enumerate(run.result())),
        *(f"account {account} owner={account.owner.name}" for account in accounts),
        *(f"owner {owner}" for owner in Owner.objects.filter(run_id=run.id).order_by("name")),
    ]


def compare_with_oracle(
    seeds: range,
    steps: Sequence[str] = UNISOLATED_STEPS,
    versions: Sequence[Version] = (STRAIGHT, REPLAYED),
    execute_ready: Callable[[], object] = run_worker,
) -> None:
    """Fail with the seeds whose versions differ from the oracle, and with the shortest of their programs."""
    programs = [generate(seed, steps) for seed in seeds]
    runs = {
        (each.seed, version): enqueue(each, version) for each in programs for version in (ORACLE, *versions)
    }
    replays = finish_runs(execute_ready)
    reports = {}
    for program in programs:
        oracle = runs[program.seed, ORACLE]
        expected = describe_outcome(oracle)
        assert oracle.status == Status.SUCCESS, f"{program}\n{expected}"
        for version in versions:
            run = runs[program.seed, version]
            found = describe_outcome(run)
            if found != expected:
                wanted, actual = next(
                    pair for pair in zip(expected, found, strict=False) if pair[0] != pair[1]
                )
                reports[program.seed] = f"{program}\n{oracle.id}: {wanted}\n{run.id}: {actual}"
                break
            # The versions would also agree if the changes or the replays had not happened.
            assert changes[run.id] == program.count_changes(), str(program)
            assert replays[run.id] == (len(program.calls) if version.is_replayed else 0), str(program)
    if reports:
        shortest = min(reports.values(), key=len)
        pytest.fail(
            f"{len(reports)} of {len(seeds)} seeds differ: {list(reports)}\n{shortest}", pytrace=False
        )


def test_steps_do_the_same_with_instances_as_with_ids():
    compare_with_oracle(range(size(8, thorough=24)), execute_ready=drain)


@pytest.mark.rotating
@pytest.mark.parametrize("first", range(100, size(200, thorough=300, nightly=3100), 100))
def test_steps_in_a_worker_do_the_same_with_instances_as_with_ids(first):
    compare_with_oracle(range(first, first + size(10, thorough=100)))


@pytest.mark.rotating
@pytest.mark.parametrize("first", range(0, size(20, thorough=40, nightly=200), 20))
def test_isolated_steps_do_the_same_with_instances_as_with_ids(first):
    compare_with_oracle(range(first, first + size(4, thorough=20)), steps=list(STEPS))


@pytest.mark.rotating
def test_the_oracle_does_the_same_when_it_is_replayed():
    compare_with_oracle(
        range(size(4, thorough=20, nightly=100)), steps=list(STEPS), versions=[REPLAYED_ORACLE]
    )


@pytest.mark.rotating
@pytest.mark.parametrize("seed", [884, 1573, 2305])
def test_a_refreshed_value_may_be_overwritten_by_saving_another_instance_of_the_row(seed):
    compare_with_oracle(range(seed, seed + 1))
