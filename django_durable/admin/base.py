"""Base classes and shared functions of the admin pages."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.admin.widgets import AdminTextInputWidget
from django.contrib.contenttypes.models import ContentType
from django.db import models
from django.http import HttpRequest, HttpResponse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext

from django_durable.admin.databases import in_requested_database
from django_durable.admin.display import LengthField
from django_durable.admin.links import RowLinks, with_dots_restored
from django_durable.database import routing, statements

if TYPE_CHECKING:
    Admin = admin.ModelAdmin[Any]
else:
    Admin = admin.ModelAdmin


class DurableAdmin(Admin):
    """The base ModelAdmin: it shows text fields as one-line inputs and skips the full row count."""

    formfield_overrides = {
        models.TextField: {"widget": AdminTextInputWidget},
        models.DurationField: {"form_class": LengthField},
    }
    show_full_result_count = False

    @property
    def using(self) -> str:
        return routing.current()

    @property
    def urls(self) -> list[Any]:
        patterns = self.get_urls()
        for pattern in patterns:
            if pattern.callback is not None:  # an include() has none
                pattern.callback = with_dots_restored(in_requested_database(self, pattern.callback))
        return patterns

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[RowLinks]:
        return RowLinks

    def get_queryset(self, request: HttpRequest) -> models.QuerySet[Any]:
        return super().get_queryset(request).using(self.using)

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Any:
        if not statements.is_storable(object_id):
            return None
        return super().get_object(request, object_id, from_field)

    def lookup_allowed(self, lookup: str, value: Any, request: HttpRequest) -> bool:
        """Reject lookups with values that PostgreSQL cannot store."""
        texts = value if isinstance(value, list) else [value]
        storable = all(statements.is_storable(str(text)) for text in texts)
        return storable and super().lookup_allowed(lookup, value, request)

    def response_action(
        self, request: HttpRequest, queryset: models.QuerySet[Any], *args: Any, **kwargs: Any
    ) -> HttpResponse | None:
        """Drop selected keys that PostgreSQL cannot store before the action runs."""
        selected = request.POST.getlist(ACTION_CHECKBOX_NAME)
        given: Any = request.POST.copy()
        given.setlist(ACTION_CHECKBOX_NAME, [each for each in selected if statements.is_storable(each)])
        request.POST = given
        return super().response_action(request, queryset, *args, **kwargs)

    def action_checkbox(self, obj: Any) -> SafeString:
        """Build the checkbox directly, because Django's version renders a template for each row."""
        label = format_html(gettext("Select this object for an action - {}"), obj)
        return format_html(
            '<input type="checkbox" name="{}" value="{}" class="action-select" aria-label="{}">',
            ACTION_CHECKBOX_NAME,
            obj.pk,
            label,
        )

    def save_model(self, request: HttpRequest, obj: Any, form: Any, change: bool) -> None:
        obj.save(using=self.using)

    class Media:
        css = {"all": ["django_durable/admin.css"]}


class ReadOnlyAdmin(DurableAdmin):
    """A ModelAdmin for rows that only the engine writes."""

    def has_add_permission(self, request: HttpRequest) -> bool:
        return False

    def has_change_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False

    def has_delete_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        return False


def log(request: HttpRequest, rows: Any, text: str) -> None:
    """Add an entry by the requesting user to the admin history of each row."""
    user: Any = request.user.pk
    LogEntry.objects.log_actions(user, rows, CHANGE, f"{text[0].upper()}{text[1:].rstrip('.')}.")


def log_once(request: HttpRequest, model: type[models.Model], title: str, text: str) -> None:
    """Add one entry to the admin's log for a change of many rows."""
    user: Any = request.user.pk
    LogEntry.objects.create(
        user_id=user,
        content_type=ContentType.objects.get_for_model(model),
        object_id="",  # with None, Django would link to a row called "None"
        object_repr=title[:200],
        action_flag=CHANGE,
        change_message=text,
    )
