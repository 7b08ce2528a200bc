"""What the engine promises, as checks of the stored state after each commit."""

import json
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from copy import deepcopy
from functools import lru_cache
from typing import TYPE_CHECKING, Any, NamedTuple

from psycopg.sql import quote

from django_durable.core.states import ACTIVE, FINAL, PARKED
from django_durable.database import sql
from django_durable.health import invariants
from django_durable.payloads import serializer
from django_durable.runs.refusals import STAND_IN
from tests.system.simulation.programs import (
    ATOMIC,
    CUSTOMERS,
    FAILING,
    STEP_FUNCTIONS,
    Program,
    matches,
    operations,
)
from tests.system.simulation.scheduler import Failure, Process
from tests.system.simulation.server import Session

if TYPE_CHECKING:
    from tests.system.simulation.features.base import Family

STATE = """
    SELECT json_build_array(
        ARRAY(
            SELECT json_build_array(
                id, status, claim_token, executor_id, claim_seq IS NOT NULL, queue, limit_key, input, output,
                substring(error FROM '"type": ?"([^"]*)"'),
                least(deadline, expires_at) <= statement_timestamp(),
                forked_from, name, attributes -> 'group', parent_id, parent_step, headers -> 'follows',
                deduplication_id IS NULL AND created_at < statement_timestamp() - interval '5 seconds',
                partition_key, xmin
            )
            FROM durable_workflow_status ORDER BY id
        ),
        ARRAY(
            SELECT json_build_array(workflow_id, step, name, output) FROM durable_step_output
            ORDER BY workflow_id, step
        ),
        ARRAY(SELECT json_build_array(workflow_id, key, updated_at) FROM durable_event),
        ARRAY(SELECT json_build_array(workflow_id, topic, consumed_step) FROM durable_message ORDER BY id),
        ARRAY(SELECT json_build_array(run, label, token) FROM ledger),
        ARRAY(SELECT json_build_array(run, label, token, item) FROM visit),
        ARRAY(
            SELECT json_build_array(id, hostname, lease_expires_at > statement_timestamp())
            FROM durable_executor ORDER BY id
        ),
        ARRAY(
            SELECT json_build_array(name, concurrency) FROM durable_queue
            UNION ALL SELECT json_build_array(key, max_running) FROM durable_limit
        ),
        ARRAY(SELECT json_build_array(name, paused_at IS NOT NULL) FROM durable_schedule)
    )
"""
# A frozen worker may hold locks for some time, so the end of the simulation checks recovery instead.
PATIENCE = 60.0

Claim = tuple[str, str]  # a run and a token; runs that are claimed together share their token


class Run(NamedTuple):
    id: str
    status: str
    token: str | None
    executor: str | None
    holds_slot: bool
    queue: str
    limit_key: str | None
    input: str
    output: str | None
    error: str | None
    is_overdue: bool | None
    forked_from: str | None
    name: str
    group: str | None  # shared by the runs that follow or replace each other
    parent: str | None
    parent_step: int | None
    subject: str | None  # the run whose bad end this one follows
    is_old_without_id: bool  # older than five seconds, and without a deduplication id
    partition: str | None
    version: str  # differs whenever any column does

    @property
    def program(self) -> Program:
        """Empty for a follow-up."""
        return [] if self.subject else _decode_arguments(self.input)[0]

    @property
    def labels_of_round(self) -> set[str]:
        """The labels that come after the last continue_as_new() so far."""
        _, done, *_ = *_decode_arguments(self.input), ()
        return {label for _, label, *_ in operations(self.program[len(done) :])}


@lru_cache(maxsize=100)
def _decode_arguments(text: str) -> tuple[Any, ...]:
    args, kwargs = serializer.decode_call(text, "json")
    return *args, *kwargs.values()


class Attempt(NamedTuple):
    """One call of a step's function. Times are those of the simulation."""

    run: str
    token: str
    label: str
    number: int  # counts all attempts of this run at this label
    process: Process
    called_at: float  # when the body called the step, or its previous attempt began
    asked_at: float  # the same, or when the thread began its last transaction if that was later
    began_at: float

    @property
    def claim(self) -> Claim:
        return self.run, self.token


class State:
    """What is committed."""

    def __init__(self, text: str = "[[], [], [], [], [], [], [], [], []]") -> None:
        self.text = text
        runs, steps, events, messages, ledger, visits, workers, limits, schedules = json.loads(text)
        rows = [Run(*row) for row in runs]
        self.runs = {run.id: run for run in rows if run.name != STAND_IN}
        # A deleted run whose code is still executing keeps its place, under the id 'deleted-<token>-<id>'.
        self.holders = {
            run.id.split("-", 6)[-1] if run.name == STAND_IN else run.id: run
            for run in rows
            if run.holds_slot
        }
        self.steps = {(run, number): (name, output) for run, number, name, output in steps}
        self.events = set(map(tuple, events))
        self.messages = list(map(tuple, messages))
        self.ledger = Counter(map(tuple, ledger))
        self.visits = Counter(map(tuple, visits))
        self.workers = {executor: name for executor, name, _ in workers}
        self.live_workers = {executor for executor, _, is_live in workers if is_live}
        self.schedules = dict(schedules)  # whether each is paused
        self.limits = dict(limits)
        for key in CUSTOMERS:  # A key's own row applies, or else the pattern with the longest prefix.
            sources = [key, *(f"{key[:length]}*" for length in range(len(key), 0, -1))]
            self.limits[key] = next((self.limits[each] for each in sources if each in self.limits), None)
        self.is_at_rest = not (self.holders or any(run.status in ACTIVE for run in rows))

    def get_status(self, run: str) -> str | None:
        return self.runs[run].status if run in self.runs else None

    def results(self, run: str) -> dict[str, str]:
        """Return the labels of the run's recorded steps, each with the token of the claim that ran it."""
        return dict(
            json.loads(output)
            for (owner, _), (name, output) in self.steps.items()
            if owner == run and output is not None and output[0] == "[" and not name.startswith("durable.")
        )


def prepare(control: Session) -> None:
    """Prepare the two statements that follow each commit."""
    control.ask(f"PREPARE state AS {STATE}")
    text = sql.load("select_broken_invariants") % {
        name: quote(value) for name, value in (invariants.parameters() | {"grace": PATIENCE}).items()
    }
    control.ask(f"PREPARE invariants AS SELECT json_agg(broken) FROM ({text}) AS broken (name, total, ids)")


class Model:
    """Follows the commits of one seed. The world reports the commands that excuse an outcome."""

    def __init__(self, control: Session) -> None:
        self.control = control
        self.state = State()
        self.families: list[Family] = []
        self.commits = 0
        self.transaction_began_at = 0.0  # no later than the start of the transaction that has just committed
        self.cancelled: set[str] = set()
        self.commanded: defaultdict[str, set[str]] = defaultdict(set)  # the names of the commands, by run
        self.has_changed_limits = self.may_quarantine = False
        self.claims: dict[Claim, str | None] = {}  # the executor of each
        self.claims_before_failover: set[Claim] = set()
        self.first_calls: dict[tuple[str, str], float] = {}  # when a run first called a label
        self._retired: dict[Claim, str] = {}  # what has begun in the place of each
        self._lost_workers: set[str] = set()
        self._has_deleted = self._has_cancelled = False
        self._workers: dict[str, str] = {}
        self._repeated: set[tuple[str, str]] = set()  # runs and labels whose records were dropped on purpose
        self._loosest: dict[str, int | None] = {}  # limits that an open transaction may have read

    def observe(self, writers: list[Process], *, is_quiet: bool) -> list[str]:
        """Check the state after a commit, and return what has changed. Raises Failure.

        `is_quiet` says that no transaction is open.
        """
        before, text = self.state, self.control.ask("EXECUTE state")
        after = self.state = before if text == before.text else State(text)
        self.commits += 1
        self._workers |= after.workers
        self._lost_workers |= self._workers.keys() - after.live_workers
        self.claims |= {(run.id, run.token): run.executor for run in after.runs.values() if run.token}
        if after is not before:
            _raise_any([*self._broken_invariants(), *self._faults(before, after, writers)])
        if is_quiet:
            self._loosest = after.limits
        return [] if after is before else list(_changes(before, after))

    def remember_workers(self) -> None:
        """Note who is registered. A worker keeps its id for a while if a failover drops its row."""
        self._workers |= State(self.control.ask("EXECUTE state")).workers

    def replicate(self) -> list[object]:
        """Return what `fail_over` needs to come back to this moment."""
        return [deepcopy(family.memory) for family in self.families]

    def fail_over(self, memories: list[object]) -> None:
        """Accept the promoted replica's state as it is."""
        self.claims_before_failover = set(self.claims)
        self.state = State(self.control.ask("EXECUTE state"))
        for family, memory in zip(self.families, memories, strict=True):
            family.fail_over(memory)
        self._loosest = self.state.limits
        self.has_changed_limits = True  # all rows were written again, so their age says nothing

    def get_claims(self, run: str) -> set[Claim]:
        """Return all claims of a run so far."""
        return {claim for claim in self.claims if claim[0] == run}

    def retire(self, claims: set[Claim], successor: str) -> None:
        """From now on, no step may be in progress under these claims."""
        self._retired = dict.fromkeys(claims, successor) | self._retired

    def check_attempt(self, attempt: Attempt) -> None:
        run, token, label, *_ = attempt
        stored = self.state.runs.get(run)
        is_recorded = stored is not None and stored.token == token and label in self.state.results(run)
        # A rewind repeats steps, and each of their effects is undone under the same label.
        undoes_rewound_run = label.startswith("undo ") and "rewind" in self.commanded[label.split()[-1]]
        if is_recorded and not undoes_rewound_run:
            raise Failure(f"{run} runs step {label} again, although it is recorded")
        self.check_overlap(attempt)
        _raise_any(fault for family in self.families for fault in family.check_attempt(attempt))

    def check_overlap(self, attempt: Attempt) -> None:
        """Nobody can wait for the steps of a lost or exiting worker."""
        if (
            attempt.claim in self._retired.keys() - self.claims_before_failover
            and self.claims[attempt.claim] not in self._lost_workers
            and not attempt.process.is_stopping
        ):
            raise Failure(f"{attempt.label} of {attempt.run} overlaps with {self._retired[attempt.claim]}")

    def check_end(self) -> None:
        _raise_any(fault for run in self.state.runs.values() for fault in self._wrong_outcome(run))
        _raise_any(fault for family in self.families for fault in family.check_end())

    def _broken_invariants(self) -> Iterator[str]:
        for row in json.loads(self.control.ask("EXECUTE invariants") or "[]"):
            # a claim may overlap the change of a limit; `_exceeded_limits` knows when it did
            if not (row["name"] == "exceeded_limit" and self.has_changed_limits):
                yield str(invariants.Violation(*row.values()))

    def _faults(self, before: State, after: State, writers: list[Process]) -> Iterator[str]:
        self._has_deleted |= bool(before.runs.keys() - after.runs.keys())
        self._has_cancelled |= any(run.status == "CANCELLED" for run in after.runs.values())
        for run in {run for run, _ in before.steps.keys() - after.steps.keys()}:
            if run not in after.runs or after.runs[run].input == before.runs[run].input:
                self._repeated |= {(run, label) for label in before.results(run).keys() - after.results(run)}
        for family in self.families:
            yield from family.check_commit(before, after)
        if all(process.is_worker for process in writers):
            yield from self._writes_without_a_claim(before, after, {process.name for process in writers})
        yield from _unrecorded_effects(before, after)
        yield from self._exceeded_limits(before, after)
        for run in after.runs.values():
            if run.status in FINAL and (
                run.id not in before.runs or before.runs[run.id].status != run.status
            ):
                yield from self._wrong_outcome(run, has_just_ended=True)

    def _writes_without_a_claim(self, before: State, after: State, writers: set[str]) -> Iterator[str]:
        written = {run for (run, _), _ in after.steps.items() - before.steps.items()}
        written |= {run for run, *_ in after.events - before.events}
        for run in after.runs.values():
            old = before.runs.get(run.id)
            if old is None or (old.status == "ERROR" and run.status != "ERROR"):  # retried with its parent
                continue
            if (old.status, run.status) == ("ENQUEUED", "DELAYED") and writers - {*after.workers.values()}:
                continue  # A worker without a row has no known format, so its claim postpones a gated run.
            if (old.status, run.status) == ("DELAYED", "WAITING"):
                continue  # A run that has waited for other code is woken instead of being queued.
            is_outcome = run.status != old.status and run.status in ("SUCCESS", "ERROR", "WAITING", "DELAYED")
            is_revived = old.status in FINAL and run.status != old.status
            has_continued = run.input != old.input and run.program == old.program
            if run.id in written or is_outcome or is_revived or has_continued:
                new_results = after.results(run.id).items() - before.results(run.id).items()
                is_owner = old.status == "PENDING" and self._workers.get(old.executor) in writers
                if not is_owner or any(token != old.token for _, token in new_results):
                    yield f"{' or '.join(sorted(writers))} wrote to {run.id} without holding its claim"

    def _exceeded_limits(self, before: State, after: State) -> Iterator[str]:
        self._loosest = {
            name: None if None in (limit, self._loosest.get(name)) else max(limit, self._loosest[name])
            for name, limit in after.limits.items()
        }
        for name, limit in self._loosest.items():
            holders, former = (
                {each for each, run in state.holders.items() if name in (run.queue, run.limit_key)}
                for state in (after, before)
            )
            if limit is not None and len(holders) > limit and holders - former:
                yield f"{sorted(holders)} are in flight, but {name} allows {limit}"

    def _wrong_outcome(self, run: Run, *, has_just_ended: bool = False) -> Iterator[str]:
        if run.status == "SUCCESS":
            yield from self._wrong_success(run)
        elif not has_just_ended or (run.status == PARKED and self.may_quarantine):
            return
        elif run.status == "CANCELLED":
            # The id of a descendant extends its ancestor's, unless a task has enqueued it.
            timed_out = (
                each.id for each in self.state.runs.values() if each.status == "CANCELLED" and each.is_overdue
            )
            cancelled = (*self.cancelled, *timed_out)
            if not (
                run.is_overdue or run.id.startswith(cancelled) or (run.parent or "").startswith(cancelled)
            ):
                yield f"{run.id} is cancelled for no reason"
        elif run.status != "ERROR" or not run.error.endswith(tuple(self._expected_errors(run))):
            yield f"{run.id} ended as {run.status} with {run.error}"

    def _expected_errors(self, run: Run) -> Iterator[str]:
        if any(kind in FAILING for kind, *_ in operations(run.program, of_children=True)):
            yield "Planned"
        if run.name == "django_durable.undo":
            yield "StepRetriesExhausted"
            if run.subject not in self.state.runs or run.forked_from:
                yield "Fail"
        if self.may_quarantine:
            yield "WorkflowParked"
        if self._has_cancelled:
            yield "ChildCancelled"
        if self._has_deleted:
            yield "WorkflowNotFound"
        for family in self.families:
            yield from family.get_expected_errors(run)

    def _wrong_success(self, run: Run) -> Iterator[str]:
        program, results = run.program, serializer.decode(run.output, "json")
        if run.name == "simulation.handler":
            yield from self._not_exactly_once(run, f"handle {run.subject}")
        children_may_end = self._has_cancelled or self.may_quarantine
        if program and not matches(program, results, children_may_end=children_may_end):
            yield f"{run.id} returned {results}"
        restart = max(
            (index + 1 for index, (kind, *_) in enumerate(program) if kind == "continue"), default=0
        )
        recorded = self.state.results(run.id)
        for kind, label, *_ in operations(program[restart:]):
            if kind in STEP_FUNCTIONS and label not in recorded:
                yield f"{run.id} succeeded without a record of {label}"
        for kind, label, *_ in operations(program):
            if kind in ATOMIC:
                yield from self._not_exactly_once(run, label)

    def _not_exactly_once(self, run: Run, label: str) -> Iterator[str]:
        rows = [owner for owner, each, _ in self.state.ledger.elements() if each == label]
        times = rows.count(run.id)
        if (times > 1 and (run.id, label) not in self._repeated) or not (rows if run.forked_from else times):
            yield f"{run.id} succeeded, and {label} took effect {times} times"


def _raise_any(faults: Iterable[str]) -> None:
    if text := "; ".join(faults):
        raise Failure(text)


def _unrecorded_effects(before: State, after: State) -> Iterator[str]:
    """An atomic step's row, and the receipt of a message, must commit with their record."""
    for run, label, token in after.ledger - before.ledger:
        is_new = label not in before.results(run)
        if label.startswith("undo "):  # After a rewind, an undo can have several records with one label.
            is_new = any(owner == run for owner, _ in after.steps.keys() - before.steps.keys())
        if after.results(run).get(label) != token or not is_new:
            yield f"{label} of {run} took effect without a new record"
    for (run, number), (name, output) in sorted(after.steps.items() - before.steps.items(), key=str):
        topic = serializer.decode(output, "json") if name == "durable.recv" and output else None
        if topic and run in before.runs and (run, topic, number) not in after.messages:
            yield f"{run} recorded message {topic} without consuming it"


def _changes(before: State, after: State) -> Iterator[str]:
    for run in before.runs | after.runs:
        old, new = (getattr(state.runs.get(run), "status", "absent") for state in (before, after))
        if old != new:
            yield f"{run}: {old} -> {new}"
        elif before.runs[run].input != after.runs[run].input:
            yield f"{run}: new arguments"
    for sign, one, other in (("+", after, before), ("-", before, after)):
        for (run, number), (name, _) in one.steps.items():
            if (run, number) not in other.steps:
                yield f"{run}: {sign}step {number} {name.removeprefix('tests.system.simulation.')}"
    for run, label, _, row in sorted(after.visits - before.visits):
        yield f"{run}: {label} changes row {row}"
    yield from (f"{run}: event {key}" for run, key, _ in sorted(after.events - before.events))
    yield from (f"{run}: message {topic}" for run, topic, _ in after.messages[len(before.messages) :])
