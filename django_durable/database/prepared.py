"""Prepares the statements that a connection sends repeatedly, so that PostgreSQL keeps their plans.

For a few rows, planning takes as long as executing. A statement that is repeated within a few seconds is
therefore prepared with a generic plan. This works because each statement in sql/ has one suitable index,
whatever its parameters. Plans expire after a few seconds, because tables grow. They never use a sequential
scan, because the table may have been nearly empty when they were made.

Nothing is prepared if the next transaction may get a session without the plan. That can happen behind a
pooler, or in a psycopg pool that resets its sessions. A pooler is detected because it reports a different
process id than the server does.
"""

from __future__ import annotations

import re
import time
from functools import lru_cache
from typing import TYPE_CHECKING, Any, NamedTuple
from weakref import WeakKeyDictionary, proxy

from django.db import Error
from django.db.backends.base.base import BaseDatabaseWrapper

from django_durable import sql
from django_durable.database.errors import get_sqlstate

if TYPE_CHECKING:
    # The models must load without psycopg, so that its absence can be reported.
    from psycopg import Connection

GONE = "26000"  # The prepared statement does not exist.
LOST = frozenset({GONE, "0A000", "42P05"})  # missing, changed result type, or duplicate name
LIFETIME = 5.0  # seconds
# The plans of these statements suit a table of any size, and a caller or a run waits for each execution.
NEVER_EXPIRE = frozenset({"insert_run", "update_claimed_from_front"})
IDLE, IN_ERROR = 0, 3  # transaction states of libpq
NOT_PLANNED = frozenset({"listen"})
SETTINGS = ("set_plans_and_timeouts", "set_plans_as_before", "set_sorts_forbidden", "set_sorts_allowed")
_PARAMETER = re.compile(r"%\((\w+)\)s")


class Prepared(NamedTuple):
    """The SQL that prepares, executes and deallocates a statement; `use` has named placeholders."""

    make: str
    use: str
    drop: str

    @classmethod
    @lru_cache(maxsize=512)
    def of(cls, plan: str, text: str) -> Prepared:
        numbers = {found: index for index, found in enumerate(dict.fromkeys(_PARAMETER.findall(text)), 1)}
        numbered = _PARAMETER.sub(lambda found: f"${numbers[found[1]]}", text).replace("%%", "%")
        given = ", ".join(f"%({found})s" for found in numbers)
        use = f"EXECUTE {plan} ({given})" if given else f"EXECUTE {plan}"
        return cls(f"PREPARE {plan} AS {numbered}", use, f"DEALLOCATE {plan}")


class StatementTexts(NamedTuple):
    """The SQL to send for some statements, and for the SETTINGS statements that surround them."""

    statements: tuple[str, ...]
    settings: tuple[str, ...]
    uses_plans: bool


def unplanned(names: tuple[str, ...]) -> StatementTexts:
    return StatementTexts(tuple(map(sql.load, names)), tuple(map(sql.load, SETTINGS)), uses_plans=False)


class PreparedStatements:
    """Tracks the prepared statements of one connection."""

    def __init__(self, raw: Connection[Any], *, may_keep: bool = True) -> None:
        """Track the connection `raw`. `may_keep` is False if a connection pool resets its session."""
        # With a strong reference, `_of` would keep every connection alive.
        self._raw: Connection[Any] = proxy(raw)
        self._since: dict[str, float] = {}  # when each statement was first sent, or its plan was made
        self._made: dict[str, str] = {}  # the SQL of each prepared statement
        self._left: list[str] = []  # pending DEALLOCATEs of unusable plans
        self._settings: tuple[str, ...] = ()  # the SQL that executes the SETTINGS
        self.keeps_settings = self.has_settings = False  # see `statements.setting_once`
        self._has_time_limits = True
        self._generation = 0
        self._is_direct: bool | None = None if may_keep else False

    def texts(self, names: tuple[str, ...]) -> StatementTexts:
        """Return the SQL to send for these statements, after preparing any that are due."""
        if (
            self._raw.pgconn.transaction_status == IN_ERROR
        ):  # A failed transaction also rejects PREPARE and DEALLOCATE.
            return unplanned(names)
        now = time.monotonic()
        texts = tuple(self._text(name, now) for name in names)
        if self._made.keys().isdisjoint(names):
            return unplanned(names)
        # insert_run has only one possible plan, so it needs the settings only if the session has time limits.
        needs_none = names == ("insert_run",) and not self._has_time_limits
        return StatementTexts(texts, () if needs_none else self._settings, uses_plans=True)

    def forget_all(self, error: Error) -> bool:
        """Forget all plans after one was lost.

        Return whether the query can be sent again, which is the case if no transaction is open.
        """
        is_gone = get_sqlstate(error) == GONE
        self._left = [] if is_gone else [*self._left, *(self._prepared(name).drop for name in self._made)]
        self._since.clear()
        self._made.clear()
        self._generation += 1
        return self._raw.pgconn.transaction_status == IDLE

    def _text(self, name: str, now: float) -> str:
        text = sql.load(name)
        since = self._since.get(name)
        has_expired = since is None or (now - since >= LIFETIME and name not in NEVER_EXPIRE)
        if has_expired or self._made.get(name, text) != text:
            self._since[name] = now
            self._drop(name)
            return text
        if name in NOT_PLANNED or (name not in self._made and not self._make(name, text)):
            return text
        return self._prepared(name).use

    def _make(self, name: str, text: str) -> bool:
        if self._is_direct is None:
            self._is_direct = self._ask_who_serves()
        if self._is_direct:
            new = [one for one in (*SETTINGS, name) if one not in self._made]
            self._made.update({one: sql.load(one) for one in new})
            left, self._left = self._left, []
            try:
                self._raw.execute(";\n".join([*left, *(self._prepared(one).make for one in new)]))
            except BaseException:  # Statements that failed to be prepared must not be used.
                for one in new:
                    del self._made[one]
                raise
            self._settings = tuple(self._prepared(one).use for one in SETTINGS)
        return self._is_direct

    def _drop(self, name: str) -> None:
        if name in self._made:
            drop = self._prepared(name).drop
            del self._made[name]
            self._raw.execute(drop)

    def _prepared(self, name: str) -> Prepared:
        return Prepared.of(f"durable_{name}_{self._generation}", self._made[name])

    def _ask_who_serves(self) -> bool:
        row = self._raw.execute(sql.load("select_server_process")).fetchone()
        self._has_time_limits = row is None or row[1]
        return row is not None and bool(row[0] == self._raw.info.backend_pid)


_of: WeakKeyDictionary[Connection[Any], PreparedStatements] = WeakKeyDictionary()


def plans(connection: BaseDatabaseWrapper) -> PreparedStatements:
    """Return the plans of this connection's current session. The connection must be open."""
    raw = connection.connection
    found = _of.get(raw)
    if found is None:
        found = _of[raw] = PreparedStatements(raw, may_keep=not _resets_sessions(connection))
    return found


def is_behind_pooler(connection: BaseDatabaseWrapper) -> bool:
    """Return whether this connection goes through a pooler, in any pooling mode."""
    return bool(server_process(connection) != connection.connection.info.backend_pid)


def server_process(connection: BaseDatabaseWrapper) -> int:
    """Return the id of the server process that answers this connection's next statement."""
    with connection.cursor() as cursor:
        cursor.execute(sql.load("select_server_process"))
        return int(cursor.fetchone()[0])


def _resets_sessions(connection: BaseDatabaseWrapper) -> bool:
    """Return whether a psycopg pool calls a `reset` function on returned connections."""
    pool = connection.settings_dict.get("OPTIONS", {}).get("pool")
    return isinstance(pool, dict) and pool.get("reset") is not None


def says_lost(error: Error) -> bool:
    """Return whether the error says that a prepared statement is missing or unusable."""
    return get_sqlstate(error) in LOST
