"""Finds the faults in the journal of a run of `asyncio_programs.py`.

An execution's trace is what its tasks have called and seen, all in one order.
"""

from collections import Counter
from itertools import dropwhile, takewhile

from tests.support.shrinking import Fault

CONTEXT = 4  # the number of entries that are shown before a difference
INTERRUPTIONS = ("is cancelled", "is suspended")  # noted by `except` blocks
ENDINGS = ("is suspended", "fails the run", "ends")
RESULTS = ("returns", "raises")


def find_faults(entries, rows):
    """Yield the faults of a run, given its journal and the labels of the rows that it has written."""
    executions = split_executions(entries)
    yield from check_replays(executions)
    yield from check_results(entries)
    yield from check_callbacks(entries, Counter(rows))
    repeated = list_calls_after_failure(executions)
    kept = [entry for entry in entries if entry.label not in repeated]
    yield from check_repetitions(kept)
    yield from check_rows(kept, executions, Counter(label for label in rows if label not in repeated))
    for execution in executions:
        yield from check_suspension(execution)
    yield from (Fault("a task crashes", each.value) for each in entries if each.event == "crashes")


def split_executions(entries):
    executions = {}
    for entry in entries:
        if entry.execution:
            executions.setdefault(entry.execution, []).append(entry._replace(execution=""))
    return list(executions.values())


def has_event(execution, *events):
    return any(entry.event in events for entry in execution)


def list_calls_after_failure(executions):
    """Return the labels of the calls that began after the run's failure, all of which a retry repeats."""
    return {
        entry.label
        for execution in executions
        for entry in dropwhile(lambda entry: entry.event != "fails the run", execution)
        if entry.event == "is called"
    }


def get_trace(execution):
    """Return the entries of an execution, without those of its teardown."""
    trace = list(takewhile(lambda entry: entry.event != "is suspended", execution))
    while trace and trace[-1].event in INTERRUPTIONS:
        trace.pop()
    return trace


def check_replays(executions):
    """Each trace begins with the earlier ones, as far as it gets if its worker is killed."""
    known = []
    for number, execution in enumerate(executions, 1):
        trace = get_trace(execution)
        same = len(list(takewhile(lambda pair: pair[0] == pair[1], zip(known, trace, strict=False))))
        if same < len(known) and (same < len(trace) or has_event(execution, *ENDINGS)):
            yield Fault("a replay differs", describe_difference(number, known, trace, same))
            return
        known = [] if has_event(execution, "fails the run") else max(known, trace, key=len)


def describe_difference(number, known, trace, same):
    lines = [f"execution {number}, entry {same + 1}"]
    lines += [f"      both: {entry}" for entry in known[:same][-CONTEXT:]]
    lines += [f"   earlier: {entry}" for entry in known[same:][:CONTEXT]]
    lines += [f"    replay: {entry}" for entry in trace[same:][:CONTEXT] or ["nothing more"]]
    return "\n".join(lines)


def check_suspension(execution):
    """Once a run is suspended, only `except` and `finally` blocks execute."""
    events = [entry.event for entry in execution]
    if "is suspended" in events:
        for entry in execution[events.index("is suspended") :]:
            if entry.event not in INTERRUPTIONS:
                yield Fault("code continues after a suspension", str(entry))


def check_results(entries):
    """Steps, children and messages all give their own label. A sleep or an expired arecv() gives None."""
    for entry in entries:
        may_be_none = entry.label.startswith(("asleep", "message"))
        if (
            entry.event in RESULTS
            and entry.value != entry.label
            and not (may_be_none and entry.value is None)
        ):
            yield Fault("a call gets another's result", str(entry))


def check_repetitions(entries):
    seen = set()
    for entry in entries:
        if entry.event in RESULTS:
            seen.add(entry.label)
        elif entry.event == "executes" and entry.label in seen:
            yield Fault("a step executes after its result was seen", entry.label)


def check_rows(entries, executions, rows):
    """An atomic step leaves one row if it has returned, none if it has raised, and never two."""
    expected = {label: 1 for label, count in rows.items() if count > 1}
    # Only the last execution counts here, because a retry repeats the calls that the failure cancelled.
    for entry in get_trace(executions[-1]) if executions else ():
        if entry.event in ("raises", "is cancelled"):
            expected[entry.label] = 0
    expected |= {entry.label: 1 for entry in entries if entry.event == "returns"}
    for label, count in expected.items():
        if label.startswith("atomic_step") and rows[label] != count:
            kind = "is booked twice" if rows[label] > 1 else "has the wrong effect"
            yield Fault(f"an atomic step {kind}", f"{label} has {rows[label]} rows instead of {count}")


def check_callbacks(entries, rows):
    for label, count in Counter(entry.label for entry in entries if entry.event == "calls back").items():
        if count > rows[label]:
            yield Fault("a callback runs without a commit", f"{label}: {count} calls, {rows[label]} rows")
