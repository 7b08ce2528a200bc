"""When a full scan rebuilds a queue's cursors, and which missed runs it finds."""

import time
from collections.abc import Iterator
from types import SimpleNamespace
from uuid import uuid4

import pytest
from django.db import connection
from django.test import override_settings
from django.test.utils import CaptureQueriesContext

from django_durable.claims import cursors
from django_durable.claims.claimer import Claimer
from django_durable.claims.identity import WorkerIdentity
from django_durable.database import sql
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.signals import transition
from tests.support.mutants import in_sql
from tests.support.sent_statements import texts
from tests.system.races.stage import statement_names
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
INTERVAL = 10.0


class Poll:
    """A worker's polls of one queue; the clock of its positions goes on where it is told to."""

    def __init__(self) -> None:
        self.clock = 1000.0
        self.claimer = Claimer(uuid4(), "default")
        self.passes = 0

    def __call__(self, seconds: float = 0.1) -> list[str]:
        self.clock += seconds
        with CaptureQueriesContext(connection) as sent:
            ready = self.claimer.queues_with_work(["default"])
            taken = [run.id for queue in ready for run in self.claimer.claim(queue, 10).runs]
        self.passes += sum("RECURSIVE walk" in text for text in texts(sent.captured_queries))
        return taken


@pytest.fixture
def poll(monkeypatch: pytest.MonkeyPatch) -> Iterator[Poll]:
    with override_settings(DURABLE={"CURSORS": "always"}):
        polls = Poll()
        monkeypatch.setattr(
            cursors, "time", SimpleNamespace(**vars(time) | {"monotonic": lambda: polls.clock})
        )
        yield polls


def test_polls_that_find_newly_enqueued_runs_do_not_trigger_another_full_scan(poll):
    for number in range(20):
        run = echo.enqueue(number)
        assert poll(INTERVAL) == [run.id]
    assert poll.passes == 1


def test_a_run_that_the_cursors_missed_is_found_by_the_next_full_scan(poll):
    poll()
    WorkflowStatus.objects.filter(pk=echo.enqueue().id).update(enqueued_xid=3)
    assert poll(INTERVAL) == []
    assert len(poll(INTERVAL * cursors.FULL_PASS_FACTOR)) == 1


def test_setting_full_discovery_interval_to_zero_makes_every_poll_a_full_scan():
    with override_settings(DURABLE={"CURSORS": "always", "FULL_DISCOVERY_INTERVAL": 0}):
        poll = Poll()
        for _ in range(3):
            poll()
    assert poll.passes == 3


def test_reconnecting_triggers_a_full_scan(poll):
    poll()
    connection.close()
    run = echo.enqueue()
    assert poll() == [run.id]
    assert poll.passes == 2


def test_a_server_restart_behind_a_pooler_causes_a_full_scan(poll):
    """It may have lost the commit of a claim, which waits for no disk: the row is back as it was."""
    poll()
    poll.claimer.cursors._since = "an earlier start"
    WorkflowStatus.objects.filter(pk=echo.enqueue().id).update(enqueued_xid=3)
    assert len(poll()) == 1
    assert poll.passes == 2
    assert poll() == []
    assert poll.passes == 2


def test_a_failed_full_scan_does_not_stop_claims_and_is_retried_with_a_new_snapshot(poll, monkeypatch):
    with monkeypatch.context() as broken:
        in_sql("select_waiting_priorities", "w.rank > walk.rank", "1 / (w.rank - w.rank) > 0")(broken)
        echo.enqueue()
        assert len(poll()) == 1
    connection.close()  # to another server, where the numbers of transactions may be lower
    echo.enqueue()
    with CaptureQueriesContext(connection) as sent:
        assert len(poll(cursors.BACKOFF_IF_REJECTED + 1)) == 1
    assert any(sql.load("select_snapshot").strip() in text for text in texts(sent.captured_queries))


def test_creating_the_first_limit_triggers_a_full_scan(poll):
    poll()
    Limit.objects.create(key="a", max_running=1)
    runs = [echo.using(limit_key="a").enqueue().id for _ in range(2)]
    assert [*poll(), *poll()] == runs[:1]
    assert poll.passes == 2


def test_a_paused_queue_is_not_read_at_each_poll(poll):
    queue = Queue.objects.filter(name="default")
    echo.enqueue()
    assert len(poll()) == 1
    run = echo.enqueue()
    queue.pause()
    for _ in range(5):
        assert poll() == []
    queue.unpause()
    assert poll() == [run.id]
    assert poll.passes == 2


def test_a_claim_reads_no_runs_of_a_queue_that_it_knows_to_be_paused():
    claimer = Claimer(uuid4(), "default")
    queue = Queue.objects.filter(name="default")
    queue.update(concurrency=1)
    run = echo.enqueue()
    queue.pause()
    claimer.claim("default", 1)
    with CaptureQueriesContext(connection) as sent:
        assert claimer.claim("default", 1).runs == []
    names = [name for query in sent for name in statement_names(query["sql"])]
    assert not any(name.startswith(("select_waiting", "update_claimed_from")) for name in names), names
    queue.unpause()
    assert [claimed.id for claimed in claimer.claim("default", 1).runs] == [run.id]


def test_a_worker_does_a_full_scan_when_its_app_version_becomes_the_latest(poll):
    def identity(*, newest: bool) -> WorkerIdentity:
        return WorkerIdentity(poll.claimer.identity.executor, "a", newest)

    poll.claimer.identity = identity(newest=False)
    run = echo.enqueue()
    WorkflowStatus.objects.update(app_version=None)
    assert [poll(), poll()] == [[], []]
    poll.claimer.identity = identity(newest=False)
    assert (poll(), poll.passes) == ([], 1)
    poll.claimer.identity = identity(newest=True)
    assert (poll(), poll.passes) == ([run.id], 2)


def test_a_queue_that_needs_too_many_cursors_is_read_without_them_for_a_while(poll, monkeypatch):
    monkeypatch.setattr(cursors, "MAX_CURSORS", 2)
    Limit.objects.create(key="other", max_running=1)
    for number in range(5):
        runs = [echo.using(limit_key=f"k{key}").enqueue(number).id for key in range(3)]
        assert poll() == runs
    assert poll.passes == 1
    poll(cursors.BACKOFF_IF_TOO_MANY)
    assert poll.passes == 2


@pytest.mark.parametrize("setting", ["on", "off"])
def test_a_claim_that_uses_cursors_leaves_the_sessions_enable_sort_setting_unchanged(poll, setting):
    met = []

    def note(**_: object) -> None:
        with connection.cursor() as cursor:
            cursor.execute("SHOW enable_sort")
            met.extend(cursor.fetchone())

    with connection.cursor() as cursor:
        cursor.execute(f"SET enable_sort = {setting}")
    transition.connect(note)
    try:
        for number in range(3):
            echo.enqueue(number)
            poll()
    finally:
        transition.disconnect(note)
    note()
    assert met == [setting] * 4
    with connection.cursor() as cursor:
        cursor.execute("RESET enable_sort")


def test_cursors_work_with_server_side_binding(poll, monkeypatch):
    monkeypatch.setitem(connection.settings_dict["OPTIONS"], "server_side_binding", True)
    connection.close()
    try:
        for number in range(3):
            run = echo.enqueue(number)
            assert poll() == [run.id]
        assert poll.passes == 1
    finally:
        connection.close()
