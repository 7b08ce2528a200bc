"""The test settings, with DurableBackend as the task backend."""

from tests.settings import *  # noqa: F403 - settings are what a module holds

DURABLE = {"NOTIFY": False}  # The tests allow an enqueue one query, and the notification is a second.
TASKS = {"default": {"BACKEND": "tests.system.upstream_suites.backends.DatabaseBackend"}}
