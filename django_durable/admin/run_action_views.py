"""Views that act on one run, from its page or from its row in the list."""

from __future__ import annotations

import json
from typing import Any

from django import forms
from django.contrib import messages
from django.contrib.admin.utils import unquote
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable import api
from django_durable.admin.base import log
from django_durable.admin.command_definitions import COMMANDS
from django_durable.admin.links import Links, with_query
from django_durable.admin.payloads import check_edited
from django_durable.admin.permissions import require
from django_durable.database import routing, statements
from django_durable.exceptions import DurableError
from django_durable.models import WorkflowStatus
from django_durable.options import Options
from django_durable.payloads import serializer
from django_durable.payloads.redaction import redacts

LONGEST_ARGUMENTS = 100_000  # characters that a form holds
KEPT = ("queue", "priority", "partition_key", "limit_key", "app_version", "max_attempts", "timeout")


class MessageForm(forms.Form):
    topic = forms.CharField(required=False, label=gettext_lazy("Topic"), max_length=200)
    message = forms.JSONField(label=gettext_lazy("Message, as JSON"), initial=dict)


class Indented(json.JSONEncoder):
    """Writes each argument on a line of its own."""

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
    """The views of one run; each has its own permission and changes something only when posted to."""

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
        """Let the user edit the arguments and start a new run with them; the original is unchanged."""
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
        with routing.DatabaseScope(new.using, pinned=True):  # the queue may have moved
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
    """Return why the run's arguments cannot be edited; empty if they can."""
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
