"""Failure handlers and undos, which run after a failure or a cancel.

`on_failure`: Each bad end enqueues exactly one handler, which starts after the run's steps have stopped and
its undo has ended.

`undo`: Every started step is undone, in reverse order, and only after a final failure or a cancel. No run
continues on top of an undone step.
"""

import asyncio
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import django_durable as durable
from django_durable import control, step
from django_durable.core.states import ACTIVE, FINAL, PARKED
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.model import Attempt, Claim, Run, State
from tests.system.simulation.programs import LONG, SHORT, Planned, attempting

UNDO, HANDLER = "django_durable.undo", "simulation.handler"
UNDONE = ("ERROR", "CANCELLED")
BAD = FINAL - {"SUCCESS"}
CRASHES = 3  # after so many, a run is quarantined if MAX_RECOVERY_ATTEMPTS is 1


@step(atomic=True)
def release(label, run):
    with attempting(f"undo {label} {run}") as (result, _):
        programs.write_ledger(result)
        return result


@step(max_attempts=2, interval=SHORT)
def refund(label, run):
    with attempting(f"undo {label} {run}") as (result, calls):
        if calls <= int(label[-1]) % 3:  # Two failures stop the undo.
            raise Planned(label)
        return result


@step
async def unbook(label, run):
    with attempting(f"undo {label} {run}") as (result, _):
        await asyncio.sleep(SHORT)
        return result


@step(atomic=True, undo=release)
def reserve(label, run):
    return programs.atomic.__wrapped__(label)


@step(undo=refund)
def charge(label, run):
    return programs.slow.__wrapped__(label)


@step(undo=release)
def decline(label, run):
    return programs.fail.__wrapped__(label)


@step(undo=unbook)
async def book(label, run):
    with attempting(label) as (result, _):
        await asyncio.sleep(SHORT)
        return result


@step
def doom(label):
    with attempting(label):
        raise Planned(label)


@step
def crash(label):
    with attempting(label) as (result, calls):
        if calls <= CRASHES:
            programs.outside.crash()
        return result


UNDOABLE = {"reserve": reserve, "charge": charge, "decline": decline, "book": book}
for _kind, _step in UNDOABLE.items():
    programs.add_step(_kind, _step, lambda label: (label, durable.workflow_id()))
programs.add_step("doom", doom)
programs.add_step("crash", crash)
programs.ATOMIC.add("reserve")
programs.FAILING.update({"decline", "doom"})


@dataclass
class Memory:
    # By run, and then by label: when a plain step first began, or an atomic one first committed.
    started: defaultdict[str, dict[str, float]] = field(default_factory=lambda: defaultdict(dict))
    # By run: the labels whose undo has begun, in order.
    undone: defaultdict[str, list[str]] = field(default_factory=lambda: defaultdict(list))
    undo_attempts: list[tuple[Claim, str]] = field(default_factory=list)  # the same, with their claims
    undo_runs: dict[str, str] = field(default_factory=dict)  # by the run that they undo
    undo_before: dict[str, str] = field(default_factory=dict)  # by handler: the undo of the same end
    # By follow-up: the claims of its run until that ended.
    awaited: dict[str, set[Claim]] = field(default_factory=dict)


class FollowUps(Family):
    features = ("on_failure", "undo")

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.memory = Memory()
        rng, world = self.rng, self.world
        if "undo" in self.drawn:
            self.kinds += rng.choices(list(UNDOABLE), k=2)
        self._end = rng.choice(["doom"] * 4 + ["cancel"] * 4 + ["timeout"] * 2 + ["expiry", "crash"])
        if self._end == "cancel":
            world.events.append("cancel")
        elif self._end == "doom":
            world.last_kind = "doom"
        elif self._end == "crash":
            world.last_kind = "crash"
            world.settings["MAX_RECOVERY_ATTEMPTS"] = 1
            world.needs_recovery = self.model.may_quarantine = True
            self.commands.append(
                lambda: world.command(rng.choice([control.cancel, control.resume]), [PARKED])
            )
        if rng.random() < 0.4:
            self.commands.append(self.restart)
        if "on_failure" in self.drawn:
            world.has_handlers = rng.random() < 0.6

    def choose_options(self) -> dict[str, Any]:
        options: dict[str, Any] = {"has_handler": "on_failure" in self.drawn}
        if self._end == "timeout":
            options["timeout"] = self.rng.choice([SHORT, LONG])
        elif self._end == "expiry":
            options |= {"expires_in": SHORT, "delay": self.rng.choice([None, SHORT / 2])}
        return options

    def restart(self) -> None:
        """Try to continue the first run after its bad end, either at once or after its follow-ups."""
        command, statuses, options = self.rng.choice(
            [
                (control.retry, ["ERROR"], {}),
                (control.resume, ["CANCELLED"], {}),
                (control.rewind, BAD, {"to_step": self.rng.choice([1, 2])}),
                (control.fork, BAD, {"from_step": self.rng.choice([1, 2, 3])}),
            ]
        )
        if command is control.fork or self.rng.random() < 0.3:
            self.scheduler.wait(lambda: self.model.state.is_at_rest)
        self.world.command(command, statuses, "runA", **options)

    def fail_over(self, memory: Memory) -> None:
        """Keep the later attempts of an undo whose claim has survived, as they may still be recorded."""
        lost = self.memory.undo_attempts[len(memory.undo_attempts) :]
        self.memory = memory
        for claim, label in lost:
            if self._is_current(claim):
                self._note_undo(claim, label)

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        memory = self.memory
        for run, label, _ in after.ledger - before.ledger:
            if label.startswith("reserve"):
                memory.started[run].setdefault(label, self.scheduler.now)
            elif label.startswith("undo reserve"):
                yield from self._undone_too_often(after, label)
        changed = [run for run in after.runs.values() if run.status != before.get_status(run.id)]
        ended = {run.id for run in changed if run.status in BAD}
        created = [run for run in changed if run.id not in before.runs and _is_follow_up(run)]
        handled = sorted(run.subject for run in created if run.name == HANDLER)
        if handled != (expected := sorted(each for each in ended if "handled" in after.runs[each].name)):
            yield f"handlers were enqueued for {handled}, but {expected} ended badly"
        for run in created:
            memory.awaited[run.id] = self.model.get_claims(run.subject)
            if run.name == UNDO:
                if run.subject not in ended or after.get_status(run.subject) not in UNDONE:
                    yield f"{run.subject} is undone, but has not just failed or been cancelled"
                memory.undo_runs[run.subject] = run.id
        for run in created:
            if run.name == HANDLER and run.subject in memory.undo_runs:
                memory.undo_before[run.id] = memory.undo_runs[run.subject]
        for run in before.runs.keys() - after.runs.keys():
            memory.undo_runs.pop(run, None)
        for run in changed:
            if run.id in memory.undo_runs and run.id not in {each.subject for each in created}:
                yield f"{run.id} became {run.status} on top of its undo"
            if run.status == "PENDING" and run.id in memory.awaited:
                yield from self._begun_too_early(run, after)
            if run.status == "SUCCESS" and run.name == UNDO and _is_follow_up(run):
                yield from self._incomplete_undo(run.subject, after)
        for run in after.runs.values():
            yield from self._missing_undo(run)
            yield from self._built_on_undone_steps(run, after)

    def check_attempt(self, attempt: Attempt) -> Iterator[str]:
        is_live_undo = attempt.label.startswith("undo ") and self._is_current(attempt.claim)
        if attempt.claim in self.model.claims_before_failover and not is_live_undo:
            return
        if attempt.label.startswith(("charge", "decline", "book", "call_charge")):
            self.memory.started[attempt.run].setdefault(attempt.label, attempt.began_at)
        elif attempt.label.startswith("undo "):
            self._note_undo(attempt.claim, attempt.label)
            _, label, owner = attempt.label.split()
            run = self.model.state.runs.get(owner)
            if (owner, label) not in self.model.first_calls:
                yield f"{label} of {owner} is undone, but was never called"
            elif run is not None and (run.status not in UNDONE or label not in run.labels_of_round):
                yield f"{label} of {owner} is undone, although that run is {run.status} or has continued"

    def check_end(self) -> Iterator[str]:
        for run in self.model.state.runs.values():
            yield from self._missing_undo(run)

    def _is_current(self, claim: Claim) -> bool:
        run, token = claim
        stored = self.model.state.runs.get(run)
        return stored is not None and stored.token == token

    def _note_undo(self, claim: Claim, undo_label: str) -> None:
        _, label, owner = undo_label.split()
        self.memory.undone[owner].append(label)
        self.memory.undo_attempts.append((claim, undo_label))

    def _get_started(self, run: Run) -> dict[str, float]:
        started = self.memory.started[run.id]
        return {label: when for label, when in started.items() if label in run.labels_of_round}

    def _begun_too_early(self, follow_up: Run, state: State) -> Iterator[str]:
        self.model.retire(self.memory.awaited.pop(follow_up.id), f"its follow-up {follow_up.id}")
        undo = self.memory.undo_before.get(follow_up.id, "")
        is_restarted = self.model.commanded[follow_up.id] or self.model.commanded[undo] - {"cancel"}
        if state.get_status(undo) in ACTIVE and not is_restarted:
            yield f"the handler of {follow_up.subject} began before its undo had ended"

    def _missing_undo(self, run: Run) -> Iterator[str]:
        if run.status in UNDONE and run.id not in self.memory.undo_runs and (left := self._get_started(run)):
            yield f"{run.id} ended as {run.status}, but nothing undoes {sorted(left)}"

    def _incomplete_undo(self, owner: str, state: State) -> Iterator[str]:
        if owner not in state.runs:
            return
        started, undone = self._get_started(state.runs[owner]), self.memory.undone[owner]
        if left := started.keys() - set(undone):
            yield f"the undo of {owner} succeeded without {sorted(left)}"
            return
        for label, when in started.items():
            # A rewind repeats steps, so a label may be undone more than once.
            before_last = undone[: len(undone) - undone[::-1].index(label)]
            for later in started:
                if self.model.first_calls[owner, later] > when and later not in before_last:
                    yield f"{label} of {owner} was undone before {later}, which began after it"
        effects = _count_effects(state)
        for label in started:
            if effects[f"undo {label} {owner}"] < effects[owner, label]:
                yield f"{label} of {owner} took effect more often than its undo"

    def _undone_too_often(self, state: State, undo_label: str) -> Iterator[str]:
        _, label, owner = undo_label.split()
        effects = _count_effects(state)
        is_repeated = "rewind" in self.model.commanded[self.memory.undo_runs.get(owner, "")]
        if effects[undo_label] > effects[owner, label] and owner in state.runs and not is_repeated:
            yield f"{label} of {owner} was undone more often than it took effect"

    def _built_on_undone_steps(self, run: Run, state: State) -> Iterator[str]:
        """A fork has the records of its original, so this looks at who made each record."""
        if run.status not in BAD and self.memory.undo_runs:
            for label, token in state.results(run.id).items():
                # The runs of one claim share its token, so a run may have made the record itself.
                makers = [run.id] if (run.id, token) in self.model.claims else self.memory.undo_runs
                owners = [
                    each
                    for each in makers
                    if each in self.memory.undo_runs and (each, token) in self.model.claims
                ]
                if any(label in self.memory.undone[owner] for owner in owners):
                    yield f"{run.id} is {run.status} on top of {label}, which was undone"


def _is_follow_up(run: Run) -> bool:
    return run.name in (UNDO, HANDLER) and run.forked_from is None


def _count_effects(state: State) -> Counter[object]:
    """Count the ledger's rows by label, and by run and label."""
    rows = list(state.ledger.elements())
    return Counter(label for _, label, _ in rows) + Counter((run, label) for run, label, _ in rows)
