"""Runs that look as if a worker of an earlier release had begun them."""

from uuid import uuid4

from django_durable.models import WorkflowStatus


def make_lenient(run):
    """Let the run's function use the database, as before 0.12.0, and return the run."""
    WorkflowStatus.objects.filter(pk=run.id).update(rules=None, is_strict=False, last_executor=uuid4())
    return run


def begin_in_0_12(run):
    """Let the run's function have effects other than queries, and return the run."""
    WorkflowStatus.objects.filter(pk=run.id).update(rules=None, is_strict=True)
    return run
