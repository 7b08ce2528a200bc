"""Executes the programs of `grammar.py`. Each leaf returns its path, and notes what it does in a `World`."""

import asyncio
import time
from contextlib import nullcontext, suppress
from contextvars import Context
from typing import NamedTuple

from asgiref.sync import sync_to_async
from django.test import override_settings
from psycopg.errors import UndefinedTable

import django_durable
from django_durable import continue_as_new, keyed, step, workflow, workflow_id
from django_durable.core.run import Deferred
from django_durable.exceptions import StepRetriesExhausted, TaskInterrupted
from django_durable.runs.writes import Deferral
from django_durable.tasks import task
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.system.random_programs.grammar import ATTEMPTS, OUTAGES, STEPS, WAITING, list_parts
from tests.testapp.models import Ledger

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
HOUR = 3600
NEVER = 10_000 * HOUR
FAILURES = (ConnectionError, StepRetriesExhausted, TaskInterrupted, TimeoutError, ExceptionGroup)


class Entry(NamedTuple):
    event: str
    path: str
    run: str
    value: object = None


class World:
    """What lies outside the runs of one program: a service that may be down, and a journal of effects."""

    def __init__(self, event):
        self.event = event
        self.is_down = event in OUTAGES
        self.journal = []

    def note(self, event, path="", value=None):
        self.journal.append(Entry(event, path, workflow_id(), value))

    def is_first(self, event, path):
        self.note(event, path)
        return sum(entry[:2] == (event, path) for entry in self.journal) == 1


worlds = {}  # by the first part of a path


def get_world(path):
    return worlds[path.partition("/")[0]]


def begin(node, path, key=None):
    """Note the start of a step, and return its duration in seconds."""
    get_world(path).note("begins", path, key)
    crash(node, path, "before")
    return node["ms"] / 1000


def is_failing(node, path):
    return node.get("fails") == "for good" or (node.get("fails") and get_world(path).is_down)


def finish(node, path):
    if is_failing(node, path):
        raise ConnectionError(path)
    get_world(path).note("takes effect", path)
    crash(node, path, "after")
    return path


def crash(node, path, moment):
    """End the execution without recording the step. Killing the worker would hit the other programs too."""
    if node.get("crashes") == moment and get_world(path).is_first("crashes", path):
        raise enclosing_workflow().stop.set(Deferral(Deferred(0)))


@step
async def async_step(path, node):
    await asyncio.sleep(begin(node, path))
    return finish(node, path)


@step
def sync_step(path, node):
    time.sleep(begin(node, path))
    return finish(node, path)


@step(atomic=True)
def atomic_step(path, node):
    time.sleep(begin(node, path))
    Ledger.objects.create(run_id=path.partition("/")[0], step=path)
    return finish(node, path)


@step
async def keyed_step(path, node, *, idempotency_key):
    await asyncio.sleep(begin(node, path, idempotency_key))
    return finish(node, path)


@step(max_attempts=2, backoff=lambda attempt, error: error.args[1])
async def retrying_step(path, node, *, idempotency_key):
    await asyncio.sleep(begin(node, path, idempotency_key))
    if django_durable.step_context().attempt == 1:
        raise ConnectionError(path, HOUR if node["id"] % 3 == 0 else 0)
    return finish(node, path)


@step
def undo(path, node):
    get_world(path).note("is undone", path)


@step(undo=undo)
async def undoable_step(path, node, *, idempotency_key):
    await asyncio.sleep(begin(node, path, idempotency_key))
    if node["id"] % 3 == 0 and get_world(path).is_first("needs an extra attempt", path):
        raise UndefinedTable(f'relation "{Ledger._meta.db_table}" does not exist')
    return finish(node, path)


def work_once(path, node):
    get_world(path).note("starts", path)
    if is_failing(node, path):
        crash(node, path, "instead of failing")
    return finish(node, path)


with override_settings(TASKS=TASKS):

    @task(at_most_once=True)
    def sync_once_task(path, node):
        return work_once(path, node)

    @task(at_most_once=True)
    async def async_once_task(path, node):
        return work_once(path, node)

    @task
    def side_task(path):
        get_world(path).note("takes effect", path)


def get_delay(attempt, error):
    return NEVER  # The trial decides when the next attempt begins.


@override_settings(TASKS=TASKS)
def declare(decorator, name, is_sync, **options):
    async def async_function(path, node, done=()):
        return await Execution(path, is_sync=False).main(node, path, done)

    def sync_function(path, node, done=()):
        try:  # In a sync run, nothing suspends this coroutine.
            Execution(path, is_sync=True).main(node, path, done).send(None)
        except StopIteration as end:
            return end.value

    function = sync_function if is_sync else async_function
    function.__name__ = function.__qualname__ = f"{'sync' if is_sync else 'async'}_{name}"
    globals()[function.__name__] = decorator(**options)(function)  # A task has to be importable.
    return globals()[function.__name__]


CHILDREN = {is_sync: declare(workflow, "child", is_sync) for is_sync in (False, True)}
ROOTS = {
    (is_sync, attempts): declare(
        workflow, f"workflow_{attempts}", is_sync, max_attempts=attempts, backoff=get_delay
    )
    for is_sync in (False, True)
    for attempts in (1, 2)
}
ONCE_ROOTS = {
    (is_sync, attempts): declare(
        task, f"once_{attempts}", is_sync, max_attempts=attempts, backoff=get_delay, at_most_once=True
    )
    for is_sync in (False, True)
    for attempts in (1, 2)
}


def get_root(program):
    attempts = 2 if program["event"] in (*ATTEMPTS, "lasting outage") else 1
    if "is_at_most_once" in program:
        return ONCE_ROOTS["is_sync" in program, attempts]
    return ROOTS["is_sync" in program, attempts]


class Execution:
    """One call of a workflow function, with a method for each kind of node."""

    def __init__(self, path, is_sync):
        self.world = get_world(path)
        self.is_sync = is_sync
        self.is_task = False
        self.has_raised = False
        self.has_ended = False

    async def main(self, node, path, done):
        if "is_at_most_once" in node:
            self.is_task = True
            self.world.note("starts", path, enclosing_workflow().run.attempt)
        try:
            if node.get("continues"):
                parts = list_parts(node, path)
                done = [*done, await self.run(*parts[len(done)])]
                return done if len(done) == len(parts) else continue_as_new(path, node, done)
            return await self.run(node, path)
        except Exception:
            self.has_raised = True
            raise
        finally:
            self.has_ended = True

    async def run(self, node, path):
        if self.has_ended and node["kind"] in WAITING:
            raise asyncio.CancelledError  # The run would wait in its worker, where time can't be shifted.
        if "parts" in node:
            return await getattr(self, f"_{node['kind']}")(node, path, *list_parts(node, path))
        self.world.note("is called late" if self.has_raised else "is called", path)
        if node["kind"] in STEPS:
            value = await self.call(globals()[node["kind"]], path, node)
        else:
            value = await getattr(self, f"_{node['kind']}")(node, path) or path
        self.world.note("returns", path, value)
        return value

    async def run_all(self, parts):
        return [await self.run(*part) for part in parts]

    async def call(self, function, *args):
        if self.is_task:
            return await self.call_unrecorded(function, *args)
        return function(*args) if self.is_sync else await function.acall(*args)

    async def call_unrecorded(self, function, *args):
        if self.is_sync:
            return sync_step.call(*args)
        return await (function.call if function is async_step else sync_to_async(function.call))(*args)

    async def use(self, name, *args, of=django_durable, **kwargs):
        """Call the sync or the async variant of a function."""
        if self.is_sync:
            return getattr(of, name)(*args, **kwargs)
        return await getattr(of, f"a{name}")(*args, **kwargs)

    # Leaves

    async def _sleep(self, node, path):
        await self.use("sleep", HOUR)

    async def _short_sleep(self, node, path):
        await asyncio.sleep(0.01)

    async def _message(self, node, path):
        self.world.note("awaits", path, node["kind"] != "message" or "is_timely" in node)
        return await self.use("recv", path)

    async def _no_message(self, node, path):
        return await self.use("recv", path, HOUR)

    async def _timely_message(self, node, path):
        async with asyncio.timeout(3 * HOUR):  # No message is sent during an outage.
            return await self._message(node, path)

    async def _timely_child(self, node, path):
        async with asyncio.timeout(3 * HOUR):
            await CHILDREN[False](f"{path}/child", {"kind": "message", "is_timely": True})

    async def _task(self, node, path):
        await self.use("enqueue", path, of=side_task)

    async def _once_task(self, node, path):
        function = sync_once_task if "is_sync" in node else async_once_task
        if "is_bulk" not in node:
            result = await self.use("enqueue", path, node, of=function)
            return await self.use("result", of=await self.use("retrieve", result.id))
        calls = [((f"{path}/other", {}), {}), ((path, node), {})]
        results = await self.use("enqueue_many", calls, of=function)
        return (await self.use("gather", *[await self.use("retrieve", each.id) for each in results]))[-1]

    async def _event(self, node, path):
        await self.use("set_event", path, path)

    async def _stream(self, node, path):
        await self.use("write_stream", "paths", path)

    async def _now(self, node, path):
        self.world.note("draws", path, await self.use("now"))

    async def _uuid(self, node, path):
        self.world.note("draws", path, await self.use("uuid4"))

    async def _patch(self, node, path):
        return path if await self.use("patch", path) else "the old code"

    # Blocks

    async def _sequence(self, node, path, *parts):
        return await self.run_all(parts)

    _program = _loop = _sequence

    async def _keyed(self, node, path, *parts):
        with keyed(path):
            return await self.run_all(parts)

    async def _fallback(self, node, path, first, *others):
        try:
            return [await self.run(*first)]
        except FAILURES:
            return [f"{path} has failed", *await self.run_all(others)]

    _try = _fallback

    async def _except(self, node, path, first, *others):
        try:
            return [await self.run(*first)]
        except FAILURES:
            await self.run_all(others)
            raise

    async def _finally(self, node, path, first, *others):
        try:
            value = await self.run(*first)
        finally:
            values = await self.run_all(others)
        return [value, *values]

    async def _timeout(self, node, path, *parts):
        async with asyncio.timeout(NEVER):
            return await self.run_all(parts)

    async def _wait_for(self, node, path, *parts):
        return await asyncio.wait_for(self.run_all(parts), NEVER)

    async def _expired_timeout(self, node, path, *parts):
        with suppress(TimeoutError):
            async with asyncio.timeout(HOUR):
                await django_durable.arecv("nothing")
        return await self.run_all(parts)

    async def start(self, node, part):
        return await self.use("enqueue", part[1], part[0], of=CHILDREN["is_sync" in node])

    async def _call(self, node, path, part):
        return [await self.call(CHILDREN["is_sync" in node], part[1], part[0])]

    async def _detach(self, node, path, part):
        await self.start(node, part)
        return []

    async def _await_later(self, node, path, first, *others):
        child = await self.start(node, first)
        values = await self.run_all(others)
        return [await self.use("result", of=child), *values]

    async def _gather_children(self, node, path, *parts, **options):
        return list(await self.use("gather", *[await self.start(node, part) for part in parts], **options))

    async def _gather_child_outcomes(self, node, path, *parts):
        return raise_first(await self._gather_children(node, path, *parts, return_exceptions=True))

    def list_coroutines(self, node, parts):
        limit = asyncio.Semaphore(node["slots"]) if "slots" in node else nullcontext()

        async def run_limited(part, path):
            async with limit:
                return await self.run(part, path)

        def call_directly(part, path):
            """Make the call in the current task, as `asyncio.gather(charge(1), charge(2))` does."""
            if part["kind"] not in STEPS or "slots" in node or self.has_ended or self.is_task:
                return run_limited(part, path)
            self.world.note("is called late" if self.has_raised else "is called", path)
            return globals()[part["kind"]].acall(path, part)

        # Each is created just before its task, so that none is left unawaited if a later call raises.
        return ((call_directly if "is_direct" in node else run_limited)(*part) for part in parts)

    def create_tasks(self, node, parts):
        return [create_task(each) for each in self.list_coroutines(node, parts)]

    async def _gather(self, node, path, *parts):
        return await asyncio.gather(*self.create_tasks(node, parts))

    async def _gather_outcomes(self, node, path, *parts):
        return raise_first(await asyncio.gather(*self.create_tasks(node, parts), return_exceptions=True))

    async def _group(self, node, path, *parts):
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(each) for each in self.list_coroutines(node, parts)]
        return [each.result() for each in tasks]

    async def _await_each(self, node, path, first, *others):
        """Start tasks, do some other work, and only then await them."""
        tasks = self.create_tasks(node, others)
        return [await self.run(*first), *[await each for each in tasks]]


def create_task(coroutine):
    """Start a task whose error asyncio won't log as "never retrieved", perhaps during another test."""
    task = asyncio.create_task(coroutine)
    task.add_done_callback(lambda _: task.cancelled() or task.exception(), context=Context())
    return task


def raise_first(outcomes):
    for outcome in outcomes:
        if isinstance(outcome, BaseException):
            raise outcome
    return outcomes
