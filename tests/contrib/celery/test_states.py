"""update_state() inside a transaction or on an event loop."""

import pytest
from celery.exceptions import SoftTimeLimitExceeded
from django.db import connection, transaction
from kombu.exceptions import DecodeError, EncodeError

from django_durable import retrieve
from django_durable.testing import drain
from tests.contrib.celery.project import translate
from tests.support.waiting import LONGEST, until

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.rotating]
pools = pytest.mark.parametrize("options", [{}, {"time_limit": LONGEST}], ids=["thread", "process"])


def count_reports(result):
    meta = result.backend.get_task_meta(result.id)
    return meta["result"]["done"] if meta["status"] == "PROGRESS" else 0


def is_update_waiting():
    with connection.cursor() as cursor:
        cursor.execute("SELECT FROM pg_locks WHERE pg_backend_pid() = ANY(pg_blocking_pids(pid))")
        return cursor.rowcount > 0


def test_drain_opens_one_connection_for_all_updates(tmp_path):
    (tmp_path / "stop").touch()
    result = translate.delay(str(tmp_path))
    drain()
    assert result.get() == 1


@pytest.mark.slow
@pools
@pytest.mark.parametrize("on_loop", [False, True], ids=["sync", "async"])
def test_updates_are_visible_at_once_and_open_no_connection(start, tmp_path, options, on_loop):
    worker = start()
    result = translate.apply_async([str(tmp_path), on_loop], **options)
    until(lambda: count_reports(result) > 20)
    (tmp_path / "stop").touch()
    # In a thread, the task also notices if one of the worker's own threads connects.
    assert result.get(LONGEST) <= (0 if options else 3)
    assert worker.stop() == 0


@pytest.mark.slow
def test_updates_do_not_overwrite_the_state_of_a_terminated_task(start, tmp_path):
    start()
    result = translate.delay(str(tmp_path), locks_run=False)
    until(lambda: count_reports(result))
    with transaction.atomic():  # The task's next update has to wait for the locked row.
        result.revoke(terminate=True)
        until(is_update_waiting)
    (tmp_path / "stop").touch()
    until(lambda: retrieve(result.id).record.executor_id is None)
    assert result.backend.get_state(result.id) == "REVOKED"


@pytest.mark.slow
def test_an_update_that_a_soft_time_limit_interrupts_does_not_overwrite_the_failure(start, tmp_path):
    start()
    result = translate.apply_async([str(tmp_path)], soft_time_limit=1)
    until(lambda: retrieve(result.id).status == "ERROR")
    # Kombu wraps the exception if it arrives while a state is being encoded or decoded.
    with pytest.raises((SoftTimeLimitExceeded, EncodeError, DecodeError), match="soft timeout"):
        result.get(LONGEST)
