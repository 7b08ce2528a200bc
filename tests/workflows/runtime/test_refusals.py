"""A workflow function that uses the database or forgets to await is stopped in its first execution."""

import asyncio
import linecache
import re
import runpy
from contextlib import suppress

import pytest
from asgiref.sync import sync_to_async
from django.contrib.auth.models import User
from django.db import connection, transaction

from django_durable import Status, arecv, asleep, recv, retrieve, step, workflow, workflow_id
from django_durable.exceptions import NeedsStep, NeverAwaited
from django_durable.testing import advance, drain

pytestmark = pytest.mark.django_db


def find_refused_line(kind, function, *args):
    """Execute a function as a workflow, and return the source line that its error names."""
    run = workflow(name="refused", max_attempts=3)(function).enqueue(*args)
    drain()
    with pytest.raises(kind, match="workflow 'refused'") as raised:
        run.result()
    assert run.record.attempt == 1
    path, line = re.search(r"\((\S+):(\d+)\)", str(raised.value)).groups()
    return linecache.getline(path, int(line)).strip()


@step
def count_users():
    return User.objects.count()


def reads():
    User.objects.exists()


def writes():
    User.objects.create()


def uses_sql():
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE auth_user CASCADE")


def reads_its_own_row():
    return retrieve(workflow_id()).record


def hides_the_error():
    with suppress(BaseException):
        User.objects.count()


async def awaits():
    await User.objects.aexists()


async def count():
    await User.objects.acount()


async def awaits_in_a_task():
    await asyncio.gather(count(), return_exceptions=True)


async def uses_a_thread():
    await sync_to_async(reads)()


class TestQueries:
    @pytest.mark.parametrize(
        ("function", "line"),
        [
            (reads, "User.objects.exists()"),
            (writes, "User.objects.create()"),
            (uses_sql, 'cursor.execute("TRUNCATE auth_user CASCADE")'),
            (reads_its_own_row, "return retrieve(workflow_id()).record"),
            (hides_the_error, "User.objects.count()"),
            (awaits, "await User.objects.aexists()"),
            (awaits_in_a_task, "await User.objects.acount()"),
            (uses_a_thread, "User.objects.exists()"),
        ],
    )
    def test_a_query_is_refused_before_it_is_sent(self, function, line):
        User.objects.create(username="ada")
        assert find_refused_line(NeedsStep, function) == line
        assert User.objects.count() == 1

    @pytest.mark.parametrize("is_project_installed", [False, True])
    def test_the_error_names_the_line_of_the_project_and_not_that_of_a_library(
        self, tmp_path, is_project_installed
    ):
        def load(folder, name, source, **names):
            path = tmp_path / folder / f"{name}.py"
            path.parent.mkdir(exist_ok=True)
            path.write_text(source)
            return runpy.run_path(str(path), {"User": User, **names}, run_name=name)

        library = load("site-packages", "library", "def count(): return User.objects.count()")
        folder = "site-packages" if is_project_installed else "project"
        project = load(folder, "shop", "def body(): count()", count=library["count"])

        assert find_refused_line(NeedsStep, project["body"]) == "def body(): count()"

    def test_an_empty_transaction_is_no_query(self):
        @workflow
        def body():
            with transaction.atomic():
                pass
            return count_users()

        run = body.enqueue()
        drain()
        assert run.result() == 0

    @pytest.mark.parametrize("has_undo", [False, True])
    def test_after_the_repair_the_run_continues_without_repeating_or_undoing_a_step(self, has_undo):
        effects = []
        refund = step(name="refund")(lambda: effects.append("refund"))
        charge = step(name="charge", undo=refund if has_undo else None)(lambda: effects.append("charge"))
        read = User.objects.count

        @workflow
        def body():
            charge()
            return read()

        run = body.enqueue()
        advance(60)
        assert run.status == (Status.DELAYED if has_undo else Status.ERROR)

        read = count_users
        if not has_undo:
            run.retry()
        advance(600)
        assert (run.result(), effects) == (0, ["charge"])


@pytest.mark.filterwarnings("ignore:coroutine .* was never awaited")
class TestAwaits:
    @pytest.mark.parametrize("waits", [False, True])
    def test_an_unawaited_call_is_refused_in_an_async_workflow(self, waits):
        async def body():
            asleep(3600)
            await count_users.acall()
            if waits:
                await arecv()

        assert find_refused_line(NeverAwaited, body) == "asleep(3600)"

    @pytest.mark.parametrize("waits", [False, True])
    def test_an_unawaited_call_is_refused_in_a_sync_workflow(self, waits):
        def body():
            asleep(3600)
            if waits:
                recv()

        assert find_refused_line(NeverAwaited, body) == "asleep(3600)"

    @pytest.mark.parametrize("has_undo", [False, True])
    def test_a_step_in_a_forgotten_task_has_no_effect_until_the_repair(self, has_undo):
        sent = []

        @step(undo=count_users if has_undo else None)
        async def send_receipt():
            sent.append("receipt")

        @workflow
        async def body():
            await count_users.acall()
            sending = asyncio.create_task(send_receipt())
            if is_repaired:
                await sending

        is_repaired = False
        run = body.enqueue()
        drain()
        with pytest.raises(NeverAwaited):
            run.result()
        assert sent == []

        is_repaired = True
        run.retry()
        drain()
        assert (run.status, sent) == (Status.SUCCEEDED, ["receipt"])

    def test_calls_may_be_cancelled_or_awaited_later(self):
        @workflow
        async def body():
            asyncio.create_task(asleep(60)).cancel()
            later = count_users.acall()
            try:
                await arecv()
                await later
            finally:
                later.close()

        run = body.enqueue()
        drain()
        assert run.status == Status.WAITING
