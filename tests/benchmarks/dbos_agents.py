"""Runs the agents of `agents --scripted` on DBOS in a separate process, and prints the elapsed time.

With `queued`, another process enqueues all of them in one transaction and waits for their end, as for this
package. With `started`, each is started directly once the start before it has returned.
"""

import asyncio
import os
import subprocess
import sys
import time

from dbos import DBOS, DBOSClient
from pydantic_ai import Agent, Tool
from pydantic_ai.durable_exec.dbos import DBOSDurability
from pydantic_ai.models.function import FunctionModel
from sqlalchemy import create_engine, text

from tests.benchmarks.crew import time_until
from tests.benchmarks.scripted_agents import look_up, respond

GLANCE = 0.1
LONGEST = 200.0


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
    DBOS.register_queue("agents", polling_interval_sec=GLANCE)
    return float(subprocess.check_output([sys.executable, "-m", __spec__.name, str(count), "client"]))


def enqueue_and_wait(count: int) -> float:
    """The seconds from the commit of the enqueues to the last result."""
    url = os.environ["DBOS_DATABASE_URL"]
    client = DBOSClient(system_database_url=url)
    with create_engine(url.replace("postgresql://", "postgresql+psycopg://")).connect() as connection:
        for _ in range(count):
            client.enqueue_in_transaction(
                connection, {"workflow_name": "scripted_agent", "queue_name": "agents"}
            )
        connection.commit()
        ended = text("SELECT count(*) FROM dbos.workflow_status WHERE status = 'SUCCESS'")
        return time_until(lambda: connection.scalar(ended) == count, LONGEST, GLANCE)


async def started(count: int) -> float:
    """The seconds from the first start to the last result."""
    began = time.monotonic()
    handles = [await DBOS.start_workflow_async(scripted_agent) for _ in range(count)]
    answers = await asyncio.gather(*(handle.get_result() for handle in handles))
    assert answers == ["done"] * count
    return time.monotonic() - began


def main(count: int, how: str) -> float:
    if how == "client":
        return enqueue_and_wait(count)
    DBOS(
        config={
            "name": "scripted",
            "system_database_url": os.environ["DBOS_DATABASE_URL"],
            "run_admin_server": False,
        }
    )
    DBOS.launch()
    try:
        return queued(count) if how == "queued" else asyncio.run(started(count))
    finally:
        DBOS.destroy()


if __name__ == "__main__":
    print(main(int(sys.argv[1]), sys.argv[2]))
