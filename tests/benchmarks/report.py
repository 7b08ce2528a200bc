"""Formats benchmark results as a Markdown table or as JSON."""

import json
import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import psycopg

from tests.benchmarks.server import machine


@dataclass
class Report:
    benchmark: str
    rows: list[dict[str, Any]] = field(default_factory=list)
    started_on: str = field(default_factory=machine)

    def add(self, measure: str, value: float, unit: str, **parameters: Any) -> None:
        self.add_row({**parameters, "measure": measure, "value": round(value, 3), "unit": unit})

    def add_row(self, row: dict[str, Any]) -> None:
        self.rows.append(row)
        print("  ", *(f"{name}={found}" for name, found in row.items()), flush=True)

    def write(self, path: str | None) -> None:
        """Print the table; write the JSON if there is a path for it."""
        print(f"\n{self.benchmark}: {self.started_on}; PostgreSQL {postgres_version()}\n")
        print(markdown(self.rows))
        if path:
            Path(path).write_text(json.dumps(self.as_json(), indent=1) + "\n")

    def as_json(self) -> dict[str, Any]:
        return {
            "benchmark": self.benchmark,
            "machine": self.started_on,
            "postgres": postgres_version(),
            "rows": self.rows,
        }


def postgres_version() -> str:
    with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        return connection.info.parameter_status("server_version")


def markdown(rows: Sequence[dict[str, Any]]) -> str:
    names = list(dict.fromkeys(name for row in rows for name in row))
    body = [[_cell(row.get(name, "")) for name in names] for row in rows]
    return "\n".join(_line(cells) for cells in [names, ["---"] * len(names), *body])


def _line(cells: Iterable[str]) -> str:
    return f"| {' | '.join(cells)} |"


def _cell(value: object) -> str:
    return f"{value:g}" if isinstance(value, float) else str(value)
