"""Base classes for the pages that edit queues, limits and schedules.

Such a page may have been open for hours while others changed the row. So each form carries the values that it
has shown, and saves only those that its user has changed.
"""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any, ClassVar

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.utils import unquote
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST

from django_durable.admin.base import DurableAdmin, log, may, require
from django_durable.admin.display import back
from django_durable.database import statements
from django_durable.exceptions import DurableError, InvalidSchedule
from django_durable.models.base import Declarable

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
    """A ModelAdmin with an `EditForm`. A row is read-only while the code or the settings declare it."""

    form = EditForm
    delete_confirmation_template = "admin/durable/delete_row.html"
    delete_selected_confirmation_template = "admin/durable/delete_rows.html"
    buttons: ClassVar[list[str]] = []  # the actions that also have a URL for a single row
    button_permission: ClassVar[str]

    def has_change_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return not self.explain_read_only(obj) and super().has_change_permission(request, obj)

    def has_button_permission(self, request: HttpRequest) -> bool:
        return may(request, self.button_permission)

    def get_urls(self) -> list[Any]:
        view = require_POST(self._apply_button)
        own = [self.build_route(name, f"<path:key>/{name}/", view, action=name) for name in self.buttons]
        return own + super().get_urls()

    def _apply_button(self, request: HttpRequest, key: str, action: str) -> HttpResponse:
        require(request, self.button_permission)
        row, model = self.get_object(request, unquote(key)), str(self.opts.model_name)
        if row is None:
            self._report_deleted(request, unquote(key))
            return redirect(back(request, self.links.to(model)))
        getattr(self, action)(request, [row])
        return redirect(back(request, self.links.to(model, row.pk)))

    def change_rows(
        self,
        request: HttpRequest,
        rows: Iterable[Any],
        change: Callable[[str], object],
        logged: str,
        done: str,
        unchanged: str = "",
    ) -> None:
        """Call a function such as `schedules.pause()` with the name of each row, and tell the user.

        `logged` is the entry in the history. The message is `done`, or `unchanged` if the result is false.
        """
        for row in rows:
            try:
                has_changed = change(row.name)
            except DurableError as refusal:
                messages.error(request, f"{row.name}: {explain_refusal(refusal)}")
                continue
            if has_changed:
                log(request, [row], logged)
                messages.success(request, done % {"name": row.name})
            else:
                messages.error(request, unchanged % {"name": row.name})

    def change_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        """Lock the row, so that it can't change between the form's comparison and its save."""
        with transaction.atomic(self.using):
            row = self._lock_submitted_row(request, object_id)
            if row and self.has_change_permission(request) and (reason := self.explain_read_only(row)):
                return self._refuse(request, row, reason)
            return super().change_view(request, object_id, *args, **kwargs)

    def delete_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        with transaction.atomic(self.using):
            row = self._lock_submitted_row(request, object_id)
            if row and self.has_delete_permission(request) and not self.has_delete_permission(request, row):
                return self._refuse(request, row, self.find_reason_to_keep(row))
            return super().delete_view(request, object_id, *args, **kwargs)

    def _lock_submitted_row(self, request: HttpRequest, object_id: str) -> Any:
        key = unquote(object_id)
        if request.method != "POST" or not statements.is_storable(key):
            return None
        return self.model.objects.using(self.using).filter(pk=key).select_for_update(no_key=True).first()

    def _refuse(self, request: HttpRequest, row: Any, reason: str) -> HttpResponse:
        """Answer a form whose row has been declared since its page was opened."""
        text = _("Nothing was changed.")
        self.message_user(request, f"{text} {reason}", messages.ERROR)
        return redirect(self.links.to(str(self.opts.model_name), row.pk))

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
            self._report_deleted(request, key)
        return super().response_action(request, queryset, *args, **kwargs)

    def _report_deleted(self, request: HttpRequest, key: str) -> None:
        text = _("%(kind)s '%(name)s' no longer exists.") % {"kind": self.opts.verbose_name, "name": key}
        self.message_user(request, text, messages.ERROR)

    def get_deleted_objects(self, objs: Any, request: HttpRequest) -> Any:
        """Give the reason for each row that has to stay, for which Django would blame the permissions."""
        deleted, counts, _lacking, _protected = super().get_deleted_objects(objs, request)
        kept = [(row, reason) for row in objs if (reason := self.find_reason_to_keep(row))]
        return deleted, counts, set(), kept

    def explain_read_only(self, row: Any) -> str:
        """Return why the row can't be edited, or "" if it can or `row` is None."""
        raise NotImplementedError

    def find_reason_to_keep(self, row: Any) -> str:
        """Return why the row can't be deleted, or "" if it can."""
        raise NotImplementedError


class DeclarableAdmin(EditableAdmin):
    """A ModelAdmin for queues and limits, which the settings may declare."""

    def has_delete_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return not self.explain_read_only(obj) and super().has_delete_permission(request, obj)

    def find_reason_to_keep(self, row: Any) -> str:
        return self.explain_read_only(row)

    def explain_read_only(self, row: Declarable | None) -> str:
        if row is None or not row.declared_in:
            return ""
        return _("These limits are declared in %s. Change them there, and run migrate.") % row.declared_in

    @admin.display(description=gettext_lazy("defined in"))
    def owner(self, obj: Any) -> str:
        return _("settings") if obj.is_in_settings else _("code") if obj.code_owned else _("database")


def explain_refusal(refusal: Exception) -> str:
    return str(capfirst(refusal.reason)) if isinstance(refusal, InvalidSchedule) else str(refusal)
