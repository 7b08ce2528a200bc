"""Shows why a run waits and what ends the wait, with links to whatever blocks it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.utils.translation import gettext as _

from django_durable.admin.display import short
from django_durable.admin.links import Links
from django_durable.claims.reason_types import Cause, Reason, in_full
from django_durable.claims.why_waiting import reasons_in_brief
from django_durable.statuses import FINAL

LIMITS = frozenset({Cause.LIMIT_FULL, Cause.LIMIT_IS_ZERO, Cause.LIMIT_BLOCKS_ITSELF, Cause.RATE_FULL})


@dataclass(frozen=True, slots=True, kw_only=True)
class ShownReason:
    """A reason, ready for display. `links` are (label, URL) pairs; `unpause` is the button's URL."""

    text: str
    ending: str
    needs_you: bool
    links: tuple[tuple[str, str], ...] = ()
    unpause: str = ""
    because: tuple[ShownReason, ...] = ()


class ReasonsOnPage:
    """Adds links to reasons, and an unpause button if the user has the permission."""

    def __init__(self, links: Links, *, may_pause: bool) -> None:
        self.links = links
        self.may_pause = may_pause

    def shown(self, reasons: Sequence[Reason]) -> tuple[ShownReason, ...]:
        return tuple(map(self._shown, reasons))

    def _shown(self, reason: Reason) -> ShownReason:
        since = [_("Since %(time)s.") % {"time": in_full(reason.since)}] if reason.since else []
        pause = reason.cause == Cause.PAUSED and self.may_pause
        return ShownReason(
            text=" ".join([reason.text, *since]),
            ending=reason.ending,
            needs_you=reason.needs_you,
            links=tuple(self._links(reason)),
            unpause=self.links.to("queue", reason.queue, page="unpause") if pause else "",
            because=self.shown(reason.because),
        )

    def _links(self, reason: Reason) -> list[tuple[str, str]]:
        found = [(short(run), self.links.run(run)) for run in (*reason.holders, *reason.runs)]
        if reason.cause in LIMITS:
            found += self._of_limit(reason)
        if reason.cause == Cause.NO_WORKER:
            found.append((_("workers"), self.links.to("executor")))
        return found

    def _of_limit(self, reason: Reason) -> list[tuple[str, str]]:
        """Return links to the runs that use up the limit and to the page that sets it."""
        runs, links = self.links.runs, self.links
        if reason.limit_key:
            key = reason.limit_key
            return [
                (_("all that run"), runs(status="in_flight", q=f"limit:{key}")),
                (_("the limit"), links.to("limit", key)),
            ]
        return [
            (_("all that run"), runs(status="in_flight", queue=reason.queue)),
            (_("the limit"), links.to("queue", reason.queue)),
        ]


def explain(runs: Sequence[Any], using: str) -> None:
    """Set `reasons` on each run of a list, and load the data that they share only once."""
    found = reasons_in_brief([run.pk for run in runs if run.status not in FINAL], using)
    for run in runs:
        run.reasons = found.get(run.pk, ())
