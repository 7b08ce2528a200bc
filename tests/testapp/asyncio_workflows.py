"""Executes the programs of `tests/workflows/replay/asyncio_programs.py`, and keeps a journal of each run."""

import asyncio
import json
import time
from collections import Counter
from contextlib import contextmanager, nullcontext, suppress
from pathlib import Path
from typing import NamedTuple
from uuid import uuid4
from zlib import crc32

from django.db import transaction

from django_durable import aprogress, arecv, asleep, keyed, step, workflow, workflow_id
from django_durable.exceptions import Suspended
from django_durable.payloads.lazy_instances import unsealed
from tests.testapp.models import Ledger

LAST_TOPIC = "end"


class Entry(NamedTuple):
    execution: str  # empty in the entries of steps
    event: str
    label: str
    value: object = None

    def __str__(self):
        return f"{self.label} {self.event}" + ("" if self.value is None else f" {self.value!r}")


@unsealed()  # The workflow function notes what it sees.
def append(journal, entry):
    """Add an entry with a single write, which outlasts a kill of the process."""
    with Path(journal).open("ab", buffering=0) as file:
        file.write(json.dumps(entry).encode() + b"\n")


def read(journal):
    *lines, _unfinished = Path(journal).read_text().split("\n")
    return [Entry(*json.loads(line)) for line in lines]


class StepError(Exception):
    pass


class MemberError(Exception):
    pass


class FirstAttemptError(Exception):
    pass


def get_label(node):
    return f"{node['kind']}#{node['id']}"


def get_seconds(node, option="ms"):
    return node.get(option, 0) / 1000


def begin(journal, node):
    append(journal, Entry("", "executes", get_label(node)))


def finish(node):
    if node.get("fails"):
        raise StepError(get_label(node))
    return get_label(node)


@step
async def async_step(journal, node, *, idempotency_key=""):
    begin(journal, node)
    try:
        await asyncio.sleep(get_seconds(node))
    except asyncio.CancelledError:
        if "cleanup_ms" in node:
            await asyncio.sleep(get_seconds(node, "cleanup_ms"))
        if not node.get("catches"):
            raise
    return finish(node)


@step
def sync_step(journal, node):
    begin(journal, node)
    time.sleep(get_seconds(node))
    return finish(node)


@step(atomic=True)
def atomic_step(journal, node):
    def call_back():
        append(journal, Entry("", "calls back", get_label(node)))
        time.sleep(get_seconds(node, "callback_ms"))

    begin(journal, node)
    Ledger.objects.create(run_id=workflow_id(), step=get_label(node))
    if "callback_ms" in node:
        transaction.on_commit(call_back)
    time.sleep(get_seconds(node))
    return finish(node)


@step
async def fail_in_first_attempt(journal, node):
    await asyncio.sleep(get_seconds(node))
    if not any(entry.event == "fails the run" for entry in read(journal)):
        raise FirstAttemptError


@workflow
async def child(journal, node):
    return await async_step(journal, node)


def back_off(attempt, error):
    return 0


@workflow(max_attempts=2, backoff=back_off, retry_on=ExceptionGroup)
async def run_program(journal, program):
    await Execution(journal).main(program)


class Execution:
    """One execution of a program. Each node returns its outcome as a string."""

    def __init__(self, journal):
        self.journal = journal
        with unsealed():
            self.id = uuid4().hex[:8]
        self.tasks = {}  # as an ordered set
        self.group_calls = {}  # the tasks that consist of one step, by label
        self.reactions = Counter()
        self.unread = []  # the nodes whose message is still in the mailbox, or on its way

    async def main(self, program):
        self.root = asyncio.current_task()
        with self.watching("main"):
            self.note("has outcome", "main", await self.run(program))
            await self.join_tasks()
            self.note_group_calls()
            for node in self.unread:
                await self.call(get_label(node), arecv(get_label(node)))
            await self.call(LAST_TOPIC, arecv(LAST_TOPIC))
        self.note("ends", "main")

    def note(self, event, label, value=None):
        append(self.journal, Entry(self.id, event, label, value))

    def see(self, node, outcome):
        self.note("sees", get_label(node), outcome)
        return outcome

    @contextmanager
    def watching(self, label):
        """Note the exceptions that interrupt a block."""
        try:
            yield
        except asyncio.CancelledError:
            self.note("is cancelled", label)
            raise
        except Suspended:
            self.note("is suspended", label)
            raise

    async def call(self, label, coroutine):
        """Await a durable call."""
        self.note("is called", label)
        try:
            with self.watching(label):
                result = await coroutine
        except StepError as error:
            self.note("raises", label, str(error))
            return f"{label} failed"
        self.note("returns", label, result)
        return str(result)

    async def run(self, node):
        self.track(asyncio.current_task())
        return await getattr(self, node["kind"])(node)

    async def run_or_fail(self, node, parent):
        outcome = await self.run(node)
        if node is parent["parts"][parent["failing"] % len(parent["parts"])]:
            raise MemberError(self.see(parent, f"a failure after {outcome}"))
        return outcome

    async def react(self, node, outcome):
        """Call a step whose arguments depend on an outcome."""
        digest = crc32(outcome.encode())
        self.see(node, outcome)
        name = f"{node['id']}.{digest:x}"
        self.reactions[name] += 1  # Two parts may have the same outcome.
        reaction = {"kind": "reaction", "id": f"{name}.{self.reactions[name]}", "ms": digest % 9}
        return await self.async_step(reaction)

    def start(self, node):
        return self.track(asyncio.create_task(self.run(node)))

    def start_parts(self, node):
        return [self.start(part) for part in node["parts"]]

    def start_calls(self, group, node):
        """Pass steps straight to a TaskGroup, which lets a sync one keep its result when it is cancelled."""
        tasks = {}
        for function in (sync_step, atomic_step, async_step) if "call_ms" in node else ():
            call = {"kind": function.__name__, "id": f"{node['id']}.direct", "ms": node["call_ms"]}
            tasks[get_label(call)] = group.create_task(function.acall(self.journal, call))
        self.group_calls |= tasks
        return list(tasks.values())

    def note_group_calls(self):
        """Note how those steps have ended, even if a timeout or a cancellation has ended their group."""
        for label, task in self.group_calls.items():
            if task.cancelled():
                self.note("is cancelled", label)
            else:
                self.note("returns", label, task.result())

    def track(self, task):
        if task is not self.root and task not in self.tasks:
            self.tasks[task] = None
            # asyncio would log the MemberError of a task that was left behind.
            task.add_done_callback(self.check_task)
        return task

    def check_task(self, task):
        error = None if task.cancelled() else task.exception()
        if isinstance(error, Exception) and not isinstance(error, MemberError):
            self.note("crashes", "a task", repr(error))

    async def join_tasks(self):
        """Wait for the tasks that their constructs have left behind."""
        while unfinished := [task for task in self.tasks if not task.done()]:
            await asyncio.wait(unfinished)

    # Leaves

    async def async_step(self, node):
        return await self.call(get_label(node), async_step(self.journal, node))

    async def sync_step(self, node):
        return await self.call(get_label(node), sync_step.acall(self.journal, node))

    async def atomic_step(self, node):
        return await self.call(get_label(node), atomic_step.acall(self.journal, node))

    async def child(self, node):
        return await self.call(get_label(node), child.acall(self.journal, node))

    async def asleep(self, node):
        await self.call(get_label(node), asleep(get_seconds(node)))
        return get_label(node)

    async def message(self, node):
        topic = get_label(node)
        self.unread.append(node)
        if await self.call(topic, arecv(topic, get_seconds(node, "timeout_ms") or None)) != topic:
            return f"{topic} is missing"
        self.unread.remove(node)
        return topic

    async def progress(self, node):
        await aprogress(get_label(node))
        return self.see(node, get_label(node))

    async def sleep(self, node):
        await asyncio.sleep(get_seconds(node))
        return self.see(node, get_label(node))

    # Constructs without timers or cancellations

    async def sequence(self, node):
        return join([await self.run(part) for part in node["parts"]])

    async def choose(self, node):
        """Let the outcome of the first part choose one of the others."""
        first, *others = node["parts"]
        outcome = self.see(node, await self.run(first))
        return await self.run(others[crc32(outcome.encode()) % len(others)]) if others else outcome

    async def gather(self, node):
        return self.see(node, join(await asyncio.gather(*map(self.run, node["parts"]))))

    async def gather_outcomes(self, node):
        members = [self.run_or_fail(part, node) for part in node["parts"]]
        outcomes = await asyncio.gather(*members, return_exceptions=True)
        return self.see(node, join(each if isinstance(each, str) else repr(each) for each in outcomes))

    async def gather_calls(self, node):
        """Pass durable calls straight to gather(), so that they have their numbers before their tasks."""
        first, second = ({"kind": "direct", "id": f"{node['id']}.{ms}", "ms": ms} for ms in (node["ms"], 4))
        calls = async_step(self.journal, first), sync_step.acall(self.journal, second)
        *results, rest = await asyncio.gather(*calls, self.run(node | {"kind": "sequence"}))
        for each, result in zip((first, second), results, strict=True):
            self.note("returns", get_label(each), result)
        return rest

    async def group(self, node):
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(self.run(part)) for part in node["parts"]]
            tasks += self.start_calls(group, node)
        return self.see(node, join(map(describe, tasks)))

    async def as_completed(self, node):
        return join(
            [await self.react(node, await each) for each in asyncio.as_completed(self.start_parts(node))]
        )

    async def loop_over_done(self, node):
        pending, outcomes = self.start_parts(node), []
        parts = dict(zip(pending, node["parts"], strict=True))
        while pending:
            done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
            self.see(node, f"pending: {[get_label(parts[task]) for task in pending]}")
            outcomes += [await self.react(node, describe(task)) for task in done]
        return join(outcomes)

    async def lock(self, node):
        lock = create_lock(node)

        async def hold(part):
            async with lock:
                return await self.run(part)

        return self.see(node, join(await asyncio.gather(*map(hold, node["parts"]))))

    async def queue(self, node):
        queue = asyncio.Queue()

        async def produce(part):
            queue.put_nowait(await self.run(part))

        for part in node["parts"]:
            self.track(asyncio.create_task(produce(part)))
        return join([await self.react(node, await queue.get()) for _ in node["parts"]])

    async def pool(self, node):
        items, outcomes = list(node["parts"]), []

        async def work(number):
            while items:
                item = items.pop(0)
                self.see(node, f"worker {number} takes {get_label(item)}")
                with keyed(f"item {item['id']}") if node.get("is_keyed") else nullcontext():
                    outcomes.append(await self.run(item))

        await asyncio.gather(*map(work, range(node["workers"])))
        return self.see(node, join(outcomes))

    async def keyed(self, node):
        with keyed(get_label(node)):
            return await self.sequence(node)

    # Cancellations

    async def failing_group(self, node):
        with catching_member_errors():
            async with asyncio.TaskGroup() as group:
                tasks = [group.create_task(self.run_or_fail(part, node)) for part in node["parts"]]
                tasks += self.start_calls(group, node)
        return self.see(node, join(map(describe, tasks)))

    async def cancel(self, node):
        """Cancel the first part when the others have ended."""
        first, *others = node["parts"]
        task = self.start(first)
        for part in others:
            await self.run(part)
        self.see(node, f"cancel() returns {task.cancel()}")
        if node["then"] == "wait":
            await asyncio.wait([task])
        elif node["then"] == "await":
            await await_cancelled(task)
        return self.see(node, describe(task))

    async def race(self, node):
        tasks = self.start_parts(node)
        _, pending = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        for task in tasks:
            task.cancel()
        if pending and node["then"] == "wait":
            await asyncio.wait(pending)
        return await self.react(node, join(map(describe, tasks)))

    async def fail_once(self, node):
        """Fail the run's first attempt with a step, while the parts are executing beside it."""
        # A retry repeats the calls that were cancelled just before the failure, so put a step in between.
        await self.join_tasks()
        await self.react(node, "the tasks have ended")
        async with asyncio.TaskGroup() as group:
            group.create_task(self.fail(node))
            tasks = [group.create_task(self.run(part)) for part in node["parts"]]
        return self.see(node, join(map(describe, tasks)))

    async def fail(self, node):
        try:
            await fail_in_first_attempt(self.journal, node)
        except FirstAttemptError:
            self.note("fails the run", get_label(node))
            raise

    # Timers

    async def timeout(self, node):
        outcome = f"{get_label(node)} expired"
        with suppress(TimeoutError):
            async with asyncio.timeout(get_seconds(node)):
                outcome = await self.sequence(node)
        return self.see(node, outcome)

    async def wait_for(self, node):
        return await self.limit(node, self.run(node["parts"][0]))

    async def shield(self, node):
        return await self.limit(node, asyncio.shield(self.start(node["parts"][0])))

    async def limit(self, node, awaitable):
        try:
            outcome = await asyncio.wait_for(awaitable, get_seconds(node))
        except TimeoutError:
            outcome = f"{get_label(node)} expired"
        return self.see(node, outcome)

    async def wait_with_timeout(self, node):
        tasks = self.start_parts(node)
        await asyncio.wait(tasks, timeout=get_seconds(node))
        return await self.react(node, join(map(describe, tasks)))

    async def poll(self, node):
        task, seconds = self.start(node["parts"][0]), get_seconds(node)
        while not task.done():
            await asyncio.sleep(seconds)
            seconds *= 2  # Otherwise polling runs could keep a drain() busy, and no message would be sent.
            self.see(node, describe(task))
        return describe(task)

    async def lock_with_timeout(self, node):
        lock = create_lock(node)

        async def hold(part):
            try:
                async with asyncio.timeout(get_seconds(node)):
                    await lock.acquire()
            except TimeoutError:
                return self.see(node, f"no lock for {get_label(part)}")
            try:
                return await self.run(part)
            finally:
                lock.release()

        return self.see(node, join(await asyncio.gather(*map(hold, node["parts"]))))


def join(outcomes):
    return f"({', '.join(outcomes)})"


def describe(task):
    if not task.done():
        return "pending"
    if task.cancelled():
        return "cancelled"
    return "failed" if isinstance(task.exception(), MemberError) else task.result()


def create_lock(node):
    return asyncio.Lock() if node["slots"] == 1 else asyncio.Semaphore(node["slots"])


@contextmanager
def catching_member_errors():
    with suppress(MemberError):  # The caller reads them from the tasks.
        yield


async def await_cancelled(task):
    """Await a task that was cancelled, without swallowing a cancellation of the current task."""
    requests = asyncio.current_task().cancelling()
    try:
        await task
    except asyncio.CancelledError:
        if asyncio.current_task().cancelling() > requests:
            raise
