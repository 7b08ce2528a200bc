"""Runs that look as if a worker of an earlier release had begun them."""

from uuid import uuid4

from django_durable.models import WorkflowStatus


def make_lenient(run):
    """Let the run's function use the database, and return the run."""
    WorkflowStatus.objects.filter(pk=run.id).update(is_strict=False, last_executor=uuid4())
    return run
