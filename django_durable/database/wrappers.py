"""Distinguishes the project's `connection.execute_wrapper()` functions and queries from the package's own.

The package's queries are hidden from the wrappers that are installed by the hooks in DURABLE["CONTEXT"].

Whether a query is the package's own is a guess from the caller's module and the start of the SQL. If that is
wrong, a hook's wrapper sees one of the package's queries, or misses one of the project's. If the run has
changed its role or search path, the query also uses the wrong one.

If a wrapper puts its own SELECT before each query, the default isolation level has to be READ COMMITTED.
"""

import inspect
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from typing import Any

from django.db import connections
from django.db.backends.base.base import BaseDatabaseWrapper

from django_durable.core import compat

Wrapper = Callable[..., Any]


def has_project_wrappers(connection: BaseDatabaseWrapper) -> bool:
    """Return whether the connection has an execute wrapper that the package didn't install."""
    return any(map(_is_project_wrapper, compat.get_execute_wrappers(connection)))


def _is_project_wrapper(wrapper: Wrapper) -> bool:
    return not _is_in_package(getattr(wrapper, "__module__", None) or "")


@contextmanager
def hiding_own_queries(hook: AbstractContextManager[Any]) -> Iterator[None]:
    """Enter the context manager `hook`, and hide the package's queries from execute wrappers that it adds."""
    before = {each: len(compat.get_execute_wrappers(each)) for each in connections.all(initialized_only=True)}
    with hook:
        replaced: list[tuple[list[Wrapper], Wrapper, Wrapper]] = []
        for connection in connections.all(initialized_only=True):
            wrappers = compat.get_execute_wrappers(connection)
            for index in range(before.get(connection, 0), len(wrappers)):
                wrapper = wrappers[index]
                if _is_project_wrapper(wrapper):
                    wrappers[index] = partial(_call_unless_own, wrapper)
                    replaced.append((wrappers, wrappers[index], wrapper))
        try:
            yield
        finally:
            for wrappers, substitute, wrapper in replaced:  # The hook may remove its wrappers by identity.
                wrappers[:] = [wrapper if each is substitute else each for each in wrappers]


def _call_unless_own(wrapper: Wrapper, execute: Wrapper, sql: Any, *rest: Any) -> Any:
    return execute(sql, *rest) if is_own_query(sql) else wrapper(execute, sql, *rest)


def is_own_query(sql: Any) -> bool:
    """Return whether django_durable, rather than the project, sent this query, judging by the call stack."""
    # A SELECT from the project's tables always counts as the project's query.
    if isinstance(sql, str) and sql.startswith("SELECT") and 'FROM "' in sql and 'FROM "durable_' not in sql:
        return False
    modules = map(compat.get_module_name, compat.walk_stack_of_query(inspect.currentframe()))
    caller = next((name for name in modules if not name.startswith(("django.", "contextlib"))), "")
    return _is_in_package(caller)


def _is_in_package(module: str) -> bool:
    return module.startswith("django_durable.")
