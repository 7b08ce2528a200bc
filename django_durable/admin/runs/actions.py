"""The admin's commands on runs, and the views that apply them to one run."""

from __future__ import annotations

import json
import logging
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple

from django import forms
from django.contrib import messages
from django.contrib.admin.utils import unquote
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from django_durable import api, control
from django_durable.admin.base import log, require
from django_durable.admin.display import WORDS, Links, with_query
from django_durable.admin.runs.payloads import check_edited
from django_durable.core.options import Options
from django_durable.core.states import TRANSITIONS, Status
from django_durable.database import routing, statements
from django_durable.database.errors import is_unavailable
from django_durable.database.retry import is_conflict, is_locked, run_in_transaction
from django_durable.exceptions import DurableError, TransitionRefused, WorkflowNotFound
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.redaction import redacts

BATCH = 1000  # runs per statement, so that locks are held only briefly
# The maximum number of tracebacks logged per batch, because one cause may make all of its runs fail.
MOST_TRACEBACKS = 3

LONGEST_ARGUMENTS = 100_000  # the maximum number of characters that can be edited in a form
KEPT = ("queue", "priority", "partition_key", "limit_key", "app_version", "max_attempts", "timeout")

logger = logging.getLogger("django_durable.admin")


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandInput:
    """The user who issues a command, and its parameters."""

    by: str
    from_step: int = 1


@dataclass(frozen=True, slots=True, kw_only=True)
class RunCommand:
    """A command that can be applied to runs.

    `name` appears in URLs, and `does` explains the command's effect on the confirmation page.
    """

    name: str
    permission: str
    label: Any
    done: Any
    does: Any
    sources: frozenset[Status]
    act: Callable[[list[str], CommandInput], list[str]]

    def allows(self, status: str) -> bool:
        return status in self.sources

    def fits_list(self, status: str | None) -> bool:
        """Return whether a list with this status filter can contain runs that the command applies to."""
        return status is None or status not in WORDS or self.allows(status)

    def why_not(self, status: str) -> str:
        """Return why the command does not apply to this status, or an empty string if it does."""
        if self.allows(status):
            return ""
        fit = ", ".join(str(WORDS[each]).lower() for each in Status if each in self.sources)
        now = str(WORDS[Status(status)]).lower() if status in WORDS else status
        return _("This is for runs that are: %(fit)s. This one is: %(now)s.") % {"fit": fit, "now": now}


def _cancel(ids: list[str], order: CommandInput) -> list[str]:
    return control.cancel(ids, reason=f"cancelled in the admin by {order.by}", cascade=True)


COMMANDS = {
    command.name: command
    for command in (
        RunCommand(
            name="retry",
            permission="retry_workflow",
            label=gettext_lazy("Retry"),
            done=gettext_lazy("queued again"),
            does=gettext_lazy(
                "Each goes on from the step that failed; steps that succeeded are not repeated."
            ),
            sources=TRANSITIONS["retry"][0],
            act=lambda ids, order: control.retry(ids),
        ),
        RunCommand(
            name="resume",
            permission="resume_workflow",
            label=gettext_lazy("Resume"),
            done=gettext_lazy("resumed"),
            does=gettext_lazy("Each goes to the end of its queue, and continues where it was."),
            # Queued runs are excluded, because they would lose their position in the queue.
            sources=TRANSITIONS["resume"][0] - {Status.ENQUEUED},
            act=lambda ids, order: control.resume(ids),
        ),
        RunCommand(
            name="start_now",
            permission="resume_workflow",
            label=gettext_lazy("Start now"),
            done=gettext_lazy("started now"),
            does=gettext_lazy("Each is queued at once, without waiting for its start time."),
            sources=frozenset({Status.DELAYED}),
            act=lambda ids, order: control.set_delay(ids, delay=0),
        ),
        RunCommand(
            name="fork",
            permission="fork_workflow",
            label=gettext_lazy("Fork"),
            done=gettext_lazy("forked"),
            does=gettext_lazy(
                "A copy of each starts at the step that you name, with the results of the steps before it. "
                "The originals stay as they are."
            ),
            sources=frozenset(Status),
            act=lambda ids, order: control.fork(ids, from_step=order.from_step),
        ),
        RunCommand(
            name="cancel",
            permission="cancel_workflow",
            label=gettext_lazy("Cancel"),
            done=gettext_lazy("cancelled"),
            does=gettext_lazy("Each ends, and so do the runs that it started. Running steps are not undone."),
            sources=TRANSITIONS["cancel"][0],
            act=_cancel,
        ),
    )
}


class CommandResult(NamedTuple):
    """The result of a command.

    `ids` lists the runs that it changed, and `failed` those for which it failed. `left` counts the remaining
    runs by status.
    """

    ids: list[str]
    left: Counter[str]
    failed: list[str]


def carry_out(command: RunCommand, ids: Sequence[str], order: CommandInput, using: str) -> CommandResult:
    """Apply the command, in order, to the runs whose status allows it."""
    runs = WorkflowStatus.objects.using(using)
    result = CommandResult([], Counter(), [])
    for start in range(0, len(ids), BATCH):
        batch = ids[start : start + BATCH]
        fit = set(runs.filter(pk__in=batch, status__in=command.sources).values_list("pk", flat=True))
        _apply(command, [each for each in batch if each in fit], order, using, result)
    others = list(set(ids).difference(result.ids, result.failed))
    result.left.update(runs.filter(pk__in=others).values_list("status", flat=True))
    return result


def _apply(
    command: RunCommand, batch: list[str], order: CommandInput, using: str, result: CommandResult
) -> None:
    """Apply the command to a batch of runs, and add the outcome to `result`.

    After an error, try each half of the batch separately to find the runs that cause it.
    """
    parts = [batch] if batch else []
    while parts:
        part = parts.pop()
        try:
            result.ids.extend(run_in_transaction(partial(_changed, command, part, order), using))
        except Exception as error:
            if is_unavailable(error) or is_conflict(error) or is_locked(error):
                raise  # No run caused this error. In a bulk change, the worker retries the whole step.
            if half := len(part) // 2:
                parts += [part[half:], part[:half]]
                continue
            result.failed.extend(part)
            logger.error(
                "%s failed for run %s: %s",
                command.name,
                part[0],
                type(error).__name__,
                exc_info=len(result.failed) <= MOST_TRACEBACKS and not redacts(),
                extra={"event": "command_failed"},
            )


def _changed(command: RunCommand, batch: list[str], order: CommandInput) -> list[str]:
    try:
        changed = set(command.act(batch, order))
    except (TransitionRefused, WorkflowNotFound):
        # These errors are raised only for a batch of one run. Larger batches skip such runs.
        return []
    return batch if command.name == "fork" else [each for each in batch if each in changed]


def result_messages(command: RunCommand, result: CommandResult) -> Iterator[tuple[int, str]]:
    """Yield the level and text of each result message."""
    changed, left = len(result.ids), result.left
    if changed:
        text = ngettext(
            "%(count)s run %(done)s.",
            "%(count)s runs %(done)s.",
            changed,
        )
        yield messages.SUCCESS, text % {"count": f"{changed:,}", "done": command.done}
    others = left.total()
    if others:
        text = ngettext(
            "%(count)s run was left as it is (%(statuses)s).",
            "%(count)s runs were left as they are (%(statuses)s).",
            others,
        )
        yield messages.WARNING, text % {"count": f"{others:,}", "statuses": by_status(left)}
    if result.failed:
        yield messages.ERROR, failures_in_words(len(result.failed))


def failures_in_words(count: int) -> str:
    return ngettext(
        "The command failed for %(count)s run. The log has the error.",
        "The command failed for %(count)s runs. The log has the errors.",
        count,
    ) % {"count": f"{count:,}"}


def by_status(counts: Counter[str]) -> str:
    return ", ".join(
        f"{count:,} {str(WORDS[Status(status)]).lower()}" for status, count in sorted(counts.items())
    )


class MessageForm(forms.Form):
    topic = forms.CharField(required=False, label=gettext_lazy("Topic"), max_length=200)
    message = forms.JSONField(label=gettext_lazy("Message, as JSON"), initial=dict)


class Indented(json.JSONEncoder):
    """A JSON encoder that indents its output, so that each argument is on its own line."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**{**options, "indent": 2})


class ArgumentsForm(forms.Form):
    """Edits a run's arguments in their stored form, with the keys `args` and `kwargs`."""

    arguments = forms.JSONField(
        label=gettext_lazy("Arguments, as JSON"),
        encoder=Indented,
        widget=forms.Textarea(attrs={"rows": 16, "spellcheck": "false", "class": "durable-json"}),
    )

    def clean_arguments(self) -> dict[str, Any]:
        given = self.cleaned_data["arguments"]
        if not (
            isinstance(given, dict)
            and given.keys() <= {"args", "kwargs"}
            and isinstance(given.get("args", []), list)
            and isinstance(given.get("kwargs", {}), dict)
        ):
            raise forms.ValidationError(_('Give {"args": […], "kwargs": {…}}.'))
        check_edited(given, self.initial["arguments"])
        return {"args": given.get("args", []), "kwargs": given.get("kwargs", {})}


class RunCommands:
    """The views that act on one run. Each requires its own permission and makes changes only on POST."""

    def __init__(self, admin: Any, request: HttpRequest, key: str) -> None:
        self.admin, self.request = admin, request
        self.using = routing.current()
        self.links = Links(admin.admin_site.name)
        require(request, "view_workflowstatus")
        pk = unquote(key)
        rows = WorkflowStatus.objects.using(self.using)
        found = rows.filter(pk=pk).first() if statements.is_storable(pk) else None
        if found is None:
            raise Http404
        self.run: WorkflowStatus = found

    def do(self, name: str) -> HttpResponse:
        """Apply a command, and redirect to the page that had the button."""
        if name not in COMMANDS:
            raise Http404
        require(self.request, COMMANDS[name].permission)
        step = self.request.GET.get("from_step", "1")
        from_step = int(step) if step.isdecimal() and len(step) < 10 else 1
        self.admin.give(self.request, COMMANDS[name], [self.run.pk], from_step)
        return self._back()

    def send(self) -> HttpResponse:
        require(self.request, "send_message")
        form = MessageForm(self.request.POST)
        if form.is_valid():
            try:
                api.send(self.run.pk, form.cleaned_data["message"], form.cleaned_data["topic"] or None)
            except DurableError as refusal:
                form.add_error(None, str(refusal))
        if form.is_valid():
            self._log(_("Sent a message on topic '%(topic)s'.") % {"topic": form.cleaned_data["topic"]})
            self.admin.message_user(self.request, _("The message is sent."), messages.SUCCESS)
        for errors in form.errors.values():
            self.admin.message_user(self.request, " ".join(map(str, errors)), messages.ERROR)
        return self._back()

    def again(self) -> HttpResponse:
        """Let the user edit the arguments and start a new run with them. The original run is unchanged."""
        require(self.request, "fork_workflow", "view_payload")
        if refusal := cannot_run_again(self.run):
            self.admin.message_user(self.request, refusal, messages.ERROR)
            return self._back()
        form = ArgumentsForm(self.request.POST or None, initial={"arguments": _stored(self.run)})
        if self.request.method == "POST" and form.is_valid():
            try:
                return self._start(json.dumps(form.cleaned_data["arguments"]))
            except (DurableError, TypeError, ValueError) as refusal:
                form.add_error("arguments", str(refusal))
        context = {
            **self.admin.admin_site.each_context(self.request),
            "title": _("Run again with other arguments"),
            "opts": WorkflowStatus._meta,
            "run": self.run,
            "form": form,
            "back": self.links.run(self.run.pk),
            "media": self.admin.media,
        }
        return TemplateResponse(self.request, "admin/durable/workflowstatus/again.html", context)

    def _start(self, arguments: str) -> HttpResponse:
        args, kwargs = serializer.decode_call(arguments, self.run.serialization)
        kept = {name: getattr(self.run, name) for name in KEPT}
        options = Options(**kept, attributes=self.run.attributes)
        new = api.enqueue_by_name(self.run.name, *args, options=options, **kwargs)
        self._log(_("Ran again with other arguments as %(id)s.") % {"id": new.id})
        self.run = WorkflowStatus.objects.using(new.using).get(pk=new.id)
        self._log(_("Started from the page of another run, with other arguments."))
        self.admin.message_user(self.request, _("A new run is queued."), messages.SUCCESS)
        # The queue may have moved to another database.
        with routing.DatabaseScope(new.using, pinned=True):
            return redirect(self.links.run(new.id))

    def _log(self, text: str) -> None:
        log(self.request, [self.run], text)

    def _back(self) -> HttpResponse:
        """Redirect to the list if the URL carries its filters, or else to the run's page."""
        filters = self.request.GET.get("list")
        if filters is None:
            return redirect(self.links.run(self.run.pk))
        return redirect(with_query(self.links.runs(), filters))


def cannot_run_again(run: WorkflowStatus) -> str:
    """Return why the run's arguments cannot be edited, or an empty string if they can."""
    if run.serialization != "json":
        return _("Its arguments are not stored as JSON.")
    if redacts():
        return _("This project hides parts of the arguments.")
    if len(run.input) > LONGEST_ARGUMENTS:
        return _("Its arguments are too long for a form.")
    return ""


def _stored(run: WorkflowStatus) -> Any:
    try:
        return json.loads(run.input)
    except (ValueError, RecursionError):
        return {"args": [], "kwargs": {}}
