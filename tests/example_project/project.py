"""Runs the example project in subprocesses."""

import json
import os
import subprocess
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

import psycopg
from psycopg import sql

from django_durable.workflows.runtime import guards

MANAGE = Path(__file__).parents[2] / "example_project" / "manage.py"


def is_about_project_code(record: Mapping[str, Any]) -> bool:
    # "blocked_loop" measures real time, which pydantic-ai's own work can exceed on a busy machine.
    return record["logger"] == guards.logger.name and record.get("event") != "blocked_loop"


class Shop(NamedTuple):
    """The example project, with its own database and files."""

    url: str
    files: Path

    def environ(self, changes: Mapping[str, str]) -> dict[str, str]:
        foreign = ("DJANGO_", "DURABLE_", "SHOP_")
        kept = {key: value for key, value in os.environ.items() if not key.startswith(foreign)}
        return {**kept, "DATABASE_URL": self.url, "SHOP_FILES": str(self.files), **changes}

    def start(self, *command: str, **changes: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [sys.executable, MANAGE, *command],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            env=self.environ(changes),
        )

    def run(self, *command: str, **changes: str) -> tuple[int, str]:
        process = self.start(*command, **changes)
        output, _ = process.communicate()
        return process.returncode, output

    def count(self, table: str) -> int:
        with psycopg.connect(self.url) as connection:
            query = sql.SQL("SELECT FROM {}").format(sql.Identifier(table))
            return connection.execute(query).rowcount

    def query(self, query: str) -> list[tuple[Any, ...]]:
        with psycopg.connect(self.url) as connection:
            return connection.execute(query).fetchall()

    def shell(self, code: str) -> None:
        status, output = self.run("shell", "--command", code)
        assert status == 0, output

    def finish_runs(self, *, waiting: list[tuple[str, str, str]] | None = None) -> list[str]:
        """Run a worker until only the `waiting` runs are left. Return its warnings about the shop's code."""
        log = self.files / "worker.log"
        command = [sys.executable, MANAGE, "run_queues", "--no-reload", "--no-scheduler", "--format=json"]
        environ = self.environ({"SHOP_GATEWAY_SECONDS": "0"})
        unfinished = "SELECT id, name, status FROM durable_workflow_status WHERE completed_at IS NULL"
        with (
            log.open("w") as file,
            subprocess.Popen(command, stdout=file, stderr=file, env=environ) as worker,
        ):
            try:
                deadline = time.monotonic() + 240
                while (runs := self.query(unfinished)) != (waiting or []):
                    assert worker.poll() is None, log.read_text()
                    assert time.monotonic() < deadline, runs
                    time.sleep(0.2)
            finally:
                worker.terminate()
        records = [json.loads(line) for line in log.read_text().splitlines()]
        assert records
        return [record["message"] for record in records if is_about_project_code(record)]
