from __future__ import annotations

from pathlib import Path
from uuid import UUID

from django_durable import __version__, recv, retrieve, send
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


@task(unique=True, name="mixed.tidy")
def tidy(key):
    return __version__


@task
def ask_to_tidy(number):
    return tidy.enqueue(UUID(int=number)).id


@task
def delegate(path):
    """Wait for a part and then for a message. The part's id is stored, as the previous release requires."""
    if not Path(path).exists():
        Path(path).write_text(get_release.enqueue().id)
    release = retrieve(Path(path).read_text()).result()
    recv()
    return [release, __version__]
