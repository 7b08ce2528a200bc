"""Permission checks for the admin's commands and for viewing payloads."""

from __future__ import annotations

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest

from django_durable.models import WorkflowStatus


def may(request: HttpRequest, permission: str) -> bool:
    """Whether the user has a permission of the app, by its codename."""
    return bool(request.user.has_perm(f"{WorkflowStatus._meta.app_label}.{permission}"))


def require(request: HttpRequest, *permissions: str) -> None:
    """Raise PermissionDenied unless the user has all of the permissions."""
    if not all(may(request, permission) for permission in permissions):
        raise PermissionDenied
