"""The settings of the benchmark `servers` and its workers: the queue "second" is on a server of its own."""

import os

from example_project.database import database
from tests.benchmarks.worker_settings import *  # noqa: F403 (settings are read by name)


class SecondServerRouter:
    def db_for_write(self, model: type, queue: str | None = None, **hints: object) -> str | None:
        return "second" if queue == "second" else None


DATABASES["second"] = {**database(os.environ["SECOND_DATABASE_URL"]), "CONN_MAX_AGE": 60}  # noqa: F405
DATABASE_ROUTERS = [SecondServerRouter()]
DURABLE = {"EXTRA_DATABASES": ["second"], "QUEUES": {"second": {}}}
