"""The base class for the management commands, and helpers for their database, errors and output."""

import pkgutil
import re
import sys
from argparse import ArgumentParser
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from importlib import import_module
from itertools import islice
from typing import Any

from django.core.exceptions import ImproperlyConfigured, ObjectDoesNotExist
from django.core.management.base import BaseCommand, CommandError, OutputWrapper
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder

from django_durable.core import compat
from django_durable.database import routing
from django_durable.database.errors import OLD_TABLES, get_sqlstate
from django_durable.database.statements import suggest_postgresql
from django_durable.declarations import discovery
from django_durable.exceptions import DurableError
from django_durable.exceptions.messages import escape_controls, first_line
from django_durable.management.output import exit_on_broken_pipe, table
from django_durable.models import Queue

# The options that Django gives every command. The first kind takes the next argument as its value.
DJANGO_OPTION = re.compile(r"--settings|--pythonpath|--verbosity|-v")
DJANGO_FLAG = re.compile(
    rf"--traceback|--no-color|--force-color|--skip-checks|-v\d|({DJANGO_OPTION.pattern})=.*"
)


def require_postgres(alias: str) -> None:
    """Raise CommandError unless the alias exists and is a PostgreSQL database."""
    if alias not in connections:
        raise CommandError(f"DATABASES has no {alias!r}; it has {', '.join(connections)}")
    vendor = connections[alias].vendor
    if vendor != "postgresql":
        raise CommandError(
            f"database {alias!r} is {vendor}; the queues need PostgreSQL. {suggest_postgresql()}"
        )


def add_database_option(*parsers: ArgumentParser, default: str = "the main one") -> None:
    for parser in parsers:
        parser.add_argument("--database", metavar="ALIAS", help=f"database to use (default: {default})")


def add_format_option(*parsers: ArgumentParser) -> None:
    for parser in parsers:
        parser.add_argument(
            "--format", type=str.lower, choices=["text", "json"], default="text", help="output format"
        )


def add_noinput_option(parser: ArgumentParser) -> None:
    parser.add_argument(
        "--noinput",
        "--no-input",
        action="store_false",
        dest="interactive",
        help="do not ask for confirmation",
    )


@contextmanager
def chosen(given: str | None) -> Iterator[str]:
    """Yield the database alias that a command should use: the one the user gave, or else the current one.

    Database and configuration errors in the block are raised as CommandError.
    """
    try:
        alias = given or routing.current()
        require_postgres(alias)
        with routing.DatabaseScope(alias, pinned=True) if given else nullcontext():
            yield alias
    except ImproperlyConfigured as error:
        raise CommandError(str(error)) from None
    except (DatabaseError, InterfaceError) as error:
        hint = f"; {suggest_migrate(given or routing.current())}" if get_sqlstate(error) in OLD_TABLES else ""
        raise CommandError(f"database error: {first_line(error)}{hint}") from None


def suggest_migrate(alias: str) -> str:
    where = "" if alias == DEFAULT_DB_ALIAS else f" --database {alias}"
    return f"run `manage.py migrate{where}`"


def _put_django_options_first(arguments: Sequence[str]) -> list[str]:
    """Move options such as --settings to the front, because argparse rejects them after a subcommand."""
    first, rest, remaining = [], [], iter(arguments)
    for argument in remaining:
        if DJANGO_OPTION.fullmatch(argument):
            first += [argument, *islice(remaining, 1)]
        elif DJANGO_FLAG.fullmatch(argument):
            first.append(argument)
        else:
            rest += [argument, *remaining] if argument == "--" else [argument]
    return first + rest


class EscapedOutput(OutputWrapper):
    """A wrapper for stdout or stderr that escapes control characters, which stored data may contain."""

    def __init__(self, output: OutputWrapper) -> None:
        super().__init__(compat.get_stream(output), output.ending)
        self.style_func = output.style_func

    def write(  # type: ignore[override] # Django has the same signature.
        self, msg: str = "", style_func: Callable[[str], str] | None = None, ending: str | None = None
    ) -> None:
        super().write(escape_controls(msg, newline="\n"), style_func, ending)


class DurableCommand(BaseCommand):
    """A command whose subclasses implement `work()`. This package's errors are raised as CommandError."""

    requires_system_checks = ["durable"]  # Other checks may query a database that is down.

    def run_from_argv(self, argv: list[str]) -> None:
        super().run_from_argv([*argv[:2], *_put_django_options_first(argv[2:])])

    def handle(self, *args: Any, **options: Any) -> None:
        self.stdout, self.stderr = EscapedOutput(self.stdout), EscapedOutput(self.stderr)
        discovery.import_available()
        try:
            with chosen(options.get("database")) as using, exit_on_broken_pipe():
                self.work(using, options)
        except (DurableError, ObjectDoesNotExist) as error:
            raise CommandError(escape_controls(str(error))) from None
        except CommandError as error:
            error.args = (escape_controls(str(error), newline="\n"),)
            raise

    def work(self, using: str, options: dict[str, Any]) -> None:
        raise NotImplementedError

    def confirm(self, question: str, options: dict[str, Any]) -> None:
        """Ask for confirmation unless --noinput was given. Raise CommandError unless the answer is yes."""
        if not options["interactive"]:
            return
        try:
            self.stderr.write(f"{question} [y/N] ", self.style.WARNING, ending="")
            self.stderr.flush()
            answer = sys.stdin.readline() if sys.stdin else ""
        except KeyboardInterrupt:
            answer = ""
        if not answer.endswith("\n"):  # Ctrl-C, or the end of the input
            self.stderr.write("")
        if answer.strip().lower() not in ("y", "yes"):
            raise CommandError("aborted; nothing was changed. To go ahead, answer yes or pass --noinput.")

    def write_table(self, heads: tuple[str, ...], rows: Sequence[Sequence[object]]) -> None:
        head, *lines = table(heads, rows)
        self.stdout.write(head, self.style.MIGRATE_HEADING)
        for line in lines:
            self.stdout.write(line)


def missing_migrations(using: str) -> list[str]:
    """Return the migrations of this app that the database lacks.

    The list is empty if the tables are created without migrations, as in some projects' tests.
    """
    label = Queue._meta.app_label
    module, _ = MigrationLoader.migrations_module(label)
    connection = connections[using]
    if module is None:
        return []
    own = {each.name for each in pkgutil.iter_modules(import_module(module).__path__) if each.name[0] != "_"}
    applied = {name for app, name in MigrationRecorder(connection).applied_migrations() if app == label}
    if not applied and Queue._meta.db_table in connection.introspection.table_names():
        return []
    # A squashed migration counts as applied when those that it replaces are.
    return sorted(name for name in own - applied if "_squashed_" not in name)
