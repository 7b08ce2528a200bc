"""`RunLogHandler` stores what a job logs, without ever delaying or failing it."""

import asyncio
import gc
import io
import logging
import sys
import threading
from contextlib import contextmanager

import pytest
from cryptography.fernet import Fernet
from django.contrib.auth.models import Permission, User
from django.core.management import call_command
from django.db import connection, transaction
from django.test import override_settings

from django_durable import (
    Status,
    arecv,
    continue_as_new,
    read_stream,
    recv,
    send,
    step,
    step_context,
    workflow,
    write_stream,
)
from django_durable.erasure import erase
from django_durable.exceptions import InvalidIdentifier
from django_durable.models import StreamEntry
from django_durable.run_logs import RunLogHandler
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.run_page import page, shown
from tests.support.waiting import until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]
logger = logging.Logger("shop")  # pytest would keep the records of a registered logger.


@pytest.fixture(autouse=True)
def handler(settings, monkeypatch):
    settings.DURABLE = {"SUSPEND_AFTER": 0}
    handler = RunLogHandler()
    monkeypatch.setattr(logger, "handlers", [handler])
    yield handler
    until(lambda: handler.flush() or not has_thread())


def has_thread():
    return any(thread.name == "durable-logs" for thread in threading.enumerate())


@contextmanager
def working():
    worker = BackgroundWorker(slots=2, poll_interval=0.05)
    worker.start()
    try:
        yield
    finally:
        worker.stop()


def execute(run, status=Status.SUCCESS):
    with working():
        until(lambda: run.status == status, 120)
    return run


def run_command(*arguments):
    call_command("durable_runs", *arguments, stdout=(output := io.StringIO()))
    return output.getvalue()


@pytest.fixture
def read(admin_client):
    return lambda run: [line.text for _, line in shown(admin_client, run)["log"]["lines"]]


@step
def say(text):
    logger.warning(text)


@workflow
def say_backwards(text):
    say(text[::-1])  # The line must not also appear among the arguments.


def test_lines_survive_a_rollback_and_a_retry_and_a_replay_repeats_none(read):
    outages = [ConnectionError()] * 2

    @step(name="book", atomic=True, max_attempts=2, interval=0.01)
    def book():
        logger.info("attempt %s", step_context().attempt)
        if outages:
            raise outages.pop()

    @workflow(name="order")
    def order():
        logger.info("start")
        book()
        logger.info("twice")
        logger.info("twice")
        recv()
        logger.info("twice")

    run = execute(order.enqueue(), Status.ERROR)
    run.retry()
    execute(run, Status.WAITING)
    send(run, None)

    failed = ["start", "attempt 1", "attempt 2"]
    assert read(execute(run)) == [*failed, "start", "attempt 1", "twice", "twice", "twice"]


def test_concurrent_tasks_log_once_in_each_round(read):
    async def handle(topic):
        logger.info("waiting")
        await say.acall(await arecv(topic))

    @workflow(name="rounds")
    async def rounds(is_last):
        if is_last:
            logger.info("waiting")
        else:
            await asyncio.gather(handle("a"), handle("b"))
            continue_as_new(True)

    run = execute(rounds.enqueue(False), Status.WAITING)
    for topic in "ab":
        send(run, topic, topic)

    assert sorted(read(execute(run))) == ["a", "b", "waiting", "waiting", "waiting"]


def test_credentials_are_masked_as_in_an_error(read, settings):
    settings.SERVICE_API_KEY = key = "dummy4Kq7Zt1Vw8Xn3"
    run = say_backwards.enqueue(f"{key} at https://shop.example/?page=2&k=dummy4Zq81LmT0pXw73Rk"[::-1])
    assert read(execute(run)) == ["******** at https://shop.example/?page=2&k=********"]


def test_markup_and_control_characters_stay_text(admin_client):
    run = execute(say_backwards.enqueue("<script>\x1b[2J\0\u202e\ud800\nnext"[::-1]))

    html = admin_client.get(page(run)).text
    assert r"&lt;script&gt;\x1b[2J\x00\u202e\ud800" in html
    assert r"WARNING   <script>\x1b[2J\x00\u202e\ud800" + "\n    | next" in run_command("show", run.id)


def redact(value, *, workflow, what, step):
    return {"message": f"hidden in {step}"} if what == "error" else value


def test_lines_need_the_permission_and_are_redacted(client, settings, read):
    run = execute(say_backwards.enqueue("emases"))
    viewer = User.objects.create(username="viewer", is_staff=True)
    viewer.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
    client.force_login(viewer)

    assert read(run) == ["sesame"]
    assert run.id in client.get(page(run)).text
    assert "sesame" not in client.get(page(run)).text
    settings.DURABLE = {"REDACT": f"{__name__}.redact"}
    assert read(run) == [f"hidden in {say.name}"]
    assert "sesame" not in run_command("show", run.id)


def test_lines_are_encrypted(settings, monkeypatch, read):
    monkeypatch.setenv("PAYLOAD_KEYS", Fernet.generate_key().decode())
    settings.DURABLE = {"SERIALIZER": "tests.system.features_under_events.encryption.encrypted"}
    run = execute(say_backwards.enqueue("emases"))

    assert read(run) == ["sesame"]
    assert "sesame" not in StreamEntry.objects.get().value
    monkeypatch.setenv("PAYLOAD_KEYS", Fernet.generate_key().decode())
    assert read(run)[0].startswith("Hidden")


def test_a_replay_recognizes_a_line_only_with_the_same_secret_key(read):
    run = workflow(name="greet")(lambda: logger.info("hello") or recv()).enqueue()
    execute(run, Status.WAITING)
    send(run, None)
    with override_settings(SECRET_KEY="another"):
        execute(run)

    assert read(run) == ["hello", "hello"]


def test_forks_and_exports_omit_the_log_but_keep_a_stream_with_a_similar_key(admin_client, read):
    @workflow(name="stream")
    def stream():
        say("sesame")
        write_stream("durable.log", "own value")

    run = execute(stream.enqueue())
    fork = run.fork(3)

    assert (read(run), read(fork)) == (["sesame"], [])
    for each in (run, fork):
        assert [value.text for value in shown(admin_client, each)["published"]] == ['"own value"']
    assert "own value" in run_command("export", run.id)
    assert "sesame" not in run_command("export", run.id)
    with pytest.raises(InvalidIdentifier):
        list(read_stream(run, StreamEntry.objects.get(step=0).key))


def test_erasure_deletes_the_lines_although_another_run_has_logged_the_id():
    person = User.objects.create(username="ada")
    run = execute(say_backwards.using(about=person).enqueue("ada"))
    other = execute(workflow(name="other")(lambda: say(run.id) or recv()).enqueue(), Status.WAITING)
    erase(person)
    drain()

    assert [entry.workflow_id for entry in StreamEntry.objects.all()] == [other.id]


def test_a_line_that_races_with_the_deletion_of_its_run_is_deleted_too(handler, monkeypatch):
    monkeypatch.setattr("django_durable.run_logs.WRITE_INTERVAL", 600)
    run = workflow(name="wait")(lambda: say("late") or recv()).enqueue()
    with working():
        until(lambda: run.status == Status.WAITING)
        with transaction.atomic():
            run.cancel()
            run.delete()
            handler.flush()
            until(StreamEntry.objects.exists)

    assert not StreamEntry.objects.exists()


def test_a_locked_table_delays_no_job(read):
    runs = []
    locker = connection.copy()
    with working():
        try:
            locker.cursor().execute("BEGIN; LOCK durable_stream_entry")
            runs.append(say_backwards.enqueue("b"))
            runs[-1].result(30)
            until(lambda: has_blocked_query(locker))
            runs.append(say_backwards.enqueue("c"))
            runs[-1].result(30)
        finally:
            locker.close()

    assert [read(run) for run in runs] == [["b"], ["c"]]


def has_blocked_query(locker):
    with locker.cursor() as cursor:
        cursor.execute("SELECT 1 FROM pg_locks WHERE NOT granted")
        return cursor.fetchall()


def test_a_failed_write_drops_its_lines_with_a_warning(read, caplog):
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_stream_entry ADD CONSTRAINT never CHECK (false)")
        try:
            lost = execute(say_backwards.enqueue("emases"))
        finally:
            cursor.execute("ALTER TABLE durable_stream_entry DROP CONSTRAINT never")

    assert (read(lost), read(execute(say_backwards.enqueue("a")))) == ([], ["a"])
    assert "IntegrityError" in caplog.text
    assert "sesame" not in caplog.text


def test_a_message_that_cannot_be_formatted_fails_no_job(read, capsys):
    run = execute(workflow(name="typo")(lambda: logger.info("%d", "one") or say("next")).enqueue())

    assert read(run) == ["next"]
    assert "TypeError" in capsys.readouterr().err


def test_drain_starts_no_thread(read):
    run = say_backwards.enqueue("a")
    drain()

    assert (run.status, read(run), has_thread()) == (Status.SUCCESS, [], False)


def test_many_lines_take_bounded_memory_and_storage(admin_client, read):
    @workflow(name="chatter")
    def chatter():
        gc.collect()
        before = sys.getallocatedblocks()
        for number in range(100_000):
            logger.info("line %d", number)
        logger.info("x" * 100_000)
        gc.collect()
        return sys.getallocatedblocks() - before

    run = execute(chatter.enqueue())

    *lines, longest = read(run)
    assert lines == [f"line {number}" for number in range(99_801, 100_000)]
    assert len(longest) < 2_100
    assert StreamEntry.objects.count() == 201
    assert run.result() < 50_000  # objects
    assert "lines were dropped" in admin_client.get(page(run)).text
    assert "lines were dropped" in run_command("show", run.id)


def test_lines_below_the_level_of_the_handler_are_not_stored(read, monkeypatch):
    monkeypatch.setattr(logger, "handlers", [RunLogHandler(level=logging.WARNING)])

    @workflow(name="order")
    def order():
        logger.info("routine")
        logger.warning("unusual")

    assert read(execute(order.enqueue())) == ["unusual"]
