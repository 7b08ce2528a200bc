"""The invariants that are checked for every combination of a feature and an event."""

from collections import Counter

from django_durable import Status
from tests.system.features_under_events import ledger
from tests.system.features_under_events.events import EVENTS


def check_cell(world, feature, event, health):
    """Return the problems of a feature after an event. `health` is the output of the health check."""
    existing = {run.id for run in world.refresh()}
    runs = [run for run in world.seen.values() if feature.owns(run)]
    entries = ledger.read()
    problems = [*world.problems, *check_order(feature, runs, entries), *feature.check(world, runs)]
    for run in runs:
        counts = Counter((what, item) for id, what, item in entries if id == run.id)
        found = [*check_effects(feature, event, run, counts), *check_overlaps(counts)]
        if run.id in existing:
            found += check_end(world, run, health)
        problems += [f"{run.name} {run.id} ({run.status}) {problem}" for problem in found]
    return problems


def check_effects(feature, event, run, counts):
    """Each effect happened as often as the guarantees allow, and was undone if it had to be."""
    most = 1 if feature.is_atomic else 1 + event.repeats
    for item in feature.get_items(run):
        if not (run.status == Status.SUCCESS) <= counts["effect", item] <= most:
            yield f"had its effect {item} {counts['effect', item]} times"
    starts_over = run.name == "Celery task" and event is EVENTS["retry"]  # It gets all its retries again.
    if counts["reserve", ""] + counts["look up", ""] > 1 + starts_over:
        yield "repeated a recorded step"
    if run.completed_at:
        has_failed = run.status in (Status.ERROR, Status.CANCELLED)
        if counts["undo", ""] != (has_failed and counts["reserve", ""] > 0):
            yield f"was undone {counts['undo', '']} times"
        if counts["handler", ""] != (has_failed and feature.has_handler):
            yield f"had its failure handled {counts['handler', '']} times"


def check_overlaps(counts):
    """No code overlapped with the run's own undo or handler, or with another run of its key."""
    return [f"overlapped with other code on {key}" for what, key in counts if what == "overlap"]


def check_order(feature, runs, entries):
    if feature.keeps_order:
        begun = list(dict.fromkeys(id for id, what, _ in entries if what == "begin"))
        for key in {run.limit_key for run in runs}:
            ids = [run.id for run in runs if run.limit_key == key and run.id in begun]
            if ids != [id for id in begun if id in ids]:
                yield f"the runs of {key} began in the wrong order"


def check_end(world, run, health):
    """The run ended as it should. If it is stuck, the health check must say so."""
    if not run.completed_at:
        yield "has not ended" + (", and looks healthy" if health == "healthy\n" else f": {health}")
    elif run.status != Status.SUCCESS and run.id not in world.may_fail:
        yield f"should have succeeded: {run.error[:200]}"
