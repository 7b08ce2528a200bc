"""`task_finished` is sent once, after the result is stored, and agrees with it."""

import logging
import sys
import threading
from contextlib import ExitStack
from io import StringIO
from logging.handlers import BufferingHandler

import pytest
from django.db import connection
from django.tasks.signals import task_finished
from django.test import TestCase
from django.test.utils import CaptureQueriesContext
from django.utils.log import AdminEmailHandler

from django_durable import control, enqueue_by_name
from django_durable.exceptions import WorkflowCancelled
from django_durable.management import log_setup
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.waiting import until
from tests.tasks.delivery import done

pytestmark = pytest.mark.django_db


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.tasks import jobs

    done.clear()
    return jobs


@pytest.fixture
def heard():
    """For each signal: its status, the stored status, and the type of the error that is being handled."""
    signals = []

    def receive(task_result, **kwargs):
        stored = task_result.task.get_result(task_result.id)
        signals.append((task_result.status, stored.status, sys.exc_info()[0]))

    task_finished.connect(receive)
    yield signals
    task_finished.disconnect(receive)


SUCCESS = ("SUCCESSFUL", "SUCCESSFUL", None)
CANCELLED = ("FAILED", "FAILED", WorkflowCancelled)


@pytest.mark.parametrize("name", ["end", "end_async"])
def test_a_successful_result_is_stored_before_task_finished_is_sent(jobs, heard, name):
    getattr(jobs, name).enqueue("return")
    drain()
    assert heard == [SUCCESS]


def test_a_task_enqueued_by_name_sends_task_finished(jobs):
    statuses = []

    def receive(task_result, **kwargs):
        statuses.append(task_result.status)

    enqueue_by_name(jobs.end.module_path, "return")
    task_finished.connect(receive)
    drain()
    task_finished.disconnect(receive)
    assert statuses == ["SUCCESSFUL"]


def test_only_the_last_attempt_sends_task_finished_and_receivers_see_its_error(jobs, heard):
    jobs.end.enqueue("raise")
    drain()
    assert (len(done), heard) == (2, [("FAILED", "FAILED", LookupError)])


def test_a_task_whose_result_cannot_be_stored_fails_without_a_retry(jobs, heard):
    jobs.end.enqueue("unstorable")
    drain()
    assert (len(done), heard) == (1, [("FAILED", "FAILED", TypeError)])


def test_a_task_that_raises_cancelled_error_sends_task_finished_with_a_failed_result(jobs, heard):
    jobs.end_async.enqueue("cancelled")
    drain()
    assert [signal[:2] for signal in heard] == [("FAILED", "FAILED")]


def test_a_task_that_times_out_while_it_is_snoozed_sends_task_finished(jobs, heard):
    jobs.end.using(timeout=60).enqueue("snooze")
    drain()
    shift(61)
    drain()
    assert heard == [CANCELLED]


def test_cancelling_a_task_sends_task_finished_only_after_the_transaction_commits(
    jobs, heard, django_capture_on_commit_callbacks
):
    result = jobs.end.enqueue("return")
    with django_capture_on_commit_callbacks(execute=True):
        control.cancel(result.id)
        assert heard == []
    assert heard == [CANCELLED]


def test_django_logs_a_successful_task_once_even_without_a_custom_task_finished_receiver(jobs, caplog):
    caplog.set_level(logging.INFO)
    caplog.set_level(logging.INFO, "django.tasks")
    result = jobs.end.enqueue("return")
    drain()
    assert len([line for line in caplog.messages if result.id in line and "state=SUCCESSFUL" in line]) == 1


@pytest.mark.django_db(transaction=True)
def test_a_worker_sends_each_signal_once_and_not_on_the_thread_that_writes_results(jobs, heard):
    threads = []

    def note_thread(**kwargs):
        threads.append(threading.current_thread().name)

    task_finished.connect(note_thread)
    jobs.end.enqueue("return")
    jobs.end_async.enqueue("return")
    jobs.end_async.using(timeout=0.2).enqueue("hang")
    worker = BackgroundWorker()
    worker.start()
    try:
        until(lambda: len(heard) >= 3)
    finally:
        worker.stop()
        task_finished.disconnect(note_thread)
    assert sorted(heard, key=str) == [CANCELLED, SUCCESS, SUCCESS]
    assert not [name for name in threads if "poller" in name]


@pytest.mark.parametrize("ending", ["cancel", "expire"])
def test_the_log_of_a_cancelled_task_names_its_run(jobs, caplog, ending):
    results = [jobs.end.using(expires_in=60).enqueue("return") for _ in range(2)]
    if ending == "cancel":
        with TestCase.captureOnCommitCallbacks(execute=True):
            control.cancel([result.id for result in results])
    shift(3600)
    drain()
    for result in results:
        assert f"run '{result.id}' was cancelled" in caplog.text
        result.refresh()
        assert "''" not in result.errors[0].traceback


@pytest.fixture
def console(monkeypatch):
    """Return a function that sets up the default log of `run_queues`, and returns its stream."""
    with ExitStack() as undo:

        def configure():
            monkeypatch.setattr(logging.getLogger(), "handlers", [])  # pytest adds its own after the setup.
            undo.callback(log_setup.configure(None, None, stream := StringIO()))
            return stream

        yield configure


def test_a_failed_task_is_not_read_again_if_nothing_uses_the_signal(jobs, console, monkeypatch):
    monkeypatch.delitem(sys.modules, "sentry_sdk", raising=False)
    result = jobs.end.enqueue("unstorable")
    with CaptureQueriesContext(connection) as unheard:
        stream = console()
        drain()
    assert stream.getvalue().count(f"{result.id} failed: TypeError") == 1
    jobs.end.enqueue("unstorable")
    with CaptureQueriesContext(connection) as logged:
        logging.getLogger().addHandler(handler := BufferingHandler(100))
        drain()
    [error] = [record.exc_info[0] for record in handler.buffer if "state=FAILED" in record.getMessage()]
    assert error is TypeError
    assert [count_row_reads(unheard), count_row_reads(logged)] == [0, 1]


def count_row_reads(queries):
    return sum('"durable_workflow_status"."failed_attempts"' in query["sql"] for query in queries)


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("name", ["django_durable", "django.tasks"])
def test_the_mail_about_a_failed_task_is_not_sent_by_the_thread_that_writes_results(
    jobs, console, settings, monkeypatch, name
):
    threads = []
    settings.ADMINS = ["ann@example.com"]
    console()
    handler = AdminEmailHandler()
    handler.setLevel(logging.ERROR)
    monkeypatch.setattr(handler, "emit", lambda record: threads.append(threading.current_thread().name))
    monkeypatch.setattr(logging.getLogger(name), "handlers", [handler])
    jobs.end.enqueue("unstorable")
    worker = BackgroundWorker()
    worker.start()
    try:
        until(lambda: threads)
    finally:
        worker.stop()
    assert len(threads) == 1
    assert "poller" not in threads[0]
