"""Replays the log of status changes against each limit of a soak run."""

from collections import Counter, defaultdict, deque
from collections.abc import Iterator
from itertools import zip_longest

from tests.system.stress.soak.checks import Verdict
from tests.system.stress.soak.evidence import Change, Evidence
from tests.system.stress.soak.plan import KEYS, QUEUES

# For each option: the fields by which it counts separately, and for a rate the name of its period.
OPTIONS = {
    "concurrency": ((), None),
    "worker_concurrency": (("executor",), None),
    "partition_concurrency": (("partition",), None),
    "partition_worker_concurrency": (("partition", "executor"), None),
    "rate_limit": ((), "rate_period"),
    "partition_rate_limit": (("partition",), "partition_rate_period"),
    "max_running": ((), None),
    "max_starts": ((), "per"),
}
Levels = Iterator[tuple[Change, int]]


def limits(found: Evidence) -> Iterator[Verdict]:
    starts = sorted(_starts(found), key=lambda start: start.started_at)
    owners = [("queue", *item) for item in QUEUES.items()] + [("key", *item) for item in KEYS.items()]
    for kind, name, values in owners:
        for option in [option for option in values if option in OPTIONS]:
            fields, period = OPTIONS[option]
            own = [
                change for change in (starts if period else found.changes) if getattr(change, kind) == name
            ]
            levels = list(_within(own, fields, values[period]) if period else _at_once(own, fields))
            most = values[option]
            counts = Counter(level for _, level in levels)
            yield Verdict(
                f"`{option}` {most} of {kind} {name} holds",
                f"at most {max(counts, default=0)}; reached {counts[most]:,} times",
                [
                    f"{change.run} made it {level} at {change.at:.6f}"
                    for change, level in levels
                    if level > most
                ],
            )


def _starts(found: Evidence) -> Iterator[Change]:
    """Claims from the line, except those that were released before a step began."""
    begun = defaultdict(list)
    for call in found.calls:
        begun[call.run, call.pid].append(call.since)
    for changes in found.changes_by_run().values():
        for claim, end in zip_longest(changes, changes[1:]):
            if (claim.old, claim.new) != ("ENQUEUED", "PENDING"):
                continue
            is_kept = end is None or not end.is_given_back
            if is_kept or any(claim.at <= since <= end.at for since in begun[claim.run, claim.pid]):
                yield claim


def _within(starts: list[Change], fields: tuple[str, ...], period: float) -> Levels:
    windows = defaultdict(deque)
    for start in starts:
        window = windows[tuple(getattr(start, field) for field in fields)]
        window.append(start.started_at)
        while start.started_at - window[0] >= period:
            window.popleft()
        yield start, len(window)


def _at_once(changes: list[Change], fields: tuple[str, ...]) -> Levels:
    places, levels = {}, Counter()
    for change in changes:
        before = places.pop(change.run, None)
        if before is not None:
            levels[before] -= 1
        waiting_counts = "executor" not in fields and QUEUES[change.queue].get("waiting_holds_slot", True)
        if change.new == "PENDING" or (change.new == "WAITING" and waiting_counts):
            place = places[change.run] = tuple(getattr(change, field) for field in fields)
            levels[place] += 1
            if place != before:
                yield change, levels[place]
