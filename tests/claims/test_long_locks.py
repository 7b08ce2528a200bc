"""A transaction that locks a limit is logged, and blocks only that limit's runs."""

import pytest

from django_durable.claims import claimer as claimer_module
from django_durable.claims.claimer import Claimer
from django_durable.database import locks
from django_durable.models import Limit, Queue
from tests.factories import ExecutorFactory
from tests.support.race import Side
from tests.system.races.stage import held
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


def edit_key():
    Limit.objects.set("k", max_running=3)


def edit_queue():
    Queue.objects.set("default", concurrency=3)


@pytest.fixture
def claimer(monkeypatch):
    for module in claimer_module, locks:
        monkeypatch.setattr(module, "LONG_LOCK", 0.0)
    Limit.objects.set("k", max_running=5)
    Queue.objects.set("default", concurrency=5)
    claimer = Claimer(ExecutorFactory.create().id, "default")
    assert claimer.claim("default", 1).runs == []
    return claimer


@pytest.mark.parametrize(
    ("edit", "name"), [(edit_key, "Limit key 'k'"), (edit_queue, "Queue 'default'")], ids=["key", "queue"]
)
def test_a_transaction_that_locks_a_limit_is_logged_once_with_its_process_id(claimer, caplog, edit, name):
    waiting = echo.using(limit_key="k").enqueue()
    editor = Side()
    try:
        editor.begin()
        editor.do(edit)
        for _ in range(4):
            assert claimer.claim("default", 1).runs == []
        (warning,) = [record.getMessage() for record in caplog.records if name in record.getMessage()]
        assert f"server process {editor.pid}" in warning
        editor.commit()
        assert [run.id for run in claimer.claim("default", 1).runs] == [waiting.id]
    finally:
        editor.close()


def test_other_runs_start_while_a_limit_is_locked_and_the_lock_is_still_logged(claimer, caplog):
    echo.using(limit_key="k").enqueue()
    free = [echo.enqueue().id for _ in range(3)]
    editor = Side()
    try:
        editor.begin()
        editor.do(edit_key)
        assert [run.id for _ in range(6) for run in claimer.claim("default", 1).runs] == free
    finally:
        editor.close()
    assert "Limit key 'k'" in caplog.text


def test_short_locks_that_are_far_apart_are_not_logged(claimer, caplog, monkeypatch):
    monkeypatch.setattr(locks, "LONG_LOCK", 60.0)  # None of the transactions gets that old.
    echo.enqueue()
    for _ in range(3):
        with held("SELECT FROM durable_queue FOR UPDATE"):
            assert claimer.claim("default", 1).found_limit_locked
    assert not caplog.records
