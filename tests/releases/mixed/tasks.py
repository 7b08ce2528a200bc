from __future__ import annotations

from django_durable import __version__, recv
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
