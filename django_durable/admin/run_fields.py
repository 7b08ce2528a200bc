"""The fields of a run, as its page shows them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.contrib import admin
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.display import NOTHING, exact, length, status_chip
from django_durable.admin.links import Links
from django_durable.admin.payloads import HIDDEN, INDENTED, Payload
from django_durable.admin.steps import time_of
from django_durable.models import WorkflowStatus
from django_durable.registry import workflows

SHORT = 300  # a payload with more characters is collapsed
LONGEST_SUMMARY = 80


class RunPageFields:
    """A ModelAdmin mixin with the read-only fields of a run's page."""

    admin_site: Any

    @admin.display(description=gettext_lazy("id"))
    def workflow_id(self, run: WorkflowStatus) -> SafeString:
        return format_html("<code>{}</code>", run.id)

    @admin.display(description=gettext_lazy("workflow"))
    def function(self, run: WorkflowStatus) -> SafeString | str:
        if run.name in workflows:
            return run.name
        return format_html('{} <span class="durable-quiet">{}</span>', run.name, _("no code here"))

    @admin.display(description=gettext_lazy("status"))
    def state(self, run: WorkflowStatus) -> SafeString:
        return status_chip(run.status)

    @admin.display(description=gettext_lazy("failed attempts"))
    def attempts(self, run: WorkflowStatus) -> str:
        return _("%(count)s of %(most)s") % {"count": run.attempt, "most": run.max_attempts}

    @admin.display(description=gettext_lazy("took"))
    def duration(self, run: Any) -> str:
        """Show the time from the first start to the end or now, and the part not spent waiting."""
        whole, at_work = time_of(run, run._state.db) or (None, None)
        if at_work == whole:
            return length(whole)
        return _("%(time)s, %(work)s of it at work") % {"time": length(whole), "work": length(at_work)}

    @admin.display(description=gettext_lazy("worker"))
    def executor_id(self, run: WorkflowStatus) -> SafeString:
        return Links(self.admin_site.name).link("executor", run.executor_id)

    @admin.display(description=gettext_lazy("parent"))
    def parent_id(self, run: WorkflowStatus) -> SafeString:
        return Links(self.admin_site.name).link("workflowstatus", run.parent_id)

    @admin.display(description=gettext_lazy("input"))
    def given(self, run: WorkflowStatus) -> SafeString | str:
        return _block(run, "input")

    @admin.display(description=gettext_lazy("output"))
    def result(self, run: WorkflowStatus) -> SafeString | str:
        return _block(run, "output")

    @admin.display(description=gettext_lazy("error"))
    def failure(self, run: WorkflowStatus) -> SafeString | str:
        error = Payload.of(run, "error")
        if error is None:
            return NOTHING
        kind, message, traceback = error.failure(run.name)
        return format_html("<strong>{}</strong>{}{}", kind, _folded(message), _folded(traceback))

    @admin.display(description=gettext_lazy("attributes"))
    def notes(self, run: WorkflowStatus) -> SafeString:
        return _folded(INDENTED.encode(run.attributes))

    @admin.display(description=gettext_lazy("input, output and error"))
    def hidden_data(self, run: WorkflowStatus) -> str:
        return HIDDEN


def filled(run: Any, names: tuple[str, ...]) -> list[str]:
    return [name for name in names if getattr(run, name, None)]


def exactly(name: str) -> Callable[[WorkflowStatus], SafeString | str]:
    """Build a read-only field that shows a datetime with milliseconds, like the times of steps."""

    field: Any = WorkflowStatus._meta.get_field(name)

    @admin.display(description=field.verbose_name)
    def instant(run: WorkflowStatus) -> SafeString | str:
        return exact(getattr(run, name))

    return instant


def _block(run: WorkflowStatus, name: str) -> SafeString | str:
    payload = Payload.of(run, name)
    if payload is None:
        return NOTHING
    return _folded(payload.text(run.name, name))


def _folded(text: str) -> SafeString:
    """Render text; long text is collapsed to its beginning until it is clicked."""
    shown = format_html('<pre class="durable-payload">{}</pre>', text)
    if len(text) <= SHORT:
        return shown
    summary = _("%(beginning)s… (%(count)s characters)") % {
        "beginning": " ".join(text[:SHORT].split())[:LONGEST_SUMMARY],
        "count": f"{len(text):,}",
    }
    return format_html('<details class="durable-fold"><summary>{}</summary>{}</details>', summary, shown)
