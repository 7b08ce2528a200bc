"""Workflows that use anyio, pydantic-ai, aiolimiter, tenacity, uvloop and Sentry, in real workers."""

from textwrap import dedent

import pytest

from tests.stages import only_if_thorough

pytestmark = only_if_thorough

PRELUDE = """
import asyncio, random, time
from pathlib import Path

import anyio

from django_durable import Status, arecv, asleep, control, retrieve, send, step, workflow
from django_durable.payloads.lazy_instances import unsealed
from tests.system.production_stack.processes import until

@unsealed()
def note(text):
    with open("notes", "a") as file:
        print(text, file=file)

def notes():
    return Path("notes").read_text().split()

def until_suspended(run):
    until(lambda: run.status == Status.WAITING)
"""


@pytest.fixture
def deploy(project):
    """A function that writes the workflows, and starts a worker with the given options."""

    def deploy(source, *options):
        project.write("notes", "")
        project.write("app/workflows.py", PRELUDE + dedent(source))
        return project.worker(*options)

    return deploy


@pytest.fixture
def check(project):
    """A function that executes assertions in the project, with the names of its workflows."""
    return lambda source: project.python("from app.workflows import *\n" + dedent(source))


AGENTS = """
from pydantic_ai import Agent
from pydantic_ai.messages import ModelResponse, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.usage import UsageLimits

from django_durable.agents import DjangoDurability

async def reply(messages, info):
    await asyncio.sleep(0.01)
    return ModelResponse(parts=[ToolCallPart("search"), ToolCallPart("look_up")])

async def search() -> str:
    return "nothing"

def look_up() -> str:
    return "nothing"

tools = [search, look_up]
agent = Agent(FunctionModel(reply), name="endless", tools=tools, capabilities=[DjangoDurability()])

@workflow
async def research(seconds):
    try:
        async with asyncio.timeout(seconds):
            await agent.run("Find it.", usage_limits=UsageLimits(request_limit=None))
    except TimeoutError:
        return "timed out"

everyone = asyncio.Barrier(8)

@workflow
async def fill_a_slot():
    await everyone.wait()
"""


def test_two_hundred_agents_that_time_out_at_random_moments_all_end_and_free_their_slots(deploy, check):
    worker = deploy(AGENTS, "--async-slots", "8")
    check("""
        moments = random.Random(1)
        inner = [research.enqueue(moments.uniform(0.02, 1)) for _ in range(100)]
        outer = [research.using(timeout=moments.uniform(0.02, 1)).enqueue(None) for _ in range(100)]
        assert {run.result(60) for run in inner} == {"timed out"}
        for run in outer:
            until(lambda: run.status == Status.CANCELLED)
        for run in [fill_a_slot.enqueue() for _ in range(8)]:
            run.result(60)
    """)
    assert worker.stop() == 0


CANCELLATIONS = """
@step
async def fetch(page):
    await asyncio.sleep(3600 if page else 0.2)
    raise LookupError(page)

@step
def convert():
    time.sleep(1)

async def visit(call, counts):
    try:
        await call()
    finally:
        counts.append(asyncio.current_task().cancelling())

async def fetch_the_rest():
    await asyncio.gather(*map(fetch, range(1, 20)), return_exceptions=True)

@workflow
async def crawl(is_nested):
    counts = []
    calls = [lambda page=page: fetch(page) for page in range(20)]
    try:
        async with anyio.create_task_group() as group:
            for call in [calls[0], fetch_the_rest] if is_nested else [*calls, convert.acall]:
                group.start_soon(visit, call, counts)
    except* LookupError:
        note(max(counts))
    return await arecv()
"""


def test_anyio_does_not_keep_cancelling_the_steps_of_a_failed_task_group(deploy, check):
    deploy(CANCELLATIONS)
    check("""
        def count_cancellations(is_nested):
            run = crawl.enqueue(is_nested)
            until_suspended(run)
            send(run.id, "replayed")
            assert run.result(60) == "replayed"
            return list(map(int, notes()[-2:]))

        assert max(count_cancellations(False)) < 20, notes()
        # gather() is cancelled until its steps have ended. Only in the replay does that not depend on time.
        assert count_cancellations(True)[1] < 2000, notes()
    """)


LOCKS = """
from contextlib import asynccontextmanager

from aiolimiter import AsyncLimiter

from django_durable.workflows.concurrency import lock_waits

class Turnstile:
    async def __aenter__(self):
        await asyncio.Event().wait()

    async def __aexit__(self, *error):
        pass

shared = {
    "rate": AsyncLimiter(1, 2),
    "asyncio": asyncio.Semaphore(1),
    "anyio": anyio.CapacityLimiter(1),
    "custom": Turnstile(),
}

@asynccontextmanager
async def limited(kind):
    async with shared[kind]:
        yield

@step
async def invite(name):
    note(name)

@workflow
async def collect(kind, names):
    async def ask(name):
        async with limited(kind):
            await invite(name)
        return await arecv(name)

    return await asyncio.gather(arecv("notary", timeout=3600), *map(ask, names))

@step
async def hold(kind):
    async with shared[kind]:
        note("held")
        while "released" not in notes():
            await asyncio.sleep(0.05)

@workflow
async def occupy(kind):
    await hold(kind)

@workflow
async def collect_in_turn(library):
    lock = {"asyncio": asyncio, "anyio": anyio}[library].Semaphore(1)

    async def ask(name):
        async with lock:
            return await arecv(name)

    return await asyncio.gather(ask("buyer"), ask("seller"))

@workflow
async def race(kind):
    order = []

    async def first():
        async with shared[kind]:
            await invite("first")
        order.append("first")

    async def second():
        order.append(await arecv("second"))

    await asyncio.gather(first(), second())
    note("raced")
    return [*order, await arecv("end")]

@workflow
async def poll_until_stopped():
    async def poll():
        while True:
            async with shared["rate"]:
                await invite("again")

    await asyncio.gather(poll(), arecv("stop"))

def sign(run, *names):
    for name in names:
        send(run.id, name, name)
    assert run.result(60) == list(names)
"""


class TestLocks:
    def test_every_task_passes_a_rate_limiter_however_slow_it_is(self, deploy, check):
        deploy(LOCKS + "lock_waits.LOCK_WAIT = 0.1")
        check("""
            run = collect.enqueue("rate", ["buyer", "seller", "bank"])
            until_suspended(run)
            assert notes() == ["buyer", "seller", "bank"]
            sign(run, "notary", "buyer", "seller", "bank")
            assert len(notes()) == 3
        """)

    @pytest.mark.parametrize("kind", ["asyncio", "anyio"])
    def test_a_run_is_woken_at_doubling_intervals_until_it_gets_the_lock(self, deploy, check, kind):
        deploy(LOCKS + "lock_waits.LOCK_WAIT = 0.5")
        check(f"""
            occupy.enqueue({kind!r})
            until(notes)
            run = collect.enqueue({kind!r}, ["buyer"])
            until(lambda: run.record.headers.get("lock_wait", {{}}).get("seconds", 0) >= 2)
            until_suspended(run)
            note("released")
            until(lambda: "buyer" in notes())
            sign(run, "notary", "buyer")
        """)

    def test_a_run_stays_in_its_worker_for_a_lock_until_the_worker_stops(self, deploy, check):
        worker = deploy(LOCKS + "lock_waits.LOCK_WAIT = 3600", "--shutdown-timeout", "6")
        check("""
            run = collect.using(id="contract").enqueue("custom", ["buyer"])
            until(lambda: run.status != Status.ENQUEUED)
            time.sleep(1)
            assert run.status == Status.PENDING
        """)
        assert worker.stop() == 0
        check('assert retrieve("contract").status == Status.WAITING')

    def test_a_run_that_holds_the_lock_itself_is_suspended_at_once(self, deploy, check):
        deploy(LOCKS + "lock_waits.LOCK_WAIT = 3600")
        check("""
            for library in ["asyncio", "anyio"]:
                run = collect_in_turn.enqueue(library)
                until_suspended(run)
                assert run.record.wake_at is None
                sign(run, "buyer", "seller")
        """)

    @pytest.mark.parametrize("kind", ["asyncio", "anyio"])
    def test_a_replay_keeps_its_order_while_another_run_holds_the_lock(self, deploy, check, kind):
        deploy(LOCKS)
        check(f"""
            run = race.enqueue({kind!r})
            until_suspended(run)
            send(run.id, "second", "second")
            until(lambda: "raced" in notes())
            until_suspended(run)
            occupy.enqueue({kind!r})
            until(lambda: "held" in notes())
            send(run.id, "end", "end")
            time.sleep(2)
            note("released")
            assert run.result(60) == ["first", "second", "end"]
        """)

    def test_replays_that_hold_each_others_locks_do_not_deadlock(self, deploy, check):
        deploy("""
            from django_durable.workflows.concurrency import result_order

            result_order.LONGEST_LOCK_WAIT = 3600
            locks = [asyncio.Lock(), asyncio.Lock()]
            both = asyncio.Barrier(2)

            @step
            async def work(seconds):
                await asyncio.sleep(seconds)

            @workflow
            async def cross(first):
                async def slow():
                    async with locks[first]:
                        await work(1)

                async def quick():
                    if notes():  # Make sure that the two replays overlap.
                        await both.wait()
                    async with locks[1 - first]:
                        await work(0)

                if notes():
                    await both.wait()
                await asyncio.gather(slow(), quick())
                return await arecv()
        """)
        check("""
            runs = []
            for first in (0, 1):
                runs.append(cross.enqueue(first))
                until_suspended(runs[-1])
            note("replaying")
            for run in runs:
                send(run.id, "done")
            assert [run.result(60) for run in runs] == ["done", "done"]
        """)

    def test_drain_returns_although_a_task_polls_under_a_limiter_forever(self, project, check):
        project.write("app/workflows.py", PRELUDE + LOCKS + "lock_waits.LOCK_WAIT = 3")
        check("""
            from django_durable.testing import drain

            run = poll_until_stopped.enqueue()
            drain()
            assert run.status == Status.WAITING
        """)

    def test_a_suspension_behind_a_custom_limiter_is_reported(self, deploy, check):
        worker = deploy(LOCKS + "lock_waits.LOCK_WAIT = 0.5")
        check('collect.enqueue("custom", ["buyer"])')
        worker.says(r"WARNING.*limiter.*workflows\.py:\d+")


def test_a_replay_does_not_repeat_the_pauses_of_tenacity(deploy, check):
    deploy("""
        from tenacity import retry, retry_if_not_result, stop_after_attempt

        @step
        async def is_ready():
            note("polled")
            return len(notes()) == 2

        def pause(state):
            return 3600 if "suspended" in notes() else 0.1

        @retry(stop=stop_after_attempt(5), wait=pause, retry=retry_if_not_result(bool))
        async def poll():
            return await is_ready()

        @workflow
        async def provision():
            return [await poll(), await arecv()]
    """)
    check("""
        run = provision.enqueue()
        until_suspended(run)
        note("suspended")
        send(run.id, "go")
        assert run.result(60) == [True, "go"]
    """)


def test_a_step_can_start_a_process_under_the_policy_of_uvloop(project, deploy, check):
    project.write("settings.py", "import uvloop; uvloop.install()")
    deploy("""
        from subprocess import PIPE

        @step
        async def convert():
            process = await asyncio.create_subprocess_shell("echo done; exit 3", stdout=PIPE)
            output, _ = await process.communicate()
            return [output.decode(), process.returncode]

        @workflow
        async def publish():
            return await convert()
    """)
    check(r'assert publish.enqueue().result(60) == ["done\n", 3]')


SENTRY = """
import sentry_sdk.transport

class Discard(sentry_sdk.transport.Transport):
    def capture_envelope(self, envelope):
        pass

sentry_sdk.init(transport=Discard())
"""


def test_a_waiting_run_survives_that_another_installs_the_task_factory_of_sentry(project, deploy, check):
    project.write("settings.py", SENTRY)
    worker = deploy("""
        from sentry_sdk.integrations.asyncio import enable_asyncio_integration

        @workflow
        async def set_up():
            enable_asyncio_integration()

        @step
        async def quote(carrier):
            note(carrier)
            return carrier

        async def ask(carrier):
            return await quote(carrier)

        @workflow
        async def ship():
            tasks = [asyncio.create_task(each) for each in [ask("dhl"), asyncio.wait_for(ask("ups"), 600)]]
            quotes = await asyncio.gather(*tasks)
            await arecv()
            unwanted = asyncio.create_task(quote("fedex"))
            is_wrapped = "sentry_sdk" in unwanted.get_coro().cr_code.co_filename
            unwanted.cancel()
            await asyncio.wait([unwanted])
            return [*quotes, is_wrapped]
    """)
    check("""
        run = ship.enqueue()
        until_suspended(run)
        set_up.enqueue().result(60)
        send(run.id, "go")
        assert run.result(60) == ["dhl", "ups", True]
        assert sorted(notes()) == ["dhl", "ups"]
    """)
    assert "never awaited" not in worker.output


def test_a_forked_process_continues_if_sentry_has_renamed_a_private_name(project, deploy, check):
    project.write("settings.py", SENTRY + "del sentry_sdk.transport.make_transport")
    worker = deploy("""
        @step(isolated=True)
        def render():
            return "rendered"

        @workflow
        def publish():
            return render()
    """)
    check('assert publish.enqueue().result(60) == "rendered"')
    worker.says("Sentry's transport")
