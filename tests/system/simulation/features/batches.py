"""Going through a table with in_batches().

An atomic step changes each row once, in order, up to the highest key at the start. The history doesn't grow.
"""

import math
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from django.db import connection, models

import django_durable as durable
from django_durable import step
from django_durable.workflows.steps import batches
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.model import Run, State
from tests.system.simulation.programs import LONG, SHORT, Planned, attempting

WANTED, UNWANTED = [2, 3, 7], [1, 5, 9]
LATE = 20  # a row that is inserted at a random moment


class Item(models.Model):
    id = models.IntegerField(primary_key=True)
    is_wanted = models.BooleanField()

    class Meta:
        app_label = "simulation"
        db_table = "item"
        managed = False

    def __str__(self) -> str:
        return str(self.id)


def _change(label: str, items: models.QuerySet[Item], failure: type[Exception] | None = None) -> None:
    """Change a batch. With `failure`, the first batch with a certain row raises it after the change."""
    keys = [item.id for item in items]
    with attempting(f"{label} {WANTED[2] in keys}") as ((_, token), calls), connection.cursor() as cursor:
        row = [durable.workflow_id(), label, token, keys]
        cursor.execute("INSERT INTO visit SELECT %s, %s, %s, unnest(%s::int[])", row)
        if failure and calls == 1 and WANTED[2] in keys:
            raise failure(label)


@step(atomic=True)
def fill(label, items):
    _change(label, items)


@step(atomic=True, max_attempts=2, interval=LONG)
def fill_flaky(label, items):
    _change(label, items, ConnectionError)


@step(atomic=True)
def fill_failing(label, items):
    _change(label, items, Planned)


@step
def mail(label, items):
    """Its effects are outside of the database, so they survive a failover."""
    with attempting(f"{label} batch"):
        programs.outside.get_family(Batches).mailed[label].update(item.id for item in items)


STEPS = {"fill": fill, "fill_flaky": fill_flaky, "fill_failing": fill_failing, "mail": mail}


def _get_options() -> dict[str, Any]:
    family = programs.outside.get_family(Batches)
    return {"size": family.size, "pause": family.pause, "pause_while": family.is_busy}


def _check_count(label: str, count: int) -> object:
    return label if count in (len(WANTED), len(WANTED) + 1) else count


def _perform(kind: str, label: str) -> object:
    items = Item.objects.filter(is_wanted=True).order_by("-id")
    count = durable.in_batches(items, partial(STEPS[kind], label), **_get_options())
    return _check_count(label, count)


async def _aperform(kind: str, label: str) -> object:
    items = Item.objects.filter(is_wanted=True)
    count = await durable.ain_batches(items, partial(STEPS[kind], label), **_get_options())
    return _check_count(label, count)


for _kind in STEPS:
    programs.OPERATIONS[_kind] = partial(_perform, _kind), partial(_aperform, _kind)
programs.FAILING.add("fill_failing")


@dataclass
class Pass:
    """How far one call has got. Only a rewind may begin a second pass."""

    began_at: float
    records: int  # the size of the run's history after the first batch
    rows: list[int] = field(default_factory=list)


class Batches(Family):
    features = ("in_batches",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        rng = self.rng
        self.memory: dict[tuple[str, str], Pass] = {}
        self.mailed: defaultdict[str, set[int]] = defaultdict(set)
        self.kinds.append(rng.choice(["fill", *STEPS]))
        self.size, self.pause = rng.choice([1, 2, 2]), rng.choice([0, 0, 0, SHORT, LONG])
        self._answers = rng.choice([[], [], [False, True]])
        self._grown_at = math.inf
        batches.MAX_TIME_IN_SLOT, batches.BREAK, batches.RECHECK_AFTER = (
            rng.choice([0.0, 30, 30, 30]),
            LONG,
            LONG,
        )
        if "fill_failing" in self.kinds:
            self.world.events.append("retry")
        if rng.random() < 0.3:
            self.commands.append(self.grow)

    def set_up(self) -> None:
        Item.objects.bulk_create(Item(key, key in WANTED) for key in WANTED + UNWANTED)

    def is_busy(self) -> bool:
        return bool(self._answers) and self._answers.pop(0)

    def grow(self) -> None:
        self.scheduler.log("COMMAND: insert a row")
        self._grown_at = self.scheduler.now
        Item.objects.create(id=LATE, is_wanted=True)

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        changed = defaultdict(list)
        for run, label, token, row in sorted((after.visits - before.visits).elements()):
            changed[run, label].append(row)
            if run not in before.runs or before.runs[run].token != token:
                yield f"{label} of {run} changed row {row} without holding the claim"
        for (run, label), rows in changed.items():
            yield from self._wrong_batch(after.runs[run], label, rows, after)
        for run in after.runs.values():
            if run.status == "SUCCESS" != before.get_status(run.id) and run.program:
                yield from self._missed_rows(run, after)

    def _wrong_batch(self, run: Run, label: str, rows: list[int], state: State) -> Iterator[str]:
        records = sum(owner == run.id for owner, _ in state.steps)
        current = self.memory.get((run.id, label))
        if current is None or (rows[0] == WANTED[0] and "rewind" in self.model.commanded[run.id]):
            # A fork may continue from the cursor of its original.
            skipped = [row for row in WANTED if row < rows[0] and run.forked_from]
            current = self.memory[run.id, label] = Pass(self.scheduler.now, records, skipped)
        current.rows += rows
        expected = WANTED + [LATE] * (self._grown_at <= current.began_at)
        if current.rows != expected[: len(current.rows)] or len(rows) > self.size:
            yield f"{label} of {run.id} has changed the rows {current.rows}, the last {len(rows)} at once"
        has_branches = any(kind == "branches" for kind, *_ in run.program)
        if records > current.records and not has_branches:
            yield f"the history of {run.id} grows with the batches of {label}"

    def _missed_rows(self, run: Run, state: State) -> Iterator[str]:
        for kind, label, *_ in programs.operations(run.program):
            if kind == "mail":
                rows = self.mailed[label]
            elif kind in STEPS and run.forked_from:
                rows = {row for _, each, _, row in state.visits if each == label}
            elif kind in STEPS:
                rows = getattr(self.memory.get((run.id, label)), "rows", [])
            else:
                continue
            if set(rows) - {LATE} != set(WANTED):
                yield f"{run.id} succeeded, but {label} has changed the rows {sorted(rows)}"
