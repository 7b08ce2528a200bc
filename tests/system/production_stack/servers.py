"""Real PostgreSQL servers and PgBouncer on loopback ports."""

import atexit
import os
import pwd
import shutil
import signal
import subprocess
import tempfile
from contextlib import closing, suppress
from functools import cache
from pathlib import Path

import psycopg
from psycopg import sql

from example_project import devdb
from tests.system.production_stack.processes import Process, Project, find_program, free_port, until


def _make_folder():
    """Return a folder that the server's account can enter. As root, pytest's own folders are private."""
    folder = Path(tempfile.mkdtemp(prefix="durable-stack-")).resolve()
    folder.chmod(0o711)
    return folder


@cache
def _create_template():
    """Return a new data directory. Copying it is much faster than running initdb for each test."""
    server = Postgres()
    atexit.register(server.close)
    server._create_data()
    return server.data


@cache
def _create_migrated_template():
    """Return a data directory that has the package's tables."""
    server = Postgres()
    atexit.register(server.close)
    server.create(migrated=False)
    with closing(Project(server.folder / "project", server.url())) as project:
        project.manage("migrate", "--verbosity=0")
    server.run("pg_ctl", "stop", "-w", "-t", "120", "-D", server.data)
    return server.data


class Endpoint:
    """A port that speaks PostgreSQL's protocol and trusts every role."""

    port: int

    def url(self, dbname="postgres", user="postgres"):
        return f"postgresql://{user}@127.0.0.1:{self.port}/{dbname}"

    def query(self, statement, *params, dbname="postgres", user="postgres"):
        """Execute a statement on a new connection and return its rows."""
        with psycopg.connect(self.url(dbname, user), autocommit=True) as connection:
            cursor = connection.execute(statement, params or None)
            return cursor.fetchall() if cursor.description is not None else []

    def value(self, statement, *params, **options):
        """Return the first column of the only row."""
        [row] = self.query(statement, *params, **options)
        return row[0]


class Postgres(Endpoint, devdb.Server):
    """A disposable server. `devdb` finds its programs and the account that it runs as."""

    def __init__(self):
        self.folder = _make_folder()
        devdb.Server.__init__(self, self.folder)
        self.port = free_port()

    def create(self, *, migrated=True, **settings):
        """Start a new server. By default, its database `postgres` already has the package's tables."""
        template = _create_migrated_template() if migrated else _create_template()
        subprocess.run(["cp", "-Rp", template, self.data], check=True)
        return self.start(
            listen_addresses="127.0.0.1",
            unix_socket_directories="",
            timezone="UTC",
            fsync="off",
            full_page_writes="off",
            wal_keep_size="256MB",
            **settings,
        )

    def start(self, **settings):
        """Start the server, also after `crash()`."""
        with (self.data / "postgresql.conf").open("a") as file:
            file.writelines(
                f"{name} = '{value}'\n" for name, value in (settings | {"port": self.port}).items()
            )
        self.run("pg_ctl", "start", "-w", "-t", "120", "-D", self.data, "-l", self.data / "server.log")
        return self

    def set(self, name, value):
        """Change a setting and reload the configuration."""
        self.query(sql.SQL("ALTER SYSTEM SET {} = {}").format(sql.Identifier(name), value))
        self.query("SELECT pg_reload_conf()")

    def restore_from(self, source, *options):
        """Dump the database of another server with these options of pg_dump, and restore it here."""
        dump = self.data / "source.dump"
        self.run("pg_dump", "-d", source.url(), "--format=custom", "-f", dump, *options)
        self.run("pg_restore", "-d", self.url(), "--exit-on-error", dump)

    def freeze(self):
        """Suspend every process of the server. Its connections stay open and get no answer."""
        self._signal(signal.SIGSTOP)

    def thaw(self):
        self._signal(signal.SIGCONT)

    def crash(self):
        """Stop at once, without a checkpoint and without waiting for replicas."""
        self.thaw()
        self.run("pg_ctl", "stop", "-w", "-t", "120", "-m", "immediate", "-D", self.data)

    def close(self):
        try:
            if (self.data / "postmaster.pid").exists():
                self.crash()
        finally:
            shutil.rmtree(self.folder)

    def _signal(self, number):
        postmaster = (self.data / "postmaster.pid").read_text().split()[0]
        os.kill(int(postmaster), number)
        # Each backend has its own process group, so they must be signalled one by one.
        children = subprocess.run(
            [find_program("pgrep"), "-P", postmaster], capture_output=True, text=True
        ).stdout
        for child in children.split():
            with suppress(ProcessLookupError):
                os.kill(int(child), number)


class Replica(Postgres):
    """An asynchronous streaming replica."""

    def follow(self, primary):
        self.primary = primary
        self.data.mkdir(mode=0o700)
        self._give_to_account(self.data)
        self.run("pg_basebackup", "-d", primary.url(), "-D", self.data, "-R", "-c", "fast", "--no-sync")
        self.start().catch_up()
        return self

    def catch_up(self):
        """Wait until everything that the primary has committed so far is replayed here."""
        position = self.primary.value("SELECT pg_current_wal_flush_lsn()::text")
        until(lambda: self.value("SELECT pg_last_wal_replay_lsn() >= %s::pg_lsn", position))

    def hold_back(self):
        """Catch up, then stop receiving. A promotion loses whatever the primary commits after this."""
        self.catch_up()
        self.set("primary_conninfo", "")
        until(lambda: not self.primary.query("SELECT FROM pg_stat_replication"))

    def promote(self):
        self.run("pg_ctl", "promote", "-w", "-t", "120", "-D", self.data)

    def take_over(self):
        """Crash the primary and replace it on its port, as when a virtual address moves."""
        self.primary.crash()
        self.promote()
        self.crash()
        self.port = self.primary.port
        self.start()


class PgBouncer(Endpoint):
    """A pooler for every database of a server, in transaction mode unless the settings say otherwise."""

    def __init__(self, server, users=("postgres",), connect_query=None, **settings):
        self.connect_query = connect_query
        self.program = find_program("pgbouncer")
        self.server = server
        self.folder = _make_folder()
        self.port = free_port()
        self.process = None
        self.settings = {
            "listen_addr": "127.0.0.1",
            "listen_port": self.port,
            "unix_socket_dir": "",
            "auth_type": "trust",
            "auth_file": self.folder / "users.txt",
            "admin_users": "postgres",
            "pool_mode": "transaction",
            "max_client_conn": 500,
            "server_login_retry": 1,
            "log_connections": 0,
            "log_disconnections": 0,
            **settings,
        }
        self._write("users.txt", [f'"{user}" ""' for user in {"postgres", *users}])

    def start(self):
        """Start the pooler, also after `kill()`."""
        arguments = [self.program, self._write_configuration()]
        if self.server.run_as:  # It refuses to run as root. Its files may be in a folder that is private.
            arguments += ["--user", pwd.getpwuid(self.server.run_as["user"]).pw_name]
        self.process = Process(arguments, self.folder / "pgbouncer.log", cwd="/")
        self.process.listens(self.port)
        return self

    def admin(self, command):
        """Send a command such as `RECONNECT` or `SHOW POOLS` to the admin console."""
        return self.query(command, dbname="pgbouncer")

    def point_to(self, server):
        self.server = server
        self._write_configuration()
        self.admin("RELOAD")

    def kill(self):
        self.process.kill()

    def close(self):
        if self.process:
            self.kill()
            print(f"--- pgbouncer\n{self.process.output}")
        shutil.rmtree(self.folder)

    def _write_configuration(self):
        database = f"* = host=127.0.0.1 port={self.server.port}"
        if self.connect_query:
            database += f" connect_query='{self.connect_query}'"
        lines = ["[databases]", database, "[pgbouncer]"]
        lines += [f"{name} = {value}" for name, value in self.settings.items()]
        return self._write("pgbouncer.ini", lines)

    def _write(self, name, lines):
        path = self.folder / name
        path.write_text("".join(f"{line}\n" for line in lines))
        path.chmod(0o644)
        return path
