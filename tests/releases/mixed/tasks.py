from uuid import UUID

from django_durable import __version__, send
from django_durable.tasks import task
from tests.releases.mixed.workflows import once


@task(takes_context=True, max_attempts=3, interval=600)
def relay(context, attempts):
    """Send a message and enqueue a workflow for other runs in each attempt. Only the last one succeeds."""
    for run in attempts[context.attempt - 1]:
        send(run, None, "paid")
        once.enqueue(f"job {run}")
    if context.attempt < len(attempts):
        raise ConnectionError
    return __version__


@task(unique=True, name="mixed.tidy")
def tidy(key):
    return __version__


@task
def ask_to_tidy(number):
    return tidy.enqueue(UUID(int=number)).id
