"""The admin's form for a schedule, which saves through `schedules.set()`."""

import json
from datetime import timedelta
from typing import Any

from django import forms
from django.db import transaction
from django.utils.timezone import get_default_timezone_name
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.admin.editing import EditForm, explain_refusal
from django_durable.database import routing
from django_durable.exceptions import DurableError
from django_durable.models.schedule import Schedule
lazy from django_durable import schedules
lazy from django_durable.inspection.payloads import check_edited
lazy from django_durable.payloads import serializer
lazy from django_durable.schedules.firing import schedulable_names

ARGUMENTS = ("positional", "arguments")


class ArgumentsField(forms.JSONField):
    """A field for JSON of one type, such as a list. `message` is the error for any other value."""

    def __init__(self, kind: type, label: Any, message: Any) -> None:
        widget = forms.Textarea({"rows": 2})
        super().__init__(label=label, required=False, widget=widget, error_messages={"invalid": message})
        self.kind = kind

    def to_python(self, value: Any) -> Any:
        parsed = super().to_python(value and value.strip())
        if parsed is not None and not isinstance(parsed, self.kind):
            raise forms.ValidationError(self.error_messages["invalid"], "invalid")
        return parsed or self.kind()

    def prepare_value(self, value: Any) -> str:
        """Escape lone surrogates, which JSON can contain and a page can't."""
        text = "" if value is None else str(super().prepare_value(value))
        return text.encode(errors="backslashreplace").decode()


class ScheduleForm(EditForm):
    """The form for a schedule. It offers the workflows that have `schedulable=True`."""

    groups = [("workflow", *ARGUMENTS), ("cron", "interval", "zone")]

    workflow = forms.ChoiceField(
        label=gettext_lazy("Workflow"),
        help_text=gettext_lazy("Only workflows and tasks with schedulable=True are listed."),
    )
    positional = ArgumentsField(
        list,
        gettext_lazy("Positional arguments (JSON)"),
        gettext_lazy('Enter a list in JSON, such as [42, "eu"].'),
    )
    arguments = ArgumentsField(
        dict,
        gettext_lazy("Keyword arguments (JSON)"),
        gettext_lazy('Enter an object in JSON, such as {"shop": 42}.'),
    )

    class Meta:
        model = Schedule
        fields = ["name", "workflow", "cron", "interval", "zone", "catch_up", "jitter"]
        help_texts = {
            "cron": gettext_lazy(
                "For example, 0 3 * * * means every day at 03:00. Leave it empty to use an interval."
            ),
            "interval": gettext_lazy("For example, 90s, 15m or 1h30m."),
            "zone": gettext_lazy(
                "The time zone of the cron expression. Leave it empty to use the project's."
            ),
            "jitter": gettext_lazy("Delays each run by a random time of up to this duration."),
        }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        row = self.instance
        fields: dict[str, Any] = self.fields
        for name in set(ARGUMENTS).difference(self._meta.fields or ()):  # The page doesn't show them.
            del fields[name]
        if "zone" not in fields:  # The page is read-only.
            return
        fields["workflow"].choices = [
            (name, name) for name in sorted({*schedulable_names(), row.workflow} - {""})
        ]
        fields["jitter"].may_be_zero = True
        fields["zone"].required = False
        stored = serializer.convert_to_json(row.input, row.serialization)
        self._stored = json.loads(stored) if stored else {}
        self.initial |= {  # type: ignore[operator]
            "positional": self._stored.get("args", []),
            "arguments": self._stored.get("kwargs", {}),
            "jitter": row.jitter or None,
            "zone": row.zone if row.cron else (kwargs.get("initial") or {}).get("zone", ""),
        }

    def clean_positional(self) -> Any:
        check_edited(self.cleaned_data["positional"], self._stored)
        return self.cleaned_data["positional"]

    def clean_arguments(self) -> Any:
        check_edited(self.cleaned_data["arguments"], self._stored)
        return self.cleaned_data["arguments"]

    def clean(self) -> dict[str, Any]:
        super().clean()
        given = self.cleaned_data
        if given.keys() >= {"cron", "interval", "zone"}:
            self._check_times(given["cron"], given["interval"], given["zone"])
        if given.get("zone") == "":
            given["zone"] = get_default_timezone_name()
        return given

    def _check_times(self, cron: str, interval: timedelta | None, zone: str) -> None:
        if interval is None:
            if not cron:
                self.add_error("cron", _("A schedule needs a cron expression or an interval."))
        elif cron:
            text = _("A cron expression and an interval are mutually exclusive. Clear one of them.")
            self.add_error("interval", text)
        elif interval < timedelta(seconds=1):
            self.add_error("interval", _("Enter an interval of at least one second."))
        elif zone.upper() not in ("", "UTC"):
            text = _("An interval doesn't follow a time zone. Clear this field, or use a cron expression.")
            self.add_error("zone", text)

    def _post_clean(self) -> None:
        """Validate the schedule by saving it in a transaction that is rolled back."""
        super()._post_clean()
        if not self.errors:
            try:
                with transaction.atomic(using=routing.current()):
                    self.set()
                    transaction.set_rollback(True, using=routing.current())
            except (DurableError, TypeError) as refusal:
                self.add_error(None, explain_refusal(refusal))

    def _get_changes(self) -> dict[str, Any]:
        """Return the workflow and the arguments for `schedules.set()`, but only those that have changed."""
        given, changed = self.cleaned_data, self.changed_data
        changes = {"workflow": given["workflow"]} if "workflow" in changed or "name" in given else {}
        if set(ARGUMENTS).intersection(changed):
            call = json.dumps({"args": given["positional"], "kwargs": given["arguments"]})
            changes["args"], changes["kwargs"] = serializer.decode_call(call, "json")
        return changes

    def set(self) -> Schedule:
        given = self.cleaned_data
        return schedules.set(
            self.instance.name,
            cron=given["cron"] or None,
            every=given["interval"],
            timezone=given["zone"] if given["cron"] else None,
            catch_up=given["catch_up"],
            jitter=(given["jitter"] or timedelta()) if "jitter" in self.changed_data else None,
            **self._get_changes(),
        )
