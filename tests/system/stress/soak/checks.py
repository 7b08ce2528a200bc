"""Compares the evidence of a soak run with the guarantees."""

from collections import Counter
from typing import Any, NamedTuple

from tests.system.stress.soak.evidence import Call, Change, Evidence, Record, label_of
from tests.system.stress.soak.plan import CHILDREN, LEASE, Run, child_ids

ACTIVE = ("DELAYED", "ENQUEUED", "PENDING", "WAITING")
STEPS = ("step", "slow", "atomic", "isolated")
LONGEST_UNLEASED = 4 * LEASE  # each lost connection puts recovery off anew


class Verdict(NamedTuple):
    check: str
    seen: str
    faults: list[str]


def outcomes(found: Evidence) -> Verdict:
    ends = Counter(change.run for change in found.changes if change.new not in ACTIVE)
    faults = []
    for id, run in found.planned.items():
        results = _results(run, found)
        right = ("ERROR", f"LookupError: {results!r}") if run.fails else ("SUCCESS", results)
        if found.outcomes.get(id) != right:
            faults.append(f"{id} has {found.outcomes.get(id)} instead of {right}")
        elif ends[id] != 1:
            faults.append(f"{id} ended {ends[id]} times")
    faults += [f"{id} exists without a committed enqueue" for id in found.outcomes if id not in found.planned]
    failing = sum(run.fails for run in found.planned.values())
    seen = f"{len(found.planned):,} runs, of which {failing:,} raise on purpose"
    return Verdict("every run has one outcome, the right one", seen, faults)


def _results(run: Run, found: Evidence) -> list[Any]:
    results: list[Any] = []
    for call, label in zip(run.calls, run.labels(*run.calls), strict=True):
        if call in STEPS:
            results.append(found.records[label].value if label in found.records else "no record")
        elif call in CHILDREN:
            ids = child_ids(label, call)
            results.append([[_results(found.planned[id], found) for id in ids], ids])
        else:
            results.append(label if call == "recv" else None)
    return results


def recorded_steps(found: Evidence) -> Verdict:
    """A superseded execution learns that it is one when it writes, so it may begin one step too late."""
    changes, superseded, faults = found.changes_by_run(), {}, []
    for call in found.calls:
        label = label_of(call.value)
        record = found.records.get(label)
        if record is None or call.at <= record.at:
            continue
        execution = call.run, call.pid, call.since
        is_superseded = _was_superseded(call, record, changes[call.run])
        if not is_superseded or superseded.setdefault(execution, label) != label:
            faults.append(f"{label} began in worker {call.pid} {call.at - record.at:.3f} s after its record")
    repeated = len(found.calls) - len({label_of(call.value) for call in found.calls})
    seen = f"{len(found.records):,} steps; {repeated:,} repeated calls"
    seen += f", {len(superseded):,} of them late in a superseded execution"
    return Verdict("no recorded step ran again", seen, faults)


def _was_superseded(call: Call, record: Record, changes: list[Change]) -> bool:
    """Whether a later claim than that of the call wrote the record. A crash of the server can lose claims."""
    claims = [change for change in changes if change.new == "PENDING"]
    own = max((claim.at for claim in claims if claim.pid == call.pid and claim.at <= call.since), default=0)
    return any(own < claim.at <= record.at for claim in claims)


def atomic_steps(found: Evidence) -> Verdict:
    labels = {label for run in found.planned.values() for label in run.labels("atomic")}
    rows = Counter(map(label_of, found.ledger))
    recorded = {record.value for record in found.records.values()}
    faults = [f"{label} has {rows[label]} rows" for label in sorted(labels) if rows[label] != 1]
    faults += [f"the row {row} is of a call without a record" for row in found.ledger if row not in recorded]
    calls = sum(label_of(call.value) in labels for call in found.calls)
    seen = f"{len(labels):,} steps, {calls:,} calls, {len(found.ledger):,} rows"
    return Verdict("atomic steps wrote exactly once", seen, faults)


def leases(found: Evidence) -> Verdict:
    faults = [
        f"{id} runs after all workers ended" for id, end in found.outcomes.items() if end[0] == "PENDING"
    ]
    for (id, _), seconds in found.unleased.items():
        if seconds > LONGEST_UNLEASED:
            faults.append(f"{id} ran for {seconds} s without a live lease")
    recovered = sum((c.old, c.new) == ("PENDING", "ENQUEUED") and not c.is_given_back for c in found.changes)
    seen = f"{recovered:,} recoveries; at most {max(found.unleased.values(), default=0)} s without a lease"
    return Verdict("nothing stays running without a live lease", seen, faults)


def losses(found: Evidence) -> Verdict:
    faults = []
    stored = Counter(id for id, _ in found.messages)
    received = Counter(id for id, step in set(found.messages) if step is not None)
    for id, run in found.planned.items():
        status, _ = found.outcomes.get(id, ("missing", None))
        sent = len(run.labels("recv")) + len(run.family()) - 1
        if status in ("missing", *ACTIVE):
            faults.append(f"{id} is {status}")
        elif not sent == stored[id] == received[id]:
            faults.append(f"{id} was sent {sent} messages, has {stored[id]} and received {received[id]}")
    relied_on = {call.before for call in found.calls} - {"-"}
    gone = relied_on - {record.value for record in found.records.values()}
    faults += [f"a step began after {value}, which has no record" for value in sorted(gone)]
    seen = f"{len(found.messages):,} messages; {len(relied_on):,} records that a later step relied on"
    return Verdict("no run, message or record is lost", seen, faults)


CHECKS = (outcomes, recorded_steps, atomic_steps, leases, losses)
