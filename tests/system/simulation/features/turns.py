"""Runs that take turns: on_duplicate="follow" and "replace", and ordered workflows.

`follow`: One run executes, at most one waits, and every call's arguments reach a run that has not started.

`replace`, `ordered`: The runs of a key never overlap. Only the newest is left, or they start in order. A
blocked key doesn't hold up others.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import nullcontext
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from django.db import transaction

import django_durable as durable
from django_durable.core.states import ACTIVE
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.model import Run, State
from tests.system.simulation.programs import CUSTOMERS, LONG, SHORT, Program
from tests.system.simulation.scheduler import Failure

SIBLINGS = "siblings"  # the limit key of ordered children


def _using(mode: str, *, is_async: bool = False, **options: Any) -> Any:
    """Return what enqueues a run of this mode. The attribute tells the model which runs belong together."""
    has_handler = programs.outside.has_handlers
    function = programs.workflow_for(
        [], is_async=is_async, is_ordered=mode == "ordered", has_handler=has_handler
    )
    if mode == "ordered":
        return function.using(**options)
    return function.using(
        queue="default", deduplication_id=mode, on_duplicate=mode, attributes={"group": mode}, **options
    )


def _hand_off(mode: str, label: str, program: Program) -> str:
    _using(mode).enqueue(program)
    return label


async def _ahand_off(mode: str, label: str, program: Program) -> str:
    await _using(mode).aenqueue(program)
    return label


def _get_ordered_child() -> Any:
    return _using("ordered", queue=programs.CHILD_QUEUE, limit_key=SIBLINGS)


def _gather_in_order(label: str, *children: Program) -> Any:
    return durable.gather(*map(_get_ordered_child().enqueue, children))


async def _agather_in_order(label: str, *children: Program) -> Any:
    return await durable.agather(*[await _get_ordered_child().aenqueue(each) for each in children])


for _mode in ("follow", "replace"):
    programs.OPERATIONS[_mode] = partial(_hand_off, _mode), partial(_ahand_off, _mode)
programs.OPERATIONS["in_order"] = _gather_in_order, _agather_in_order


@dataclass
class Stay:
    """The time from the enqueue or restart of a run until it has stopped."""

    since: int  # the number of the commit
    is_first: bool  # whether an enqueue began it, instead of a command
    has_begun: bool = False


@dataclass
class Memory:
    stays: dict[str, Stay] = field(default_factory=dict)
    offered: set[str] = field(default_factory=set)  # the programs that a run has had before it began


class Turns(Family):
    features = ("follow", "replace", "ordered")

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.memory = Memory()
        self._asked: dict[str, int] = {}  # by program: the number of the last commit before its enqueue
        rng = self.rng
        for mode in sorted(self.drawn):
            self.commands += [partial(self.enqueue, mode)] * rng.choice([1, 2])
            if rng.random() < 0.25:
                self.kinds.append("in_order" if mode == "ordered" else mode)
        if "ordered" in self.drawn:
            self.world.has_customers = True

    def choose_options(self) -> dict[str, Any]:
        if "ordered" not in self.drawn:
            return {}
        return {"is_ordered": True, "limit_key": CUSTOMERS[0]}

    def set_up(self) -> None:
        for mode in sorted(self.drawn - {"ordered"}):
            self.enqueue(mode)
            self.world.span += 6

    def enqueue(self, mode: str) -> None:
        """Enqueue as a view would, often in a transaction that stays open for a while."""
        rng, world = self.rng, self.world
        program = world.generator.simple_program()
        program[:0] = world.generator.program_of(rng.choice([[], [], ["slow"], ["fail"]]))
        options = {
            "priority": rng.choice([0, 0, 5]),
            "max_attempts": 2,
            "delay": rng.choice([None] * 4 + [SHORT]),
        }
        if mode == "ordered":
            options["limit_key"] = rng.choice([CUSTOMERS[0], *CUSTOMERS])
        enqueuer = _using(mode, is_async=mode != "follow" and rng.random() < 0.2, **options)
        self.scheduler.log(f"COMMAND: enqueue ({mode}) {program}")
        self._asked[program[0][1]], failovers = self.model.commits, world.server.failovers
        is_atomic = rng.random() < 0.5
        with transaction.atomic() if is_atomic else nullcontext():
            enqueuer.enqueue(program)
            self.scheduler.sleep(rng.choice([0, SHORT, LONG]) * is_atomic)
        if failovers == world.server.failovers and program[0][1] not in self.memory.offered:
            self.scheduler.fail(Failure(f"no run will start with {program}, so a change is missed"))

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        stays, groups = self.memory.stays, defaultdict(list)
        for run in before.runs.keys() - after.runs.keys():
            stays.pop(run, None)
        for run in after.runs.values():
            if run.status == "SUCCESS" != before.get_status(run.id) and run.program:
                yield from self._missed_changes(run)
            if (group := _get_group(run)) is None:
                continue
            groups[group].append(run)
            old = before.runs.get(run.id)
            if run.status not in ACTIVE and run.executor is None:
                stays.pop(run.id, None)
                continue
            stay = stays.setdefault(run.id, Stay(self.model.commits, old is None and not run.forked_from))
            if old is None or old.program != run.program:
                self.memory.offered.add(run.program[0][1])
                if old is not None and (stay.has_begun or not stay.is_first or group != "follow"):
                    yield f"the arguments of {run.id} were changed after it had begun"
        for group, runs in groups.items():
            for run in runs:
                if run.status == "PENDING" and not stays[run.id].has_begun:
                    yield from self._out_of_turn(run, runs, group)
            yield from self._duplicates(group, runs, before)

    def _out_of_turn(self, run: Run, runs: list[Run], group: str) -> Iterator[str]:
        stays = self.memory.stays
        stay = stays[run.id]
        stay.has_begun = True
        for other in runs:
            if other is run:
                continue
            self.model.retire(self.model.get_claims(other.id), f"{run.id}, which has the same key")
            if (earlier := stays.get(other.id)) is None:
                continue
            if earlier.has_begun:
                yield f"{run.id} began before {other.id} had stopped"
            elif "ordered" in run.name and stay.is_first and self._is_ahead(other, run):
                yield f"{run.id} overtook {other.id}"

    def _is_ahead(self, other: Run, run: Run) -> bool:
        """Two enqueues that overlap may take either order."""
        since, own_since = (self.memory.stays[each.id].since for each in (other, run))
        if run.parent is not None and run.parent == other.parent and self.memory.stays[other.id].is_first:
            return (since, other.parent_step) < (own_since, run.parent_step)
        # The first runs are enqueued one after the other.
        return since <= self._asked.get(run.program[0][1], -1 if run.parent else own_since - 1)

    def _duplicates(self, group: str, runs: list[Run], before: State) -> Iterator[str]:
        stays = self.memory.stays
        enqueued = [run.id for run in runs if run.status in ACTIVE and stays[run.id].is_first]
        waiting = [run for run in enqueued if not stays[run].has_begun]
        # An overdue run that callers compete for gives up its id before it starts.
        is_let_go = any(run.is_old_without_id for run in runs if run.id in waiting)
        if group == "follow" and len(waiting) > 1 + is_let_go:
            yield f"{waiting} all wait to follow"
        elif group == "replace" and any(run.id not in before.runs and not run.forked_from for run in runs):
            self.model.cancelled.update(
                run.id for run in runs if run.status == "CANCELLED" != before.get_status(run.id)
            )
            if len(left := [run for run in enqueued if not self.model.commanded[run]]) > 1:
                yield f"{left} are unfinished, although one replaces the others"

    def _missed_changes(self, run: Run) -> Iterator[str]:
        for kind, label, *inner in programs.operations(run.program):
            if kind in ("follow", "replace") and inner[0][0][1] not in self.memory.offered:
                yield f"{run.id} succeeded, but no run has started after its {label}"


def _get_group(run: Run) -> str | None:
    """Return what the runs that take turns with this one have in common."""
    if "ordered" in run.name:
        return run.limit_key
    return run.group
