"""Finds the limit keys and the schedules whose runs wait behind one that makes no progress."""

from datetime import timedelta
from typing import NamedTuple

from django.utils.translation import gettext as _

from django_durable.core.durations import LONGEST_DURATION, in_whole_units
from django_durable.database import statements
from django_durable.models.pause import list_paused_names, read_pauses
from django_durable.runs.shown_keys import show_limit_key


class StuckLine(NamedTuple):
    key: str  # the limit key, or the name of the schedule
    head: str  # the id of the run that has the turn
    cause: str  # the id of the run that makes no progress: the head, or one that the head waits for
    stuck_for: timedelta
    waiting: int  # how many runs are behind the head
    is_schedule: bool
    shown_key: str  # without the arguments that the reader may not see

    def __str__(self) -> str:
        if self.is_schedule:
            text = _("The runs of schedule '%(key)s' have been stuck behind run '%(id)s' for %(time)s.")
        else:
            text = _("The ordered runs of key '%(key)s' have been stuck behind run '%(id)s' for %(time)s.")
        return text % {"key": self.shown_key, "id": self.head, "time": in_whole_units(self.stuck_for)}


def find_stuck_lines(
    using: str, patience: timedelta, lines: int, most: int = 10_000, *, of_schedules: bool = False
) -> list[StuckLine]:
    """Return the `lines` keys that have been stuck the longest, among the first `most` with waiting runs.

    A run that has failed or snoozed holds its line up at once, and one that is queued or running after
    `patience`. Pauses, delays and other intended waits don't count. With `of_schedules`, look at the
    occurrences of unique jobs instead of ordered runs.
    """
    paused = list_paused_names(read_pauses(using)) or None
    params = {"most": most, "lines": lines, "patience": min(patience, LONGEST_DURATION), "paused": paused}
    params["prefix"] = "deduplication " if of_schedules else "limit "
    return [
        StuckLine._make((*row, of_schedules, row[0] if of_schedules else show_limit_key(row[0], using)))
        for row in statements.fetch("select_stuck_lines", params, using)
    ]
