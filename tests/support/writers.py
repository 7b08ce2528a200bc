"""A worker's writer for tests that have no worker loop."""

from django_durable.worker.services.base import Service
from django_durable.worker.services.writer import ResultWriter


class StandaloneWriter(ResultWriter, Service):
    """A `ResultWriter` that a test or a `ServiceThread` drives with `tick()`."""

    name = "writer"

    def tick(self) -> float:
        self.write()
        return self.due_in
