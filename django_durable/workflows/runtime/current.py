"""Holds the run whose code is executing. Read it through the functions in `context`, which imports this."""

from contextvars import ContextVar
from typing import Any

run_here: ContextVar[Any] = ContextVar("durable_workflow", default=None)  # a WorkflowContext, or None
