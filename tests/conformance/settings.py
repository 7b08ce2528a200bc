"""The test settings, with DurableBackend as the task backend."""

from __future__ import annotations

from tests.settings import *  # noqa: F403 - settings are what a module holds

TASKS = {"default": {"BACKEND": "tests.conformance.backends.DatabaseBackend"}}
