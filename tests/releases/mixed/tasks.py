from __future__ import annotations

from django_durable import __version__, recv, send
from django_durable.tasks import task
from tests.releases.mixed.workflows import TOPICS, book, once


@task
def get_release():
    return __version__


@task
def hand_out():
    releases = []
    for topic in TOPICS:
        releases.append(book(f"task {topic}"))
        once.enqueue(f"job {topic}")
        recv(topic)
    return releases


@task(takes_context=True, max_attempts=3, interval=600)
def relay(context, attempts):
    """Send a message to other runs in each attempt, and fail in all attempts but the last."""
    for run in attempts[context.attempt - 1]:
        send(run, None, "paid")
    if context.attempt < len(attempts):
        raise ConnectionError
    return __version__
