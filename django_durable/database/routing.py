"""Decides which database to use when a project keeps its queues in several databases.

Without DURABLE["EXTRA_DATABASES"] nothing here sends a query or asks a router about a queue.
"""

from collections.abc import Iterable
from contextvars import ContextVar

from django.apps import apps
from django.core.exceptions import ImproperlyConfigured
from django.db import connections, models, router

from django_durable.core import compat
from django_durable.core.conf import settings
from django_durable.database.statements import require_postgresql
from django_durable.exceptions import WrongDatabase

NO_CHILDREN = (
    "A workflow function can enqueue only in its own database, where the new run and its record commit "
    "together. Enqueue from a step instead, with an id so that a repeated step adds no second run."
)

_scope: ContextVar[DatabaseScope | None] = ContextVar("durable_database", default=None)


class DatabaseScope:
    """A context manager that makes `alias` the database that the package uses within the block."""

    __slots__ = ("_token", "alias", "pinned")

    def __init__(self, alias: str, *, pinned: bool = False) -> None:
        self.alias = alias
        self.pinned = pinned  # If true, lookups of runs don't search the other databases.

    def __enter__(self) -> None:
        self._token = _scope.set(self)

    def __exit__(self, *_: object) -> None:
        _scope.reset(self._token)


def has_several() -> bool:
    """Return whether the project has queues in more than one database."""
    return bool(settings().extra_databases)


def main() -> str:
    """Return the main database, which holds every queue that no router sends elsewhere."""
    return settings().database or router.db_for_write(apps.get_model("durable", "WorkflowStatus"))


def aliases() -> list[str]:
    """Return the aliases of all databases that hold queues, the main one first."""
    return list(dict.fromkeys((main(), *settings().extra_databases)))


def for_listening(using: str) -> str:
    """Return the alias on which the workers of this database listen for notifications.

    That is `using` itself, unless it is the main database and LISTEN_DATABASE is set.
    """
    return using if using in aliases()[1:] else settings().listen_database or using


def current() -> str:
    """Return the alias of the enclosing `DatabaseScope`, or else that of the main database.

    Raise ImproperlyConfigured if it isn't a PostgreSQL database.
    """
    alias = current_unchecked()
    # Look at the setting first, because getting a connection is slow on an event loop.
    if "postgresql" not in (compat.get_engine(alias) or "postgresql"):
        require_postgresql(connections[alias])
    return alias


def current_unchecked() -> str:
    """Return the current database's alias, without checking that it is a PostgreSQL database."""
    scope = _scope.get()
    return main() if scope is None else scope.alias


def pinned() -> str | None:
    """Return the alias to which the enclosing `DatabaseScope(pinned=True)` restricts lookups.

    Return None if there is no such scope, or if all queues are in one database.
    """
    scope = _scope.get()
    return scope.alias if scope is not None and scope.pinned and has_several() else None


def is_executing_in(alias: str) -> bool:
    """Return whether the calling code is executing inside a run that is stored in the database `alias`."""
    scope = _scope.get()
    return scope is not None and not scope.pinned and scope.alias == alias


def visible() -> list[str]:
    """Return the aliases of the databases in which to look up a run, starting with the current database.

    Inside a `DatabaseScope(pinned=True)`, return only the current one.
    """
    if not has_several() or pinned():
        return [current()]
    return list(dict.fromkeys((current(), *aliases())))


def routed(queue: str | None) -> str | None:
    """Return the database alias that the routers choose for a queue, or None if only one database is used."""
    if not has_several():
        return None
    name = queue or "default"
    model = apps.get_model("durable", "WorkflowStatus")
    # Django's router.db_for_write() falls back to "default", which may not be the main database.
    for each in router.routers:
        if hasattr(each, "db_for_write") and (alias := each.db_for_write(model, queue=name)):
            if alias not in aliases():
                raise ImproperlyConfigured(
                    f"{type(each).__name__} routes queue {name!r} to the database {alias!r}, which is not in "
                    "DURABLE['EXTRA_DATABASES']. Add it there, or correct the router."
                )
            return str(alias)
    return main()


def for_enqueue(queue: str | None, *, from_body: bool = False) -> str:
    """Return the alias of the database in which to store new runs of a queue."""
    if from_body:  # A workflow function can only start children in its own run's database.
        require_queue_in(current(), queue, NO_CHILDREN)
    return routed(queue) or current()


def holds_queue(using: str, queue: str | None) -> bool:
    return routed(queue) in (None, using)


def require_queue_in(using: str, queue: str | None, advice: str) -> None:
    """Raise WrongDatabase unless the queue is stored in the database `using`."""
    if not holds_queue(using, queue):
        raise WrongDatabase(queue or "default", str(routed(queue)), using, advice)


def find_rows(model: type[models.Model], keys: Iterable[str], among: Iterable[str]) -> dict[str, str]:
    """Return {primary key: alias of the database that contains the row} for these `keys` of `model`.

    The databases in `among` are searched in order. Keys that aren't found are omitted.
    """
    found: dict[str, str] = {}
    missing = set(keys)
    for alias in among:
        if missing:
            rows = model._default_manager.using(alias).filter(pk__in=missing)
            found |= dict.fromkeys(rows.values_list("pk", flat=True), alias)
            missing -= found.keys()
    return found
