"""continue_as_new(): a run that lives long begins again under its id, with an empty history."""

from __future__ import annotations

from typing import Any, NoReturn

from django_durable.claimed_run import NoLongerOwned, Outcome, Run, Wait, Waiting
from django_durable.database.outages import through_outages
from django_durable.exceptions import ContinuedAsNew
from django_durable.payloads import serializer
from django_durable.registry import workflows
from django_durable.runs.ownership import fetch_as_owner
from django_durable.runs.witnesses import track
from django_durable.workflows.context import required


def continue_as_new(args: tuple[Any, ...], kwargs: dict[str, Any]) -> NoReturn:
    """Restart the run with these arguments; raises TypeError or NotSerializable for invalid ones."""
    context = required("continue_as_new()")
    context.refuse_open_transaction("continue_as_new()")
    declaration = workflows.get(context.run.name)
    declaration.check_call(args, kwargs)
    if context.broken_by is None:
        text = serializer.encode_call(args, kwargs)
        context.broken_by = ContinuedAsNew(context.run.id, text, serializer.own().tag)
    raise context.broken_by


def restart(run: Run, given: ContinuedAsNew, using: str) -> Outcome:
    """Reset the run and suspend it for no time, so that other runs or a shutdown can come first."""
    params = {"input": given.input, "serialization": given.serialization}
    rows = through_outages(
        lambda: fetch_as_owner(run.fence, "update_continued_as_new", using, **params), using
    )
    if not rows:
        return NoLongerOwned()
    track(run.fence).confirm_deletion(server=rows[0][0])
    return Waiting(Wait(until=run.started_at))
