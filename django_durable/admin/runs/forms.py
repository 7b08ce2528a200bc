"""The forms of the commands on runs."""

import json
from inspect import Signature
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from django_durable.declarations.registry import workflows
from django_durable.inspection.arguments import read_call
from django_durable.inspection.payloads import check_edited
from django_durable.runs.tasks import find_task


class JSONTextField(forms.CharField):
    """A field for any JSON value. Django's JSONField takes "", {} and null for a missing one."""

    widget = forms.Textarea
    default_error_messages = {
        "invalid": gettext_lazy('Enter valid JSON. Text needs double quotes, as in "yes".'),
        "surrogate": gettext_lazy("This contains half of a Unicode character, which cannot be stored."),
    }

    def clean(self, value: Any) -> Any:
        text = super().clean(value)
        try:
            parsed = json.loads(text)
            json.dumps(parsed, ensure_ascii=False).encode()
        except UnicodeEncodeError:
            raise forms.ValidationError(self.error_messages["surrogate"], "surrogate") from None
        except ValueError, RecursionError:
            raise forms.ValidationError(self.error_messages["invalid"], "invalid") from None
        return parsed


class ReasonForm(forms.Form):
    reason = forms.CharField(required=False, label=gettext_lazy("Reason (optional)"), max_length=300)


class MessageForm(ReasonForm):
    """A form for sending a message to a run, or for approving or denying an agent's tool call.

    The buttons for a call set `is_decision`. The `reason` field is used only when a call is denied.
    """

    topic = forms.CharField(required=False, label=gettext_lazy("Topic"), max_length=200)
    message = JSONTextField(label=gettext_lazy("Message, as JSON"))
    is_decision = forms.BooleanField(required=False, widget=forms.HiddenInput)


class ArgumentsForm(forms.Form):
    """Edits the `stored` arguments of a workflow or task, which have the keys `args` and `kwargs`."""

    arguments = JSONTextField(
        label=gettext_lazy("Arguments, as JSON"),
        widget=forms.Textarea(attrs={"rows": 16, "spellcheck": "false"}),
    )

    def __init__(self, data: Any, name: str, stored: Any) -> None:
        text = json.dumps(stored, indent=2, ensure_ascii=False).encode(errors="backslashreplace").decode()
        super().__init__(data, initial={"arguments": text})
        self.name, self.stored = name, stored

    def clean_arguments(self) -> dict[str, Any]:
        given = self.cleaned_data["arguments"]
        if not (
            isinstance(given, dict)
            and given.keys() <= {"args", "kwargs"}
            and isinstance(given.get("args", []), list)
            and isinstance(given.get("kwargs", {}), dict)
        ):
            raise forms.ValidationError(_('Enter {"args": […], "kwargs": {…}}.'))
        check_edited(given, self.stored)
        call = {"args": given.get("args", []), "kwargs": given.get("kwargs", {})}
        self._check_fit(call)
        return call

    def _check_fit(self, given: dict[str, Any]) -> None:
        parameters, call = workflows.list_parameters(self.name), read_call(given)
        if parameters is None or call is None:  # This server doesn't have the code, or can't read the call.
            return
        declaration: Any = find_task(self.name)
        if declaration and hasattr(declaration.task.func, "__wrapped__"):
            return  # A decorator may supply some of the arguments.
        try:
            Signature(parameters).bind(*call.args, **dict.fromkeys(call.kwargs))
        except TypeError:
            function = f"{self.name}({', '.join(each.name for each in parameters)})"
            text = _("These arguments don't fit the function %(function)s.")
            raise forms.ValidationError(text, params={"function": function}) from None
