"""The agents of `agents --scripted` on DBOS's integration, in a process of their own: its figures as JSON.

With `queued`, one transaction enqueues all of them, as for this package. With `started`, each is started
directly once the start before it has returned, so that fewer are under way at a time.
"""

from __future__ import annotations

import asyncio
import json
import os
import sys
import threading
import time

from dbos import DBOS, DBOSClient
from pydantic_ai import Agent, Tool
from pydantic_ai.durable_exec.dbos import DBOSDurability
from pydantic_ai.models.function import FunctionModel
from sqlalchemy import create_engine, text

from tests.benchmarks.crew import rss_mb, threads, until
from tests.benchmarks.scripted_agents import look_up, respond

GLANCE = 0.1
LONGEST = 400.0


scripted = Agent(
    FunctionModel(respond),
    name="scripted",
    tools=[Tool(DBOS.step()(look_up), name="look_up")],
    capabilities=[DBOSDurability()],
)


@DBOS.workflow(name="scripted_agent")
async def scripted_agent() -> str:
    return (await scripted.run("My cup is broken")).output


def queued(count: int) -> float:
    """The seconds from the commit of the enqueues to the last result."""
    url = os.environ["DBOS_DATABASE_URL"]
    DBOS.register_queue("agents", polling_interval_sec=GLANCE)
    client = DBOSClient(system_database_url=url)
    with create_engine(url.replace("postgresql://", "postgresql+psycopg://")).connect() as connection:
        for _ in range(count):
            client.enqueue_in_transaction(
                connection, {"workflow_name": "scripted_agent", "queue_name": "agents"}
            )
        connection.commit()
        ended = text("SELECT count(*) FROM dbos.workflow_status WHERE status = 'SUCCESS'")
        return until(lambda: connection.scalar(ended) == count, LONGEST, GLANCE)


async def started(count: int) -> float:
    """The seconds from the first start to the last result."""
    began = time.monotonic()
    handles = [await DBOS.start_workflow_async(scripted_agent) for _ in range(count)]
    answers = await asyncio.gather(*(handle.get_result() for handle in handles))
    assert answers == ["done"] * count
    return time.monotonic() - began


def main() -> None:
    DBOS(
        config={
            "name": "scripted",
            "system_database_url": os.environ["DBOS_DATABASE_URL"],
            "run_admin_server": False,
        }
    )
    DBOS.launch()
    most, ended = {"threads": 0.0, "rss_mb": 0.0}, threading.Event()

    def look() -> None:
        while not ended.wait(GLANCE):
            most["threads"] = max(most["threads"], threads(os.getpid()) - 1)  # without this one
            most["rss_mb"] = max(most["rss_mb"], rss_mb(os.getpid()))

    looker = threading.Thread(target=look)
    looker.start()
    try:
        count = int(sys.argv[1])
        seconds = queued(count) if sys.argv[2] == "queued" else asyncio.run(started(count))
    finally:
        ended.set()
        looker.join()
        DBOS.destroy()
    print(json.dumps({"seconds": seconds, **most}))


if __name__ == "__main__":
    main()
