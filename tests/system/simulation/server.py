"""The simulation's database, and the sessions that it keeps open from one seed to the next."""

import math
import re
from collections import defaultdict
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path

import psycopg
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.db import connection
from psycopg import pq
from psycopg.conninfo import make_conninfo

from django_durable.database import prepared
from tests.system.simulation.runtime import EPOCH

SESSION_SETTINGS = {
    "search_path": "simulation,pg_catalog,public",
    "TimeZone": "UTC",
    "deadlock_timeout": "1h",  # `Network` finds deadlocks itself
    "synchronous_commit": "off",
    "plan_cache_mode": "force_generic_plan",
    "jit": "off",
    "track_counts": "off",
}
OWN_TABLES = {"ledger": "run, label, token", "item": "id, is_wanted", "visit": "run, label, token, item"}
UNUSED = ("durable_app_version",)
VACUUM_EVERY = 50  # seeds; a vacuum invalidates the plans of all sessions


class AlwaysRepeated(dict):
    """Makes the engine prepare a statement at its first use, so that no seed depends on earlier ones."""

    def get(self, name, default=None):
        return 0.0


class Session:
    """A server process. Connecting and planning cost more than a whole seed, so both are done once."""

    def __init__(self, conninfo: str, role: str = "") -> None:
        self.role = role
        self.pgconn = pq.PGconn.connect(conninfo.encode())
        if self.pgconn.status != pq.ConnStatus.OK:
            raise psycopg.OperationalError(self.pgconn.get_error_message())
        self.pid = self.pgconn.backend_pid
        self.plans: prepared.PreparedStatements | None = None

    @property
    def is_idle(self) -> bool:
        return self.pgconn.transaction_status == pq.TransactionStatus.IDLE

    def ask(self, query: str, *params: str) -> str | None:
        """Send SQL, and return the first value of its last result."""
        text = query.encode()
        send = self.pgconn
        result = send.exec_params(text, [each.encode() for each in params]) if params else send.exec_(text)
        if result.status == pq.ExecStatus.FATAL_ERROR:
            raise psycopg.errors.error_from_result(result)
        value = result.get_value(0, 0) if result.ntuples else None
        return None if value is None else value.decode()


class Server:
    def __init__(self, conninfo: str) -> None:
        options = " ".join(f"-c {name}={value}" for name, value in SESSION_SETTINGS.items())
        self._conninfo = make_conninfo(conninfo, options=options)
        self._free: defaultdict[str, list[Session]] = defaultdict(list)
        self._resets = count()
        self.failovers = 0
        self.control = Session(self._conninfo)
        self.control.ask(Path(__file__).with_name("schema.sql").read_text())
        self.control.ask("SET session_replication_role = replica")  # Restored rows must not fire triggers.
        self.tables = OWN_TABLES | {
            model._meta.db_table: ", ".join(
                f'"{field.column}"' for field in model._meta.concrete_fields if not field.generated
            )
            for model in apps.get_app_config("durable").get_models()
            if model._meta.db_table not in UNUSED
        }
        found = self.control.ask(
            "SELECT array_agg(sequencename) FROM pg_sequences WHERE schemaname = 'public'"
        )
        self._sequences = re.findall(r"durable_\w+", found)
        deletes = ", ".join(f"{table}_rows AS (DELETE FROM {table})" for table in self.tables)
        self.control.ask(f"PREPARE empty_tables AS WITH {deletes} SELECT")
        self.control.ask(
            "PREPARE set_clock AS SELECT setval('clock', greatest($1, pg_sequence_last_value('clock')))"
        )
        for table in self.tables:
            self.control.ask(f"ALTER TABLE {table} SET (autovacuum_enabled = false), SET UNLOGGED")
        prepared.LIFETIME = math.inf

    def reset(self) -> None:
        """Empty the tables, and restart the sequences and the clock."""
        self.control.ask("EXECUTE empty_tables")
        if next(self._resets) % VACUUM_EVERY == 0:
            self.control.ask(f"VACUUM (INDEX_CLEANUP ON) {', '.join(self.tables)}")
        restarts = ", ".join(f"setval('{sequence}', 1, false)" for sequence in self._sequences)
        self.control.ask(f"SELECT {restarts}, setval('clock', {EPOCH}000000), setval('starts', 1)")

    def set_clock(self, now: float) -> None:
        time = EPOCH * 1_000_000 + round(now * 1e6)
        self.control.ask(f"EXECUTE set_clock ({time})")

    def take_session(self, role: str) -> Session:
        """Return a session that threads of this role have used, so that it has their plans."""
        free = self._free[role]
        return free.pop() if free else Session(self._conninfo, role)

    def return_session(self, session: Session) -> None:
        self._free[session.role].append(session)

    def replicate(self) -> list[tuple[str, str]]:
        """Return the statements that bring back what is committed now."""
        restores = []
        for table, columns in self.tables.items():
            if rows := self.control.ask(f"SELECT json_agg(t) FROM {table} AS t"):
                source = f"json_populate_recordset(NULL::{table}, $1)"
                restores.append((f"INSERT INTO {table} ({columns}) SELECT {columns} FROM {source}", rows))
        for sequence in self._sequences:
            if value := self.control.ask(f"SELECT pg_sequence_last_value('{sequence}')"):
                restores.append((f"SELECT setval('{sequence}', $1)", value))
        return restores

    def promote(self, replica: list[tuple[str, str]]) -> None:
        """Drop all commits since `replicate`. No session may be in a transaction."""
        self.control.ask("EXECUTE empty_tables; SELECT nextval('starts')")
        self.failovers += 1
        for statement, rows in replica:
            self.control.ask(statement, rows)


@contextmanager
def temporary_server() -> Iterator[Server]:
    """Create and migrate the simulation's database, and drop it after the block."""
    name = connection.settings_dict["NAME"]
    with psycopg.connect(settings.URL, autocommit=True) as admin:
        admin.execute(f"CREATE DATABASE {name}")
        try:
            call_command("migrate", verbosity=0)
            connection.close()
            yield Server(make_conninfo(settings.URL, dbname=name))
        finally:
            admin.execute(f"DROP DATABASE {name} WITH (FORCE)")
