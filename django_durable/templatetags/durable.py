"""Template tags for a project's own pages. Load them with `{% load durable %}`."""

from typing import Any

from django import template

from django_durable.models import WorkflowStatus
lazy from django_durable.run_progress import progress_of
lazy from django_durable.workflows.calls.handle import Handle

# Django inspects the signatures of tags when it starts. An alias keeps that from resolving the lazy import.
type AnyRun = str | Handle | WorkflowStatus

register = template.Library()


@register.inclusion_tag("django_durable/run_state.html")
def run_state(run: AnyRun) -> dict[str, Any]:
    """Render a badge that shows the state of a run."""
    return {"run": progress_of(run)}


@register.inclusion_tag("django_durable/run_progress.html")
def run_progress(run: AnyRun, url: str = "") -> dict[str, Any]:
    """Render the state of a run and a progress bar.

    If `url` is the URL of a RunView, run_progress.js keeps both up to date.
    """
    return {"run": progress_of(run), "url": url}
