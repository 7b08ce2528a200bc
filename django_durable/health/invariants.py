"""Checks the invariants that stored runs must satisfy after every commit, and reports violations."""

from typing import Any, NamedTuple

from django_durable.core.conf import settings
from django_durable.database import statements
from django_durable.declarations.registry import workflows
from django_durable.exceptions.messages import quoted

MAX_NAMED = 20
# The lease periods that recovery may take. It waits up to one lease for a worker that may still be alive, and
# it runs only periodically.
LEASES_TO_RECOVER = 3
INVARIANTS = {
    "lost_wake_up": "runs are waiting for something that has already happened or will never wake them",
    "lost_worker": "runs have not been recovered from a lost worker; a transaction may be locking their rows",
    "hole": "runs have recorded a step although the record of an earlier step is missing",
    "lost_message": "runs have received a message without recording it",
    "exceeded_limit": "more runs are in flight than their limit allows",
    "wrong_slot": "runs count toward a limit without being in flight, or execute without counting",
    "lost_turn": "runs are waiting for a turn that nothing will give them",
    "wrong_turn": "runs are under way without their turn, or hold a turn although they have stopped",
    "missing_run": "steps, messages, events or streams belong to runs that do not exist",
}


class Violation(NamedTuple):
    """A violated invariant, with the number of runs that violate it and the first few of their ids."""

    invariant: str
    total: int
    ids: list[str]

    def __str__(self) -> str:
        named = ", ".join(quoted(run, limit=300) for run in self.ids)
        more = f" and {self.total - len(self.ids)} more" if self.total > len(self.ids) else ""
        return f"{INVARIANTS[self.invariant]}: {named}{more}"


def violations(using: str) -> list[Violation]:
    """Check all invariants in one snapshot. This reads all runs, but writes and locks nothing."""
    # The check joins whole tables. With poor statistics, PostgreSQL would scan one for each row of another.
    forbid, allow = (("set_nested_loops", {"allowed": value}) for value in ("off", "on"))
    _, rows, _ = statements.fetch_all([forbid, ("select_broken_invariants", parameters()), allow], using)
    return [Violation(*row) for row in rows]


def unrecovered_runs(using: str) -> list[Violation]:
    """Check for runs of dead workers that weren't recovered in time. This is cheap enough for a probe."""
    rows = statements.fetch("select_unrecovered_runs", parameters(), using)
    return [Violation("lost_worker", *row) for row in rows]


def parameters() -> dict[str, Any]:
    """Return the parameters of the SQL queries that look for runs which violate an invariant."""
    return {
        "most": MAX_NAMED,
        "grace": settings().lease * LEASES_TO_RECOVER,
        "sync_workflows": [
            name for each in workflows if not each.is_async for name in (each.name, *each.aliases)
        ],
    }
