"""Health checks that explain why runs are not making progress. `health.survey` finds the problems."""

from datetime import timedelta

from django.db import DatabaseError, InterfaceError
from django.utils import translation

from django_durable.core.validators import check_optional_duration
from django_durable.database import routing
from django_durable.health.survey import MAX_AGE, Problem, Severity, Survey


def problems(
    max_age: timedelta | float | str | None = MAX_AGE, app_version: str | None = None, *, deep: bool = False
) -> list[str]:
    """Return a message for each problem that stops work, such as a queue with no worker.

    If there are several databases, all of them are checked, and each message names its database.

    Args:
        max_age: Report runs, timeouts and schedules that are overdue by more than this. The default is 15
            minutes, and `None` means no limit.
        app_version: Also report workers of any other version, to see whether a deploy has finished.
        deep: Also report single runs that need attention, and scan entire tables for inconsistent data. This
            is safe beside busy workers.

    Example::

        for problem in health.problems(max_age=timedelta(minutes=5)):
            print(problem)
    """
    if not isinstance(max_age, timedelta):
        max_age = check_optional_duration("max_age", max_age)
    with translation.override(None):  # Programs read these messages.
        return [
            f"database {using!r}: {problem}" if routing.has_several() else problem
            for using in routing.visible()
            for problem in _check_database(using, max_age, app_version, deep=deep)
        ]


def _check_database(
    using: str, max_age: timedelta | None, app_version: str | None, *, deep: bool
) -> list[str]:
    try:
        found = Survey(using, max_age=max_age, deep=deep).find_problems(app_version, expects_worker=True)
    except (DatabaseError, InterfaceError) as error:
        return [f"the database cannot be queried: {error}".strip()]
    least = Severity.STUCK if deep else Severity.OUTAGE
    return [_as_clause(problem) for problem in found if problem.severity >= least]


def _as_clause(problem: Problem) -> str:
    text = problem.text[0].lower() + problem.text[1:]
    more = "there are more of this kind" if problem.has_more else ""
    return "; ".join(part.removesuffix(".") for part in (text, problem.todo, more) if part)
