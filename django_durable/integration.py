"""The internals that the apps in `contrib/` may use. They are not public, and any release may change them."""

from __future__ import annotations

from django_durable.conf import settings
from django_durable.workflows.steps.fork_server import is_supported as can_fork

__all__ = ["can_fork", "settings"]
