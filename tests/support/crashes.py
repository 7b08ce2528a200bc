"""Simulates crashes and outages between the steps of a workflow, where `crash_at` cannot inject one."""

from django.db import connection

from django_durable.testing import drain
from django_durable.testing.faults import Crash
from django_durable.workflows.runtime.context import enclosing_workflow


def die(*_):
    """Crash the worker here, in the way that `crash_at` does."""
    raise Crash(enclosing_workflow().fence)


def lose_connection(*_):
    """Have the server end this thread's connection during a query."""
    connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")


class DieOnce:
    """Called in a body, it crashes the worker the first time."""

    def __init__(self):
        self.alive = True

    def __call__(self):
        if self.alive:
            self.alive = False
            die()

    def then_run(self, handle):
        """Drain, and check that the worker crashed on the way."""
        drain(replay=False)  # The tests count the executions.
        assert not self.alive
        return handle
