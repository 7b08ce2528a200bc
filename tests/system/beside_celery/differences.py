"""The intended differences from Celery's worker. Each has an entry in docs/reference/integrations.md."""

from collections.abc import Callable
from typing import NamedTuple

START = ("task_prerun", "before_start", "run [] 0")


class Difference(NamedTuple):
    """`apply` changes what was seen on Celery, by case and label, into what `run_queues` has to show."""

    topic: str
    apply: Callable[[dict[str, dict[str, list[str]]]], None]


def call_on_failure_for_every_failure(seen):
    for notes in (case["subject"] for case in seen.values()):
        for error in ("WorkerLostError", "Reject"):
            if f"task_failure {error}" in notes:
                notes.insert(notes.index(f"task_failure {error}"), f"on_failure {error}")


def report_a_hard_limit_once_and_kill_at_once(seen):
    """Celery calls the errbacks twice, and its TERM may leave the process time for `finally` blocks."""
    first_report = ["errback TimeLimitExceeded", "task_failure TimeLimitExceeded"]
    for case in [*select(seen, "hard limit"), *select(seen, "redelivery after a limit")]:
        notes = case["subject"] = [each for each in case["subject"] if each != "task_postrun None"]
        if notes.count(first_report[0]) == 2:
            for each in first_report:
                notes.remove(each)
            case["errback"] = list(dict.fromkeys(case["errback"]))


def report_no_failure_of_a_redelivered_task(seen):
    report = ("on_failure TimeLimitExceeded", "after_return FAILURE", "task_failure TimeLimitExceeded")
    for case in select(seen, "redelivery after a limit"):
        case["subject"] = [each for each in case["subject"] if each not in report]


def stop_a_chain_whose_result_cannot_be_stored(seen):
    for case in select(seen, "unserializable result"):
        case["next"] = case["subject"][-1:]


def repeat_a_task_with_acks_late_after_an_outage(seen):
    undisturbed = seen["query with acks_late/undisturbed"]["subject"]
    seen["query with acks_late/lost connection"]["subject"] = [*START, "task_postrun RETRY", *undisturbed]


def remember_a_revoke_after_a_restart(seen):
    seen["revoke/TERM"]["revoked"] = seen["revoke/undisturbed"]["revoked"]


def select(seen, scenario):
    return [case for name, case in seen.items() if name.startswith(f"{scenario}/")]


DIFFERENCES = [
    Difference("Hooks", call_on_failure_for_every_failure),
    Difference("Time limits", report_a_hard_limit_once_and_kill_at_once),
    Difference("Redelivery", report_no_failure_of_a_redelivered_task),
    Difference("Outcomes", stop_a_chain_whose_result_cannot_be_stored),
    Difference("Outages", repeat_a_task_with_acks_late_after_an_outage),
    Difference("Revoking", remember_a_revoke_after_a_restart),
]
