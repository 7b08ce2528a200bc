"""Sets up PostgreSQL sessions, and undoes what the project's code does to one that the worker keeps.

After a run has used a session, one round trip resets it. That does what DISCARD ALL would, but keeps the
prepared statements. It then repeats the statements that were sent while connecting, such as those of the
receivers of `connection_created`. These are recorded because PostgreSQL can't list custom settings.

Behind a pooler, other clients may share the session. Only its settings are reset there. If it has locks or
temporary tables, the connection is closed, which leaves them to the pooler.
"""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable, Container, Iterator
from contextlib import contextmanager, suppress
from functools import lru_cache
from typing import TYPE_CHECKING, Any, NamedTuple
from weakref import WeakKeyDictionary, WeakSet, proxy

from django.db import DataError

from django_durable import sql
from django_durable.database.prepared import IDLE, IN_ERROR

if TYPE_CHECKING:
    # The models must load without psycopg, so that its absence can be reported.
    from psycopg import Connection
    from psycopg.pq.abc import PGresult

# Literals and comments are not parsed, so a statement may start after any semicolon or comment.
_SESSION_CHANGE = re.compile(
    r"""
    (?: ^ | ; | \*/ | --(?:(?!--)[^\n\r])*+ ) \s*+ (?:
        set\b (?!\s*(?:local|constraints|transaction)\s)
        | (?:reset|listen|prepare|discard|load|do|temp|temporary)\b
        | declare\b .* \bhold\b
    )
    | \b(?:
        (?:create|replace|into|global|local) \s+ temp(?:orary)?\b
        | set_config\b | pg_(?:try_)?advisory_lock | pg_temp\b
    )
    """,
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)
# A reset can't undo these statements, or they invalidate the package's own prepared statements.
_PERMANENT_CHANGE = re.compile(r"\b(?:prepare|discard|load)\s", re.IGNORECASE)
# Statements of the kind that the ORM sends. Any other may call a function that changes the role or the path.
_DATA_ACCESS = re.compile(
    r'(?:(?:INSERT|UPDATE|DELETE|SAVEPOINT|RELEASE|ROLLBACK) |SELECT (?=.*? FROM "))[^;]*', re.DOTALL
)

TENANT_SWITCH = re.compile(r"SET search_path = [^;]+")

RESET_SETTINGS = ("reset_settings", "reset_user", "reset_role")
RELEASE_OBJECTS = ("close_cursors", "unlisten", "discard_temporary_tables", "release_advisory_locks")
INTERVAL_STYLE = "postgres"  # the only one that psycopg can parse

_sessions: WeakKeyDictionary[Connection[Any], Session] = WeakKeyDictionary()


def changes_session(statement: str) -> bool:
    """Guess from its text whether a statement changes the session. This misses stored functions."""
    return _SESSION_CHANGE.search(statement) is not None


class Access(NamedTuple):
    """The settings that determine which tables a statement finds, and whether it may use them."""

    user: str
    role: str
    path: str


class Session:
    """Tracks what the project's code has done with one psycopg connection since its last reset."""

    def __init__(self, raw: Connection[Any], *, has_tenants: bool) -> None:
        self.opened_at = time.monotonic()
        self.is_used = False
        self.is_changed = False  # whether the code may depend on the state of this session
        self.may_have_other_access = False
        self._raw: Connection[Any] = proxy(raw)  # A strong reference would keep it alive in `_sessions`.
        self._has_tenants = has_tenants
        self._cursor_class: Any = raw.cursor_factory
        self._cursors: WeakSet[Any] = WeakSet()
        self._is_changed_permanently = False
        self._is_shared = False
        self._is_package_active = False
        self._set_up: list[str] | None = None  # collects the statements that are sent while connecting
        self._access: Access | None = None
        self._reset_script = b""

    @classmethod
    def of(cls, raw: Connection[Any], *, has_tenants: bool) -> Session:
        """Return the session of a connection. A pool hands out the same connection many times."""
        return _sessions.get(raw) or _sessions.setdefault(raw, cls(raw, has_tenants=has_tenants))

    @property
    def has_open_cursors(self) -> bool:
        return any(not cursor.closed for cursor in self._cursors)

    def begin_set_up(self) -> None:
        """Start to observe all cursors, including those that bypass Django's execute wrappers."""
        self._raw.cursor_factory = _build_observed_cursor(self._cursor_class)
        self._set_up = []

    def end_set_up(self, *, is_pooled: bool) -> None:
        """Make the present state the one that a reset restores."""
        # Django sets up a pooled connection again each time it is handed out.
        set_up, self._set_up = [] if is_pooled else self._set_up or [], None
        if self._reset_script or not self._raw.autocommit:
            return
        if (result := self._send(sql.load("select_session_settings").encode())) is None:
            return  # The server only resembles PostgreSQL, or the role may not read its settings.
        encoding = self._raw.info.encoding
        pid, settings, *access = [
            (result.get_value(0, column) or b"").decode(encoding) for column in range(result.nfields)
        ]
        self._access, self._is_shared = Access(*access), int(pid) != self._raw.info.backend_pid
        if settings not in set_up:  # Usually Django has only set the time zone, with the same statement.
            set_up.insert(0, settings)
        if self._is_shared:
            script = [*map(sql.load, RESET_SETTINGS), *set_up, sql.load("select_session_leftovers")]
        else:
            script = [*map(sql.load, RESET_SETTINGS + RELEASE_OBJECTS), *set_up]
        self._reset_script = "\n;".join(filter(None, script)).encode(encoding)

    def stop_observing(self) -> None:
        self._raw.cursor_factory = self._cursor_class

    def observe_cursor(self, cursor: Any) -> None:
        if self._set_up is None and not self._is_package_active:
            self.is_used = True
            self._cursors.add(cursor)

    def observe_statement(self, query: Any, params: Any) -> None:
        if self._is_package_active:
            return
        text = as_string(query, self._raw)
        if self._set_up is not None:
            from psycopg import ClientCursor

            if not text.lstrip().upper().startswith("PREPARE"):  # Prepared statements survive a reset.
                self._set_up.append(ClientCursor(self._raw).mogrify(query, params))
            return
        self.is_used = True
        if self._has_tenants and TENANT_SWITCH.fullmatch(text):
            return  # django-tenants sets the path again whenever it is needed, and includes "public".
        if changes_session(text):
            self.is_changed = self.may_have_other_access = True
            self._is_changed_permanently |= _PERMANENT_CHANGE.search(text) is not None
        elif not _DATA_ACCESS.fullmatch(text):
            self.may_have_other_access = True

    def reset(self) -> bool:
        """Restore the session as it was set up. Return False if only a new connection can do that."""
        if not self.is_used:
            return True
        was_changed = self.is_changed
        self.is_used = self.is_changed = self.may_have_other_access = False
        self._cursors.clear()
        if not self._reset_script:
            return not was_changed
        result = self._send(self._reset_script)
        if self._is_changed_permanently or (self._is_shared and was_changed):
            return False
        return result is not None and not (self._is_shared and result.get_value(0, 0) == b"t")

    @contextmanager
    def for_package(self) -> Iterator[None]:
        """Use the original role and search path during the block, and then return to those of the code."""
        if self._is_package_active:
            yield
            return
        self._is_package_active = True
        try:
            previous = self._switch_to(self._access) if self.may_have_other_access else None
            try:
                yield
            finally:
                self._switch_to(previous)
        finally:
            self._is_package_active = False

    def _switch_to(self, access: Access | None) -> Access | None:
        """Apply the settings. Return the previous ones if they were different."""
        raw = self._raw
        if access is None or raw.closed or raw.pgconn.transaction_status == IN_ERROR:
            return None  # The rollback of a failed transaction undoes the switch.
        params = {**access._asdict(), "is_local": not raw.autocommit or raw.pgconn.transaction_status != IDLE}
        (row,) = raw.execute(sql.load("set_user_and_path"), params).fetchall()
        previous = Access(*row[: len(access)])
        return None if previous == access else previous

    def _send(self, script: bytes) -> PGresult | None:
        """Send statements in one round trip. Return the last result, or None if one of them has failed."""
        from psycopg import Cursor, Error

        try:
            if threading.current_thread() is threading.main_thread():
                # Only psycopg's own wait lets signal handlers run.
                cursor = Cursor(self._raw).execute(script, prepare=False)
                while cursor.nextset():
                    pass
                return cursor.pgresult
            # This releases the GIL once instead of for each result, which matters when many threads want it.
            result = self._raw.pgconn.exec_(script)
        except Error:
            return None
        return None if result.error_message else result


@lru_cache
def _build_observed_cursor(base: Any) -> Any:
    """Return a subclass of a psycopg cursor class that reports to the `Session` of its connection."""

    class ObservedCursor(base):  # type: ignore[misc]
        def __init__(self, connection: Connection[Any], **options: Any) -> None:
            super().__init__(connection, **options)
            self._session = _sessions[connection]
            self._session.observe_cursor(self)

        def execute(self, query: Any, params: Any = None, **options: Any) -> Any:
            self._session.observe_statement(query, params)
            return super().execute(query, params, **options)

    return ObservedCursor


def as_string(query: Any, raw: Connection[Any] | None = None) -> str:
    if isinstance(query, bytes):
        return query.decode(errors="replace")
    return str(query.as_string(raw) if hasattr(query, "as_string") else query)


def abort_queries_on_disconnect(connection: Any, **_: object) -> None:
    """A receiver of `connection_created` for processes that may be killed.

    By default, PostgreSQL finishes the statement of a dead client, and holds its locks until then.
    """
    if connection.vendor == "postgresql" and connection.get_autocommit():
        # Servers on some systems, such as Windows, reject the setting.
        with suppress(DataError), connection.cursor() as cursor:
            cursor.execute(sql.load("set_connection_check"), {"pid": connection.connection.info.backend_pid})


def set_interval_style(get_aliases: Callable[[], Container[str]], connection: Any, **_: object) -> None:
    """Set IntervalStyle if needed. The server reports it on connect, so the check needs no query."""
    if connection.vendor != "postgresql":
        return
    style = connection.connection.info.parameter_status("IntervalStyle")
    if style not in (INTERVAL_STYLE, None) and connection.alias in get_aliases():
        with connection.cursor() as cursor:
            cursor.execute(sql.load("set_interval_style"))
        if not connection.get_autocommit():
            connection.commit()  # Otherwise a rollback would undo the setting.
