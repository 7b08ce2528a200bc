"""The private and undocumented APIs of Python, asyncio, asgiref, Django and psycopg that the package uses.

`tests/core/test_compat.py` tests most of them, so it shows what a new release of a dependency has changed.
Two kinds of use stay with the code that needs them: the internals of a Django class that the package extends
or builds, such as `SimpleLazyObject` and `TaskResult`, and the private names of optional packages.

`cache_content_types_by_schema()` needs django-tenants, so it is tested in `tests/system/production_stack`.
The functions that serve `core/observed_calls` are tested through its observers, in `tests/workflows`.
`join_threads()` and `find_raising_connection()` have no tests of their own.
"""

import asyncio
import gc
import logging
import os
import random
import subprocess
import sys
import threading
import weakref
from collections.abc import Callable, Coroutine, Iterable, Iterator
from concurrent.futures import Executor, ThreadPoolExecutor
from contextlib import AbstractContextManager, _AsyncGeneratorContextManager, contextmanager
from contextvars import Context, Token
from itertools import dropwhile, islice, pairwise
from pathlib import Path
from traceback import walk_tb
from types import AsyncGeneratorType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple, override
lazy from multiprocessing import spawn

from asgiref.sync import AsyncToSync, SyncToAsync, ThreadSensitiveContext
from django.conf import settings
from django.db import connections, models, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.models.deletion import Collector
from django.db.models.lookups import Exact, In
from django.db.utils import DatabaseErrorWrapper
from django.dispatch import Signal
from django.forms.renderers import get_default_renderer
from django.template import engines
from django.template.backends.django import DjangoTemplates
from django.template.utils import get_app_template_dirs
from django.utils.autoreload import StatReloader
lazy from psycopg.generators import execute

MAX_DEPTH = 10  # how many frames or nested coroutines are inspected
# The names by which `core.observed_calls` finds a class and two functions
FUTURE = "concurrent.futures._base:Future"
LOAD_MODULE = "_frozen_importlib:_load_unlocked"
FETCH_ROWS = "django.db.models.query:QuerySet._fetch_all"
# The functions of `multiprocessing.pool` that call a job's function, its callbacks and its iterable, each
# with the variable that holds the job's number.
JOB_VARIABLES = {
    "worker": "job",
    "Pool._handle_results": "job",
    "Pool._guarded_task_generation": "result_job",
}


def get_interpreter_flags() -> list[str]:
    """Return the command-line flags that give a new interpreter the settings of this one."""
    return subprocess._args_from_interpreter_flags()  # type: ignore[attr-defined,no-any-return]


def is_in_test() -> bool:
    """Return whether Django's test runner or pytest-django has set up the test environment."""
    state = getattr(sys.modules.get("django.test.utils"), "_TestState", None)
    return state is not None and hasattr(state, "saved_data")


def imitate_parent(description: dict[str, Any]) -> None:
    """Set `sys.path`, `sys.argv` and the main module to those of the parent process.

    `description` holds the parent's values, in the format that `multiprocessing` uses to spawn a process.
    """
    spawn.prepare(description)


def join_threads() -> None:
    """Wait for executors and for all threads that aren't daemons, as the interpreter does before it exits."""
    threading._shutdown()  # type: ignore[attr-defined]


def fingerprint_environment() -> object:
    """Return a hashable value that changes with `os.environ`, without decoding each variable."""
    return tuple(getattr(os.environ, "_data", os.environ).items())


def get_loggers() -> list[logging.Logger]:
    named = logging.root.manager.loggerDict.copy().values()
    return [logging.root, *(each for each in named if isinstance(each, logging.Logger))]


def get_disabled_level() -> int:
    """Return the level that was passed to `logging.disable()`."""
    return logging.root.manager.disable


def get_thread_stacks(only: int | None = None) -> dict[int, list[FrameType]]:
    """Return the frames of each thread, or of the one with this id, innermost first and by thread id."""
    frames = sys._current_frames()
    return {thread: list(walk_stack(frame)) for thread, frame in frames.items() if only in (None, thread)}


def list_thread_locals() -> list[threading.local] | None:
    """Return each `threading.local` that has a value on this thread, or None if that can't be known."""
    # CPython clears a thread's values with weak references to objects that die with it. The callback of each
    # is bound to a weak reference to its local. The probe shows whether that still holds.
    probe = threading.local()
    probe.is_probe = True
    sentinels = [ref() for each in gc.get_referents(probe) if type(each) is set for ref in each]
    try:
        bound = [ref.__callback__.__self__ for each in sentinels for ref in weakref.getweakrefs(each)]
        found = [each[0]() for each in bound]
    except AttributeError, TypeError:
        return None
    others = [each for each in found if each is not probe]
    if len(others) == len(found):
        return None
    return [
        each for each in others if each is not None and threading.local.__getattribute__(each, "__dict__")
    ]


def walk_stack(frame: FrameType | None) -> Iterator[FrameType]:
    """Yield a frame and its callers. For another thread, use `get_thread_stacks()`."""
    while frame is not None:
        yield frame
        frame = frame.f_back


def read_loaded_name(frame: FrameType) -> str:
    """Given a frame of `LOAD_MODULE`, return the name of the module."""
    return str(frame.f_locals["spec"].name)


def is_shared_generator(value: object) -> bool:
    """Return whether this is the generator behind the functions of the module `random`."""
    return value is random._inst


def default_to_empty_context(thread: Any) -> None:
    """Give a thread that has yet to start an empty context, unless it was created with a context."""
    if thread._context is None:
        thread._context = Context()


class EmptyContextExecutor(ThreadPoolExecutor):
    """Starts its threads in an empty context, while the rest of `submit()` runs in the caller's."""

    @override
    def _adjust_thread_count(self) -> None:
        Context().run(super()._adjust_thread_count)


def get_pool_job(result: Any) -> int:
    """Return the number of the job for which a `multiprocessing` pool has returned this result object."""
    return int(result._job)


def find_pool_job() -> int | None:
    """Return the number of the job for which a `multiprocessing` pool is executing the caller, if any."""
    for frame in walk_stack(sys._getframe(1)):
        if get_module_name(frame) == "multiprocessing.pool" and frame.f_code.co_qualname in JOB_VARIABLES:
            return frame.f_locals.get(JOB_VARIABLES[frame.f_code.co_qualname])
    return None


def walk_stack_of_query(frame: FrameType | None) -> Iterator[FrameType]:
    """Yield the stack frames of the code that is executing a query, innermost first.

    `frame` must be inside a database execute wrapper. The frames of the wrappers themselves are skipped.
    """
    return dropwhile(lambda each: each.f_code.co_name != "_execute_with_wrappers", walk_stack(frame))


def get_module_name(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__", ""))


def get_callback_context(frame: FrameType) -> Context | None:
    """Return the callback's `contextvars.Context` if `frame` is asyncio's `Handle._run()`, otherwise None."""
    if frame.f_code is not asyncio.Handle._run.__code__:
        return None
    return getattr(frame.f_locals.get("self"), "_context", None)


def get_coroutine_name(work: Any) -> str:
    """Return a coroutine's function name or, if it is a wrapper, that of the innermost coroutine."""
    for _ in range(MAX_DEPTH):
        frame = getattr(work, "cr_frame", None)
        arguments = [] if frame is None else _get_arguments(frame)
        inner = next((each for each in arguments if issubclass(type(each), Coroutine)), None)
        if inner is None:
            break
        work = inner
    # This name is stored to identify an asyncio task's steps, so it must not vary with Python's version.
    return str(getattr(work, "__qualname__", type(work).__name__)).rpartition("<locals>.")[2]


def _get_arguments(frame: FrameType) -> Iterable[object]:
    code = frame.f_code
    return map(frame.f_locals.get, code.co_varnames[: code.co_argcount + code.co_kwonlyargcount])


def find_taskless_wait_fors() -> dict[FrameType, Any]:
    """Return {frame: awaited object} for each `wait_for()` with a timeout on the stack, outermost first."""
    frames = [frame for frame in walk_stack(sys._getframe(1)) if frame.f_code is asyncio.wait_for.__code__]
    return {frame: frame.f_locals["fut"] for frame in reversed(frames) if frame.f_locals["timeout"]}


def walk_awaits(task: asyncio.Task[Any]) -> Iterator[tuple[Any, FrameType]]:
    """Yield (coroutine, frame) for each coroutine in a suspended task's chain of awaits, outermost first.

    This includes async generators, such as those behind `asynccontextmanager`.
    """
    awaited: Any = task.get_coro()
    while True:
        if type(awaited).__name__ == "async_generator_asend":  # It has no attribute for its generator.
            awaited = gc.get_referents(awaited)[0]
        is_generator = type(awaited) is AsyncGeneratorType
        frame = awaited.ag_frame if is_generator else getattr(awaited, "cr_frame", None)
        if frame is None:
            return
        yield awaited, frame
        awaited = awaited.ag_await if is_generator else awaited.cr_await


def list_entered_managers(coroutine: object) -> list[object]:
    """Return the context managers of the `async with` blocks in which a coroutine is suspended.

    This includes the blocks inside the generator of an `asynccontextmanager`.
    """
    # For each block, the coroutine's stack holds the function __aexit__(), followed by the manager. If the
    # manager has supplied a bound method instead, the stack holds only that.
    managers = []
    for value, following in pairwise([*gc.get_referents(coroutine), None]):
        if type(value) in (FunctionType, MethodType) and getattr(value, "__name__", "") == "__aexit__":
            managers.append(getattr(value, "__self__", following))
    awaited = getattr(coroutine, "cr_await", None) or getattr(coroutine, "ag_await", None)
    if getattr(awaited, "__name__", "") == "__aenter__":  # The last block hasn't been entered yet.
        managers = managers[:-1]
    generators = [each.gen for each in managers if type(each) is _AsyncGeneratorContextManager]
    return [*managers, *(inner for each in generators for inner in list_entered_managers(each))]


def get_awaited_future(task: asyncio.Task[Any]) -> object:
    return getattr(task, "_fut_waiter", None)


def peek_exception(task: asyncio.Task[Any]) -> BaseException | None:
    """Return a task's exception. Unlike `exception()`, this doesn't silence asyncio's "never retrieved"."""
    return getattr(task, "_exception", None)


def is_in_as_completed(task: asyncio.Task[Any]) -> bool:
    """Return whether an unfinished task has been passed to `asyncio.as_completed()`."""
    callbacks = getattr(task, "_callbacks", None) or ()
    return any(getattr(each, "__qualname__", "").startswith("_AsCompletedIterator.") for each, _ in callbacks)


def list_timer_contexts(loop: asyncio.AbstractEventLoop) -> list[Context] | None:
    """Return the contexts of a loop's pending timers, or None for a loop such as uvloop's that hides them."""
    timers = getattr(loop, "_scheduled", None)
    return None if timers is None else [timer._context for timer in timers if not timer.cancelled()]


def list_callback_owners(loop: asyncio.AbstractEventLoop) -> list[object]:
    """Return the objects whose methods the loop has yet to call. A loop such as uvloop's hides them."""
    handles = [*getattr(loop, "_scheduled", ()), *getattr(loop, "_ready", ())]
    return [handle._callback.__self__ for handle in handles if type(handle._callback) is MethodType]


def find_asyncio_caller(frame: FrameType | None) -> tuple[str, FrameType | None]:
    """Return the name of the asyncio function whose call has led to `frame`, and the frame of its caller.

    `frame` itself is skipped. The name is "" if the call didn't go through asyncio. The caller is None if the
    function is the coroutine of a task.
    """
    function = ""
    for each in islice(walk_stack(frame), 1, None):
        module = get_module_name(each)
        if each.f_code is asyncio.Handle._run.__code__:
            break
        if module.startswith("asyncio."):
            function = each.f_code.co_name
        elif not module.startswith("django_durable."):
            return function, each
    return function, None


def is_called_by_task_group() -> bool:
    """Return whether the caller's caller is a `TaskGroup`."""
    return get_module_name(sys._getframe(2)) == asyncio.TaskGroup.__module__


def is_called_by_as_completed() -> bool:
    """Return whether `asyncio.as_completed()` is starting a task. It starts them in an arbitrary order."""
    return any(
        frame.f_globals.get("__name__") == "asyncio.tasks"
        and frame.f_code.co_qualname.startswith(("as_completed", "_AsCompletedIterator"))
        for frame in islice(walk_stack(sys._getframe(1)), MAX_DEPTH)
    )


def is_closing_generator(work: object) -> bool:
    """Return whether this is the coroutine with which an event loop closes an abandoned async generator."""
    return type(work).__name__ == "async_generator_athrow"


def set_sync_executor(executor: Executor) -> Token[ThreadSensitiveContext]:
    """Send the thread-sensitive `sync_to_async` calls of this task and its subtasks to `executor`."""
    context = ThreadSensitiveContext()
    SyncToAsync.context_to_thread_executor[context] = executor
    return SyncToAsync.thread_sensitive_context.set(context)


def get_default_sync_executor() -> Executor:
    """Return the single-thread executor that asgiref uses by default for thread-sensitive calls."""
    return SyncToAsync.single_thread_executor


get_running_loop: Callable[[], asyncio.AbstractEventLoop | None] = asyncio._get_running_loop


def set_running_loop(loop: asyncio.AbstractEventLoop | None) -> None:
    asyncio._set_running_loop(loop)


def call_despite_loop[R](function: Callable[[], R]) -> R:
    """Call a function with the running event loop hidden, so that it gets the thread's own connections."""
    loop = get_running_loop()
    set_running_loop(None)
    try:
        return function()
    finally:
        set_running_loop(loop)


def get_parent_executor() -> Executor | None:
    """Return the executor of the thread that is waiting for this code in `async_to_sync`, if there is one."""
    return getattr(AsyncToSync.executors, "current", None)


def get_request_context() -> Any:
    """Return the object that identifies the ASGI request in which this code began, or None."""
    return SyncToAsync.thread_sensitive_context.get(None)


def find_request_executor() -> Executor | None:
    """Return the executor of `sync_to_async` calls outside `async_to_sync`, or None if it has no thread."""
    if (context := get_request_context()) is None:
        return get_default_sync_executor()
    return SyncToAsync.context_to_thread_executor.get(context)


@contextmanager
def replace_parent_executor(executor: Executor) -> Iterator[None]:
    """Run thread-sensitive `sync_to_async` calls on `executor` during the block.

    asgiref would otherwise run them on the thread that is waiting in `async_to_sync`.
    """
    parent, token = get_parent_executor(), set_sync_executor(executor)
    AsyncToSync.executors.current = None  # sync_to_async would prefer it to the executor of the context.
    try:
        yield
    finally:
        AsyncToSync.executors.current = parent
        SyncToAsync.thread_sensitive_context.reset(token)


@contextmanager
def awaiting_on(loop: asyncio.AbstractEventLoop) -> Iterator[None]:
    """Make `async_to_sync` run coroutines on `loop` during the block, instead of creating an event loop.

    `loop` must be running on another thread.
    """
    state = SyncToAsync.threadlocal
    before = get_waiting_loop()
    state.main_event_loop, state.main_event_loop_pid = loop, os.getpid()
    try:
        yield
    finally:
        state.main_event_loop = before


def get_waiting_loop() -> asyncio.AbstractEventLoop | None:
    """Return the event loop whose `sync_to_async` call this thread is executing, if there is one."""
    state = SyncToAsync.threadlocal
    loop: asyncio.AbstractEventLoop | None = getattr(state, "main_event_loop", None)
    return (
        loop if loop is not None and loop.is_running() and state.main_event_loop_pid == os.getpid() else None
    )


def is_temporary_loop(loop: asyncio.AbstractEventLoop) -> bool:
    """Return whether `async_to_sync` created this loop for a single call."""
    return loop in AsyncToSync.loop_thread_executors


def create_connection(alias: str) -> BaseDatabaseWrapper:
    """Return a new connection object that doesn't belong to any thread."""
    return connections.create_connection(alias)


def move_to_this_thread(connection: BaseDatabaseWrapper) -> None:
    """Make a connection object that another thread has created and given up the calling thread's own."""
    connection._thread_ident = threading.get_ident()  # type: ignore[attr-defined]
    connections[connection.alias] = connection


def get_connection_storage() -> object:
    """Return the `threading.local` in which Django keeps the connections of each thread."""
    return connections._connections._storage  # type: ignore[attr-defined]


def get_engine(alias: str) -> str | None:
    """Return the ENGINE of a database without getting its connection, or None if there is no such alias."""
    return connections.settings.get(alias, {}).get("ENGINE")  # type: ignore[no-any-return]


def get_server_version(connection: BaseDatabaseWrapper) -> int:
    """Return the version of PostgreSQL, such as 150004 for 15.4."""
    return int(connection.pg_version)  # type: ignore[attr-defined]


def get_connection_params(connection: BaseDatabaseWrapper) -> dict[str, Any]:
    return type(connection).get_connection_params(connection)  # This bypasses a wrapper on the instance.


def get_pool(connection: BaseDatabaseWrapper) -> Any:
    """Return the psycopg pool of a PostgreSQL connection, or None if it has none."""
    return connection.pool  # type: ignore[attr-defined]


def find_raising_connection(error: BaseException) -> BaseDatabaseWrapper | None:
    """Return the connection that raised one of Django's database errors.

    Only the traceback identifies it, so this is a guess from a local variable there. If that fails, another
    database's error is judged as if it came from the run's own, and may use no attempt.
    """
    for frame, _ in walk_tb(error.__traceback__):
        if frame.f_code is DatabaseErrorWrapper.__exit__.__code__:
            return getattr(frame.f_locals.get("self"), "wrapper", None)  # The frame may have been cleared.
    return None


def wrap_database_errors(connection: BaseDatabaseWrapper) -> AbstractContextManager[None]:
    """Turn the driver's exceptions into Django's during the block."""
    return connection.wrap_database_errors


def get_atomic_depth(connection: BaseDatabaseWrapper) -> int:
    return len(connection.atomic_blocks)


def get_atomic_block(connection: BaseDatabaseWrapper) -> object:
    """Return the innermost open atomic block, or the connection if there is none."""
    return connection.atomic_blocks[-1] if connection.atomic_blocks else connection


def needs_rollback(connection: BaseDatabaseWrapper) -> bool:
    """Like `get_rollback()`, but also works outside an atomic block."""
    return connection.needs_rollback


def may_have_state_to_roll_back(connection: BaseDatabaseWrapper) -> bool:
    """Return whether `rollback()` may have an effect even if the server has no transaction open."""
    is_custom = type(connection).__module__ != "django.db.backends.postgresql.base"
    return (
        is_custom or connection.errors_occurred or connection.needs_rollback or bool(connection.run_on_commit)
    )


def atomic_as_test_case(using: str) -> transaction.Atomic:
    """Return a `transaction.atomic()` block that Django treats like the one that wraps a TestCase.

    Unlike an ordinary block, it may contain `atomic(durable=True)`.
    """
    block = transaction.atomic(using)
    block._from_testcase = True  # type: ignore[attr-defined]
    return block


def get_commit_hooks(connection: BaseDatabaseWrapper) -> list[Any]:
    """Return the live list of the transaction's `on_commit()` callbacks: (savepoints, callback, robust)."""
    return connection.run_on_commit


def list_commit_hooks(connection: BaseDatabaseWrapper) -> Iterator[object]:
    """Return the `on_commit()` callbacks of the open transaction."""
    return (hook for _, hook, *_ in connection.run_on_commit)


def runs_commit_hooks(connection: Any) -> bool:
    """Return whether leaving the outermost atomic block will commit and run the `on_commit()` callbacks.

    It won't if the transaction is managed manually or belongs to a TestCase.
    """
    blocks = connection.atomic_blocks
    return bool(blocks) and connection.commit_on_exit and not blocks[0]._from_testcase


def get_execute_wrappers(connection: BaseDatabaseWrapper) -> list[Callable[..., Any]]:
    """Return the live list of the connection's execute wrappers, the outermost first."""
    return connection.execute_wrappers


def add_execute_wrapper(connection: BaseDatabaseWrapper, wrapper: Callable[..., Any]) -> None:
    """Wrap all of the connection's queries from now on. This is idempotent."""
    if wrapper not in connection.execute_wrappers:
        connection.execute_wrappers.insert(0, wrapper)  # `execute_wrapper()` pops the last one on exit.


def clear_query_log(connection: BaseDatabaseWrapper) -> None:
    connection.queries_log.clear()


def ignore_max_age(connection: BaseDatabaseWrapper) -> None:
    """Keep the open connection beyond its CONN_MAX_AGE."""
    connection.close_at = None


def leave_atomic_blocks(connection: BaseDatabaseWrapper) -> None:
    """Forget the open atomic blocks, so that the connection can be closed and opened again."""
    connection.in_atomic_block = connection.closed_in_transaction = connection.needs_rollback = False
    connection.atomic_blocks = []


def execute_script(raw: Any, script: bytes) -> Any:
    """Execute statements on a psycopg connection without the cost of a cursor. Return libpq's last result."""
    raw.pgconn.send_query(script)
    return raw.wait(execute(raw.pgconn))[-1]


def is_busy(raw: Any) -> bool:
    """Return whether a thread is using this psycopg connection, for example to wait for a result."""
    return bool(raw.lock.locked())


class _CacheBySchema(dict[Any, Any]):
    """A cache with an entry for each database and schema. `ContentTypeManager` knows only the database."""

    def __getitem__(self, using: str) -> Any:
        return self.setdefault(using, {})

    def setdefault(self, using: str, default: Any = None) -> Any:
        return super().setdefault((using, getattr(connections[using], "schema_name", None)), default)


def cache_content_types_by_schema() -> None:
    """Keep concurrent threads from getting the content types of each other's tenants.

    Django caches them for the whole process, and django-tenants only clears that cache at each switch.
    """
    from django.contrib.contenttypes.models import ContentType

    cache = _CacheBySchema()
    for manager in (*ContentType._meta.local_managers, *ContentType._meta.managers):
        manager._cache = cache  # type: ignore[attr-defined]


def get_explicit_database(queryset: Any) -> str | None:
    """Return the alias that was passed to `using()`, if any."""
    return queryset._db  # type: ignore[no-any-return]


def read_refresh(frame: FrameType) -> tuple[models.Model, list[str]]:
    """Given the frame of a `refresh_from_db()` that returns, return the instance and the refreshed fields."""
    instance, skipped = frame.f_locals["self"], frame.f_locals.get("non_loaded_fields")
    if skipped is None:  # It has sent no query.
        return instance, []
    return instance, [each.attname for each in instance._meta.concrete_fields if each.attname not in skipped]


def read_update(frame: FrameType) -> tuple[Any, dict[str, Any]]:
    """Given the frame of an `update()`, return its queryset and the new values."""
    return frame.f_locals["self"], dict(frame.f_locals["kwargs"])


def read_bulk_update(frame: FrameType) -> tuple[Any, tuple[Any, ...], list[str]]:
    """Given the frame of a `bulk_update()` that returns, return its queryset, instances and fields."""
    return frame.f_locals["self"], frame.f_locals["objs"], [each.attname for each in frame.f_locals["fields"]]


def read_fetched(frame: FrameType) -> list[Any]:
    """Given a frame of `FETCH_ROWS` that returns, return the queryset's results."""
    rows: list[Any] = frame.f_locals["self"]._result_cache
    return rows


def is_in_bulk_update(frame: FrameType) -> bool:
    return _is_called_by("QuerySet.bulk_update", frame)


def is_update_by_orm(frame: FrameType | None) -> bool:
    """In a database execute wrapper, return whether the statement is that of a `save()` or an `update()`."""
    return _is_called_by("SQLUpdateCompiler.execute_sql", next(walk_stack_of_query(frame), None))


def _is_called_by(qualname: str, frame: FrameType | None) -> bool:
    return any(each.f_code.co_qualname == qualname for each in islice(walk_stack(frame), MAX_DEPTH))


def list_filtered_keys(queryset: Any) -> list[Any] | None:
    """Return the primary keys to which a queryset's filter confines it, or None if it names none."""
    where = queryset.query.where
    for lookup in where.children if where.connector == "AND" and not where.negated else ():
        names_values = isinstance(lookup, Exact | In) and lookup.rhs_is_direct_value()
        if names_values and getattr(lookup.lhs, "target", None) is queryset.model._meta.pk:
            return [lookup.rhs] if isinstance(lookup, Exact) else [*lookup.rhs]
    return None


class QueryFeatures(NamedTuple):
    """Flags that describe a queryset's query, such as whether it is sliced, reversed or locks rows."""

    is_sliced: bool
    is_reversed: bool
    is_combined: bool
    has_values: bool
    locks_rows: bool
    compares_rows: bool  # whether a row's result depends on which other rows match
    may_repeat_rows: bool  # whether it joins a relation that can have several rows


def inspect_query(queryset: Any) -> QueryFeatures:
    query = queryset.query
    joins = [join.join_field for join in query.alias_map.values() if join.join_type is not None]
    expressions = [query.where, *query.annotations.values()]
    return QueryFeatures(
        is_sliced=query.is_sliced,
        is_reversed=not query.standard_ordering,
        is_combined=query.combinator is not None,
        has_values=queryset._fields is not None,
        locks_rows=query.select_for_update,
        compares_rows=bool(query.distinct_fields) or any(each.contains_over_clause for each in expressions),
        may_repeat_rows=not all(isinstance(field, models.ForeignKey) or field.one_to_one for field in joins),
    )


def connect_first(signal: Signal, function: Callable[..., Any]) -> None:
    """Connect a receiver so that it is called before those that are already connected."""
    signal.connect(function, weak=False)
    with signal.lock:
        signal.receivers.sort(key=lambda entry: entry[1] is not function)
        signal.sender_receivers_cache.clear()


def is_only_receiver(signal: Signal, function: Callable[..., Any]) -> bool:
    """Return whether a function that was connected without a `dispatch_uid` is a signal's only receiver.

    This is a guess from the signal's list of receivers, and shows whether only Django's logging receives a
    task signal. If it is wrong, a task's result is built needlessly, or a receiver misses the signal.
    """
    # Each entry begins with a lookup key, which holds the id() of the receiver and of its sender.
    return [entry[0][0] for entry in signal.receivers] == [id(function)]


def get_stream(output: Any) -> Any:
    """Return the stream to which the `stdout` or `stderr` of a management command writes."""
    return output._out


def read_code_times(directories: Iterable[str]) -> dict[Path, float]:
    """Return the modification times of all imported modules, and of the Python files in `directories`."""
    reloader = StatReloader()
    for directory in directories:
        reloader.watch_dir(directory, "**/*.py")
    return dict(reloader.snapshot_files())


def clear_template_caches() -> None:
    """Make Django read its templates from their files again.

    Unlike Django's `reset_loaders()`, this creates no engine, which would import the project's tag libraries.
    """
    get_app_template_dirs.cache_clear()  # type: ignore[attr-defined]
    backends = list(engines._engines.values())  # type: ignore[attr-defined]
    if get_default_renderer.cache_info().currsize:  # type: ignore[attr-defined]
        backends.append(vars(get_default_renderer()).get("engine"))
    for backend in backends:
        if isinstance(backend, DjangoTemplates):
            for loader in vars(backend.engine).get("template_loaders", ()):
                loader.reset()


def read_all_settings() -> dict[str, Any]:
    """Return every setting, without the warnings and errors that reading some of them causes."""
    names = filter(str.isupper, dir(settings))
    return {name: getattr(vars(settings)["_wrapped"], name, None) for name in names}


def iter_cascade(row: models.Model, using: str) -> Iterator[tuple[type[models.Model], Any]]:
    """Yield the model and the primary key of each row that deleting this one would delete."""
    # Without this option, Django skips the rows that the database deletes.
    collector = Collector(using, origin=row, force_collection=True)
    collector.collect([row])
    for model, instances in collector.data.items():
        yield from ((model, each.pk) for each in instances)
    for rows in collector.fast_deletes:
        yield from ((rows.model, pk) for pk in rows.values_list("pk", flat=True))
