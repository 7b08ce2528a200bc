"""The PostgreSQL of one soak run, and the ways to disrupt it."""

import os
import shutil
import tempfile
from pathlib import Path

import psycopg

from example_project import devdb

DBNAME = "soak"
# Only the server crashes, not the machine: what it has written survives without fsync.
SETTINGS = {
    "fsync": "off",
    "synchronous_commit": "on",
    "max_connections": "200",
    "autovacuum_naptime": "5s",  # The server rarely stays up for the default minute.
}
TERMINATE = """
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
WHERE datname = %s AND backend_type = 'client backend' AND random() <= %s
"""


class SoakServer(devdb.Server):
    """Starts at once. It is stopped and deleted when this process ends, however that happens."""

    def __init__(self) -> None:
        root = Path(tempfile.mkdtemp(prefix="soak-server-")).resolve()
        os.chmod(root, 0o711)  # as root, the server's account has to pass
        super().__init__(root, ephemeral=True)
        self.address = self.url(DBNAME)
        self.bring_up()

    def bring_up(self) -> None:
        self.start(DBNAME, SETTINGS)

    def crash(self) -> None:
        self.run("pg_ctl", "stop", "-w", "-s", "-m", "immediate", "-D", self.data)

    def shut_down(self) -> None:
        self.run("pg_ctl", "stop", "-w", "-s", "-m", "fast", "-D", self.data)

    def terminate_backends(self, share: float) -> None:
        self._execute(TERMINATE, DBNAME, share)

    def allow_connections(self, allow: bool) -> None:
        self._execute(f"ALTER DATABASE {DBNAME} ALLOW_CONNECTIONS {allow}")

    def dump_and_restore(self) -> None:
        """Replace the database with a restored dump of itself."""
        dump = self.data / "dump"
        self.run("pg_dump", *self.client_arguments(), "--format=custom", "--file", dump, DBNAME)
        self._execute(f"DROP DATABASE {DBNAME} WITH (FORCE)")
        self.run(
            "pg_restore", *self.client_arguments(), "--create", "--exit-on-error", "--dbname=postgres", dump
        )

    def save(self, folder: Path) -> None:
        """Keep the log and the tables, to find the cause of a fault."""
        shutil.copy(self.data / "server.log", folder)
        (folder / "database.sql").write_text(self.run("pg_dump", *self.client_arguments(), DBNAME))

    def _execute(self, statement: str, *parameters: object) -> None:
        with psycopg.connect(self.url("postgres"), autocommit=True) as outside:
            outside.execute(statement, parameters)
