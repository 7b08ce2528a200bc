"""Base classes for the pages that edit queues, limits and schedules.

Such a page may have been open for hours while others changed the row. So each form carries the values that it
has shown, and saves only those that its user has changed.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, ClassVar

from django import forms
from django.contrib import messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.utils import unquote
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from django_durable.admin.base import DurableAdmin
from django_durable.database import statements

if TYPE_CHECKING:
    ModelForm = forms.ModelForm[Any]
else:
    ModelForm = forms.ModelForm


class EditForm(ModelForm):
    """A form that applies its user's changes to the row as it is now, and reports those that conflict."""

    # The fields of a group have one meaning together, so two users' changes to them aren't combined.
    groups: ClassVar[list[tuple[str, ...]]] = []

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.kept: list[str] = []  # the fields that only someone else has changed
        for field in self.fields.values():
            field.show_hidden_initial = not self.instance._state.adding
            # Back would put old input into a fresh page, where it would pass for a new change.
            field.widget.attrs["autocomplete"] = "off"

    def full_clean(self) -> None:
        if not self.is_bound or self.instance._state.adding:
            super().full_clean()
            return
        conflicts = self._merge()
        super().full_clean()
        for name in conflicts:
            text = _(
                "Someone else has changed this to “%(value)s” since you opened the page. Nothing was saved. "
                "Check the values below, and save again."
            )
            self.add_error(name, text % {"value": _format_current(self[name]) or _("empty")})
        if self.errors:
            self.instance.refresh_from_db()  # The rest of the page must not describe the refused values.

    def _merge(self) -> list[str]:
        """Give the fields that the user has left alone their current values. Return those that conflict."""
        edited = {name for name in self.fields if _is_edited(self[name])}
        overtaken = [name for name in self.fields if _is_overtaken(self[name])]
        conflicts = [name for name in overtaken if edited.intersection(self._get_group(name))]
        self.kept = [name for name in overtaken if name not in conflicts]
        data: Any = self.data.copy()  # type: ignore[attr-defined]
        for field in self:
            # From now on, `changed_data` and the next submission are compared with the current row.
            data[field.html_initial_name] = _format_current(field)
            if field.name not in edited:
                data[field.html_name] = _format_current(field)
        self.data = data
        return conflicts

    def _get_group(self, name: str) -> tuple[str, ...]:
        return next((group for group in self.groups if name in group), (name,))

    def _post_clean(self) -> None:
        """Validate the model only if it has all the values, or it would report a refused one as missing."""
        if not self.errors:
            super()._post_clean()  # type: ignore[misc]


def _format_current(field: forms.BoundField) -> str:
    return "" if field.initial is None else str(field.field.prepare_value(field.initial))


def _get_shown(field: forms.BoundField) -> Any:
    """Return the text that the field had when the page was rendered."""
    return field.form.data.get(field.html_initial_name, _format_current(field))


def _is_edited(field: forms.BoundField) -> bool:
    if field.field.widget.value_omitted_from_data(field.form.data, field.form.files, field.html_name):
        return False
    try:
        return field.field.has_changed(field.field.to_python(_get_shown(field)), field.data)
    except forms.ValidationError:
        return True


def _is_overtaken(field: forms.BoundField) -> bool:
    """Return whether the row now has a value that the user has neither seen nor entered."""
    return all(field.field.has_changed(field.initial, text) for text in (_get_shown(field), field.data))


class EditableAdmin(DurableAdmin):
    """A ModelAdmin with an `EditForm`. It also explains which rows are gone, and which can't be deleted."""

    form = EditForm
    delete_confirmation_template = "admin/durable/delete_row.html"
    delete_selected_confirmation_template = "admin/durable/delete_rows.html"

    def change_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        """Lock the row, so that it can't change between the form's comparison and its save."""
        key = unquote(object_id)
        with transaction.atomic(self.using):
            if request.method == "POST" and statements.is_storable(key):
                list(self.model.objects.using(self.using).filter(pk=key).select_for_update(no_key=True))
            return super().change_view(request, object_id, *args, **kwargs)

    def save_form(self, request: HttpRequest, form: EditForm, change: bool) -> Any:
        if form.kept:
            text = _("These fields have changed since you opened the page, and keep their new values: %s.")
            self.message_user(request, text % ", ".join(str(form[name].label) for name in form.kept))
        return super().save_form(request, form, change)

    def response_action(
        self, request: HttpRequest, queryset: QuerySet[Any], *args: Any, **kwargs: Any
    ) -> HttpResponse | None:
        selected = set(filter(statements.is_storable, request.POST.getlist(ACTION_CHECKBOX_NAME)))
        found = self.model.objects.using(self.using).filter(pk__in=selected).values_list("pk", flat=True)
        for key in sorted(selected.difference(found)):
            self.report_deleted(request, key)
        return super().response_action(request, queryset, *args, **kwargs)

    def report_deleted(self, request: HttpRequest, key: str) -> None:
        text = _("%(kind)s '%(name)s' no longer exists.") % {"kind": self.opts.verbose_name, "name": key}
        self.message_user(request, text, messages.ERROR)

    def get_deleted_objects(self, objs: Any, request: HttpRequest) -> Any:
        """Give the reason for each row that has to stay, for which Django would blame the permissions."""
        deleted, counts, _lacking, _protected = super().get_deleted_objects(objs, request)
        kept = [(row, reason) for row in objs if (reason := self.find_reason_to_keep(row))]
        return deleted, counts, set(), kept

    def find_reason_to_keep(self, row: Any) -> str:
        """Return why the row can't be deleted, or "" if it can."""
        raise NotImplementedError
