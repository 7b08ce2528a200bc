"""Warns about mistakes in a workflow function that make it unsafe or slow to replay.

* Making a durable call, such as calling a step, from another thread.
* Querying the database, or waiting for the network, a thread or a limiter, outside a step.
* Calling a step for each row of a query in a task.
* Using the time limit of a library such as tenacity or anyio.
* Never awaiting an async durable call.
* Passing different arguments to a call during a replay.
* Recording a very long history instead of calling `continue_as_new()`.
"""

from __future__ import annotations

import inspect
import json
import logging
import re
import threading
from collections.abc import Callable, Coroutine, Iterable
from contextlib import suppress
from functools import lru_cache, partial
from types import CodeType, FrameType
from typing import Any, TypeVar
from weakref import ref

from django_durable import compat
from django_durable.core.header_keys import SHIFTED_HEADER
from django_durable.core.record_names import RETRIES
from django_durable.core.run import Run
from django_durable.exceptions import InsideWorkflow
from django_durable.registry import workflows
from django_durable.runs.begun_steps import FIRST_ATTEMPT_MARK
from django_durable.runs.writes import Change, CommitCheck
from django_durable.workflows.replay.branches import list_awaits
from django_durable.workflows.replay.locks import LockWait
from django_durable.workflows.replay.numbering import current_task, scope_here
from django_durable.workflows.runtime import time_limits
from django_durable.workflows.runtime.context import (
    WorkflowContext,
    current_workflow,
    enclosing_workflow,
    function_here,
)
from django_durable.workflows.runtime.own_code import is_own_code
from django_durable.workflows.state.activity import AwaitableCall

C = TypeVar("C", bound=Coroutine[Any, Any, Any])

CALLER_OF_BODIES = "django_durable.workflows.body"
THREAD_POOLS = ("concurrent.futures", "multiprocessing.pool")
NOT_RECORDED = (
    "Thread %r made a durable call while run %s %s was waiting for a thread. If its workflow function "
    "started that thread, the call is not recorded and every replay repeats it. Use threads inside a step, "
    "or make the workflow async and use asyncio.gather."
)

QUERY = re.compile(r"[\s(]*(?:(?P<write>INSERT|UPDATE|DELETE)|SELECT|WITH)\b", re.IGNORECASE)
CALLERS_OF_CODE = {CALLER_OF_BODIES, "django_durable.tasks.execution"}
THREAD_ENTRIES = {
    "asgiref.sync",
    "concurrent.futures.thread",
    "django_durable.worker.pool.threads",
    "django_durable.workflows.runtime.hosting",
}
THREAD_CALLERS = (__name__, "django_durable.workflows.runtime.event_loop", "asyncio.", "asgiref.sync")
UNKNOWN_LINE = "by an async call"
WRITES_AGAIN = (
    "Run %s %s writes to the database outside of a step (%s). The write is repeated after "
    "every wait, crash or retry. Move it into a step, with atomic=True if it must happen exactly once."
)
READS_AGAIN = (
    "Run %s %s queries the database outside of a step (%s). The query is repeated after "
    "every wait, crash or retry, and if its result has changed, steps get the recorded results of other "
    "calls. Move it into a step."
)
WAITS_AGAIN = (
    "Run %s %s waits for the network, a process or a thread outside of a step (%s). That is repeated after "
    "every wait, crash or retry, and if its result or its timing has changed, steps get the recorded results "
    "of other calls. Move it into a step."
)
LEFT_AT_LIMITER = (
    "Run %s %s is being suspended while it waits for a limiter outside of a step (%s). Each replay has to "
    "pass the limiter from the start, and may get no further. Use the limiter inside the step."
)
READS_CLOCK = (
    "Run %s %s uses a library's time limit outside of a step (%s): %s. That limit starts over after every "
    "wait, crash or retry, so a replay can take another path. Use asyncio.timeout() in an async workflow, or "
    "limit the number of attempts, for example with the step's max_attempts."
)
NEVER_AWAITED = (
    "Run %s %s never awaited a call (%s), so %s had no effect. In an async workflow, add await. In a "
    "synchronous one, use the call without the prefix a."
)
OTHER_ARGUMENTS = (
    "Run %s %s replayed call %d, %s, with other arguments than the recorded ones. The call only returned its "
    "recorded result, so work may be skipped or done twice. Read rows, clocks and random numbers in a step, "
    "sort sets, and use patch() when you change the calls of a workflow."
)
REUSED_KEY = (
    "Run %s %s repeats call %d, %s, with the same idempotency key but other arguments. The service that gets "
    "the key may ignore or reject the request. Read rows, clocks and random numbers in a step, and use "
    "patch() when you change the calls of a workflow."
)
OTHER_PAYLOAD = (
    "Run %s %s repeated call %d, %s, with another payload. It wasn't sent, because an earlier attempt has "
    "sent a message to the same run on the same topic. Give each message its own idempotency_key."
)
LONG_HISTORY = 1000  # records
RECORDS_PER_CHILD = 5  # its start, wait_first() and its timer, its result, and a step that uses the result
LONG_REPLAY = (
    "Run %s %s replays %d records each time it wakes, which slows it down and delays other runs. "
    "Use continue_as_new() to keep its history short."
)

sync_bodies: dict[int, Run] = {}  # the runs whose sync body is executing, by thread id
_warned: set[str] = set()
_logged: set[tuple[str, str, str]] = set()

logger = logging.getLogger("django_durable.bodies")


def warn_if_thread_of_body() -> None:
    """Warn, once per workflow, if a workflow function seems to have started the current thread."""
    # A thread with a copy of the workflow's context variables gets an error instead of this warning.
    if not sync_bodies or enclosing_workflow() is not None:
        return
    thread = threading.current_thread()
    if thread is threading.main_thread() or thread.name.startswith("durable-"):
        return
    # Python doesn't record who started a thread, so look for a workflow function that is waiting for one.
    frames = compat.get_thread_frames()
    for thread_id, run in sync_bodies.copy().items():
        if run.name not in _warned and _body_waits_for_thread(frames.get(thread_id)):
            _warned.add(run.name)
            logger.warning(NOT_RECORDED, thread.name, run.name, run.id, extra={"event": "thread_of_body"})


def _body_waits_for_thread(innermost: FrameType | None) -> bool:
    """Return whether a call stack shows a workflow function waiting for a thread outside any step.

    `innermost` is the stack's current frame.
    """
    waits = False
    for frame in compat.walk_stack(innermost):
        module = frame.f_globals.get("__name__", "")
        if module.startswith("django_durable."):
            return waits and module == CALLER_OF_BODIES
        if module.startswith(THREAD_POOLS) or frame.f_code.co_qualname in ("Thread.start", "Thread.join"):
            waits = True
    return False


def check_query(context: WorkflowContext, execute: Callable[[], Any], sql: Any, cursor: Any) -> Any:
    """Execute a query that is made outside a step, and warn if a replay would repeat it."""
    query = QUERY.match(sql) if isinstance(sql, str) else None
    if query is None:
        return execute()
    # A task's queries are unsafe only once it is replayed, which takes a step or a wait.
    task = context.task
    if query["write"]:
        if task is None or task.may_be_suspended:
            _report_query(partial(_warn_about_line, context, "write_in_body", WRITES_AGAIN))
    elif task is None or task.had_begun:
        _report_query(partial(_warn_about_line, context, "query_in_body", READS_AGAIN))
    else:
        result = execute()
        if task.may_be_suspended or _has_several_rows(cursor):
            _report_query(context.loops.queries.add)
        return result
    return execute()


def check_may_read(call: str) -> None:
    """Check an unrecorded read of other runs, such as `control.counts()`.

    Raise InsideWorkflow in a workflow function, or in a task that has begun a step or a wait. Before that,
    treat the read like a query.
    """
    context = current_workflow()
    if context is None:
        return
    if context.task is None or context.task.has_begun:
        raise InsideWorkflow(call)
    line = find_project_line(compat.walk_stack(inspect.currentframe())) or UNKNOWN_LINE
    if context.task.had_begun:
        _warn_about_line(context, "query_in_body", READS_AGAIN, line)
    else:
        context.loops.queries.add(line)


def _has_several_rows(cursor: Any) -> bool:
    """Return whether a query has returned several rows, or may do so through `QuerySet.iterator()`."""
    return cursor.rowcount > 1 or getattr(cursor, "name", None) is not None


def warn_about_loop(context: WorkflowContext, step: str) -> None:
    """Warn about a task's queries if it calls this step from the same line again, as in a loop over rows."""
    loops = context.loops
    if not loops.queries:
        return
    call = step, find_project_line(compat.walk_stack(inspect.currentframe()))
    if call not in loops.steps:
        loops.steps.add(call)
        return
    while loops.queries:
        _warn_about_line(context, "query_in_body", READS_AGAIN, loops.queries.pop())


def _report_query(report: Callable[[str], object]) -> None:
    """Call `report` with the line of the workflow function that is making the current query.

    Ignore queries that django_durable causes, for example by loading a model argument or calling a context
    hook.
    """
    frames: list[FrameType] = []
    for frame in compat.walk_stack_of_query(inspect.currentframe()):
        module = compat.get_module_name(frame)
        if module in THREAD_ENTRIES or module.startswith("django_durable."):
            break
        frames.append(frame)
    else:
        return
    line = find_project_line(frames)
    if not (module in THREAD_ENTRIES or (module in CALLERS_OF_CODE and line)):
        return
    scope = scope_here.get()
    if line or scope is None or (task := scope.runs_in) is None:
        report(line or UNKNOWN_LINE)
    else:  # The line is in the task that awaits the query, which may not be suspended yet.
        with suppress(RuntimeError):  # The loop is closed.
            task.get_loop().call_soon_threadsafe(lambda: report(_find_awaited_line() or UNKNOWN_LINE))


def find_project_line(frames: Iterable[FrameType]) -> str:
    """Return the file and line of the first frame that belongs to the project, or an empty string."""
    for frame in frames:
        if is_own_code(frame):
            return f"{frame.f_code.co_filename}:{frame.f_lineno}"
    return ""


def warn_about_thread() -> None:
    """Warn if the project's code in an async workflow function is handing a call to a thread.

    Calls that libraries make are left alone. Those of the ORM get the warning about queries instead.
    """
    if (context := _get_replayed_function()) is None:
        return
    for frame in compat.walk_stack(inspect.currentframe()):
        if not compat.get_module_name(frame).startswith(THREAD_CALLERS):
            if is_own_code(frame):
                _warn_about_line(context, "wait_in_body", WAITS_AGAIN, find_project_line([frame]))
            return


def warn_about_input() -> None:
    """Warn if an async workflow function is connecting to a server or starting a process."""
    if (context := _get_replayed_function()) is None:
        return
    # A library may connect in a task of its own, so look at the tasks that started this one too.
    scope = scope_here.get()
    tasks = [each.runs_in for each in (scope.walk_up() if scope else ()) if each.runs_in is not None]
    frames = [*compat.walk_stack(inspect.currentframe())]
    frames += [frame for task in tasks for _, frame in reversed(list_awaits(task))]
    line = find_project_line(frames)
    _warn_about_line(context, "wait_in_body", WAITS_AGAIN, line or UNKNOWN_LINE)


def warn_about_limiters(context: WorkflowContext, waits: Iterable[LockWait]) -> None:
    """Warn about the tasks that are still waiting for a custom limiter when their run is suspended."""
    for wait in waits:
        if not wait.is_standard and not context.host.stopping.is_set():
            scope = context.branches.tasks.get(wait.task)
            line = find_project_line(wait.frames) or (scope and scope.line) or UNKNOWN_LINE
            _warn_about_line(context, "limiter_in_body", LEFT_AT_LIMITER, line)


def warn_about_retry_limit(context: WorkflowContext) -> None:
    """Warn if the workflow function is inside a library's retry loop that has a time limit."""
    if not time_limits.has_retry_library() or not _may_be_replayed(context):
        return
    # Every durable call pays for this loop, so it calls no function for the frames of other modules.
    frame = inspect.currentframe()
    while frame is not None:
        module = frame.f_globals.get("__name__")
        if module == CALLER_OF_BODIES:
            return
        if module in time_limits.RETRY_MODULES and (limit := time_limits.find_retry_limit(frame)):
            line = _find_calling_line(context, frame)
            _warn_about_line(context, "time_limit_in_body", READS_CLOCK, line, limit)
            return
        frame = frame.f_back


def _find_calling_line(context: WorkflowContext, frame: FrameType) -> str:
    """Return the line of the workflow that has called a library's frame, or has started its asyncio task."""
    for caller in compat.walk_stack(frame):
        if compat.get_module_name(caller) in (CALLER_OF_BODIES, "asyncio.events"):
            break
        if is_own_code(caller):
            return find_project_line([caller])
    scope = scope_here.get()
    if scope is not None and scope.line:
        return scope.line
    # The library has decorated the workflow function itself.
    code = getattr(inspect.unwrap(workflows.get(context.run.name).function), "__code__", None)
    return UNKNOWN_LINE if code is None else f"{code.co_filename}:{code.co_firstlineno}"


def warn_about_deadline(context: WorkflowContext, caller: FrameType) -> None:
    """Warn if `caller` is starting the timer for an anyio deadline that the project's code has set."""
    setter = time_limits.find_deadline_setter(caller)
    if setter is not None and is_own_code(setter) and _may_be_replayed(context):
        line = find_project_line([setter])
        _warn_about_line(context, "time_limit_in_body", READS_CLOCK, line, "a deadline of anyio")


def _may_be_replayed(context: WorkflowContext) -> bool:
    return context.task is None or context.task.may_be_suspended


def _get_replayed_function() -> WorkflowContext | None:
    """Return the run if the caller is its async function, unless that is a task that can't be suspended."""
    context = function_here.get()
    if context is None or context.stop.is_ending:
        return None
    return context if _may_be_replayed(context) else None


def expect_await(context: WorkflowContext, title: str, coroutine: C) -> C:
    """Track the coroutine of a durable call, in order to warn if it is never awaited."""
    calls = context.activity.unawaited
    while calls and not _is_unawaited(calls[-1]):
        calls.pop()
    frame = inspect.currentframe()
    while frame is not None and not is_own_code(frame):
        frame = frame.f_back
    # Every call pays for this, so the line number is only worked out for a warning.
    place = None if frame is None else (frame.f_code, frame.f_lasti)
    calls.append(AwaitableCall(coroutine, title, place))
    return coroutine


def _describe_place(place: tuple[CodeType, int] | None) -> str:
    """Return the file and line of the instruction at this offset in a function's code."""
    if place is None:
        return ""
    code, offset = place
    return f"{code.co_filename}:{next(line for _, end, line in code.co_lines() if offset < end)}"


def _is_unawaited(call: AwaitableCall) -> bool:
    return inspect.getcoroutinestate(call.coroutine) == inspect.CORO_CREATED


def warn_about_unawaited_calls(context: WorkflowContext, *, has_ended: bool) -> None:
    """Warn about durable calls that the workflow function made but never awaited.

    If the function hasn't ended, warn only about the coroutines that it has discarded. It may still await the
    others.
    """
    tracked = context.activity.unawaited
    calls = [(ref(call.coroutine), call.title, call.place) for call in filter(_is_unawaited, tracked)]
    tracked.clear()
    for coroutine, title, place in calls:
        if has_ended or coroutine() is None:
            _warn_about_line(context, "never_awaited", NEVER_AWAITED, _describe_place(place), title)


def warn_about_arguments(
    context: WorkflowContext, number: int, title: str, message: str = OTHER_ARGUMENTS
) -> None:
    """Report that a replayed call's arguments differ from the recorded ones."""
    call = _describe_call(context, title)
    if context.is_dry_run:
        context.fit.changed_calls.append(call)
        return
    is_first = warn_once(context.run, "other_arguments", message, number, call)
    if not is_first or context.stop.has_returned:
        return
    change = build_activity_entry(context, "other_arguments", number)
    if context.is_async and current_task() is not None:  # Don't block the event loop.
        context.branches.start_background(context.journal.commit_from_loop(change))
    else:
        context.journal.commit(change)


def build_activity_entry(context: WorkflowContext, event: str, step: int) -> Change:
    """Return the write that adds an event to the run's activity, unless it is already there."""
    entry = {"event": event, "step": int(step)}
    return Change(context.fence, "update_activity_once", {"entry": json.dumps(entry)}, CommitCheck.NONE)


def warn_about_payload(context: WorkflowContext, number: int) -> None:
    """Report that a task has repeated a send with another payload."""
    warn_about_arguments(context, number, "send()", OTHER_PAYLOAD)


def warn_about_key(context: WorkflowContext, number: int, title: str) -> None:
    """Report that a step which has begun is repeated with the same idempotency key but other arguments."""
    call = _describe_call(context, title)
    if context.is_dry_run:
        context.fit.changed_calls.append(call)
    else:
        warn_once(context.run, "reused_key", REUSED_KEY, number, call)


def _describe_call(context: WorkflowContext, title: str) -> str:
    """Return the title of the current durable call, followed by the project's line that makes it."""
    if context.is_async and current_task() is None:
        line = _find_awaited_line()
    else:
        line = find_project_line(compat.walk_stack(inspect.currentframe()))
    return f"{title} ({line or UNKNOWN_LINE})"


def _find_awaited_line() -> str:
    """Return the line at which an async workflow awaits the call that this thread is working on."""
    scope = scope_here.get()
    if scope is None or (task := scope.runs_in) is None:
        return ""
    return find_project_line(frame for _, frame in reversed(list_awaits(task))) or scope.line


def has_long_history(context: WorkflowContext) -> bool:
    """Return whether the run's history is long enough to recommend continue_as_new()."""
    length = len(context.history) + len(context.journal.timer_records)
    if length <= LONG_HISTORY:
        return False
    # A step that has recorded its beginning counts only once.
    length -= sum(
        row.name == RETRIES and FIRST_ATTEMPT_MARK in (row.output or "") for row in context.history.values()
    )
    awaited = context.awaited
    # Allow for a run that is only collecting its children's results, as its history will stop growing.
    allowance = 0 if awaited.has_new_starts else awaited.replayed_starts * RECORDS_PER_CHILD
    return length > LONG_HISTORY + allowance


def warn_about_long_replay(context: WorkflowContext) -> None:
    length = len(context.history) + len(context.journal.timer_records)
    warn_once(context.run, "long_replay", LONG_REPLAY, length)


def _warn_about_line(context: WorkflowContext, event: str, message: str, line: str, *args: object) -> None:
    """Log a warning once per workflow, source line and process, unless this is a dry run."""
    run = context.run
    if not context.is_dry_run and (run.name, event, line) not in _logged:
        _logged.add((run.name, event, line))
        extra = {"event": event, "workflow_id": run.id, "workflow": run.name}
        logger.warning(message, run.name, run.id, line, *args, extra=extra)


def warn_once(run: Run, event: str, message: str, *args: object) -> bool:
    """Log a warning once per run and process, and return whether this was the first time.

    The message begins with the run's name and id.
    """
    # The creation time tells apart runs that have had the same id. A test's shift() moves it back.
    shifted = json.loads(run.headers).get(SHIFTED_HEADER, 0)
    logged = _logged_events(run.id, run.created_us + round(shifted * 1_000_000))
    if event in logged:
        return False
    logged.add(event)
    extra = {"event": event, "workflow_id": run.id, "workflow": run.name}
    logger.warning(message, run.name, run.id, *args, extra=extra)
    return True


@lru_cache(maxsize=4096)
def _logged_events(workflow_id: str, created_us: int) -> set[str]:
    return set()
