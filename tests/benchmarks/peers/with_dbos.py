"""The workflows of five steps of the comparison on DBOS."""

from __future__ import annotations

import os
import threading
from functools import cache

from dbos import DBOS, DBOSClient
from sqlalchemy import create_engine

from tests.benchmarks.peers import jobs

URL = os.environ["DATABASE_URL"]
QUEUE = "peers"
VERSION = "1"


@DBOS.step()
def one(number: int) -> int:
    return number


@DBOS.step()
async def one_async(number: int) -> int:
    return number


@DBOS.workflow(name="steps")
def steps() -> None:
    jobs.note_first_call()
    for number in range(jobs.STEPS):
        one(number)


@DBOS.workflow(name="steps_async")
async def steps_async() -> None:
    jobs.note_first_call()
    for number in range(jobs.STEPS):
        await one_async(number)


def _launch() -> None:
    config = {"name": "peers", "system_database_url": URL, "application_version": VERSION}
    DBOS(config={**config, "log_level": "ERROR", "run_admin_server": False})
    DBOS.launch()


def install() -> None:
    _launch()
    DBOS.register_queue(QUEUE, polling_interval_sec=0.1, worker_concurrency=jobs.SLOTS)
    DBOS.destroy()


@cache
def connect() -> DBOSClient:
    return DBOSClient(system_database_url=URL)


def enqueue_many(job: str, count: int) -> None:
    options = {"workflow_name": job, "queue_name": QUEUE, "app_version": VERSION}
    with create_engine(URL.replace("postgresql://", "postgresql+psycopg://")).begin() as connection:
        for _ in range(count):
            connect().enqueue_in_transaction(connection, options)


def work() -> None:
    _launch()
    threading.Event().wait()
