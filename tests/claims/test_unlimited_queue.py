"""A claim from a queue without limits is a single statement in its own transaction."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.db import connection, transaction
from django.db.models.functions import Now
from django.test import override_settings
from django.test.utils import CaptureQueriesContext

from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.signals import transition
from tests.factories import ExecutorFactory
from tests.support.sent_statements import texts
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
QUEUE = "default"


class Poll:
    """Questions and claims of one worker; `sent`: the statements of the last claim."""

    def __init__(self, statement: str) -> None:
        self.statement = statement
        self.claimer = Claimer(ExecutorFactory.create().id, "default")
        self.sent: list[str] = []
        self()

    def __call__(self, slots: int = 10, after_the_question: Callable[[], object] = lambda: None) -> list[str]:
        if not self.claimer.queues_with_work([QUEUE]):
            return []
        after_the_question()
        with CaptureQueriesContext(connection) as captured:
            runs = self.claimer.claim(QUEUE, slots).runs
        self.sent = texts(captured.captured_queries)
        return [run.id for run in runs]


@pytest.fixture(params=["update_claimed_from_front", "update_claimed_after_cursor"])
def poll(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Poll]:
    # a claim follows its question at once, on a slow machine too
    monkeypatch.setattr("django_durable.claims.cursors.POLL_MAX_AGE", 60.0)
    is_warm = request.param == "update_claimed_after_cursor"
    with override_settings(DURABLE={"CURSORS": "always" if is_warm else "never"}):
        yield Poll(request.param)


@contextmanager
def held(*ids: str) -> Iterator[None]:
    """A peer has locked these rows, and lets them be in the end."""
    peer = connection.copy()
    try:
        with peer.cursor() as cursor:
            cursor.execute("BEGIN")
            cursor.execute("SELECT FROM durable_workflow_status WHERE id = ANY(%s) FOR UPDATE", [list(ids)])
            yield
            cursor.execute("ROLLBACK")  # a session that is closed lets go a moment later
    finally:
        peer.close()


def enqueue(count: int, **options: object) -> list[str]:
    return [echo.using(**options).enqueue(number).id for number in range(count)]


def in_status(status: str) -> set[str]:
    return set(WorkflowStatus.objects.filter(status=status).values_list("pk", flat=True))


def test_a_claim_commits_in_one_round_trip(poll):
    ids = enqueue(3)
    assert poll() == ids
    assert len(poll.sent) == 1
    assert f"FROM {'head' if poll.statement == 'update_claimed_from_front' else 'seen'}" in poll.sent[0]
    connection.close()
    assert in_status("PENDING") == set(ids)


def test_runs_are_claimed_in_priority_order(poll):
    late, soon, sooner = enqueue(2), enqueue(2, priority=5), enqueue(1, priority=9)
    assert poll(slots=4) == [*sooner, *soon, late[0]]
    assert poll() == late[1:]


def test_higher_priority_runs_are_claimed_first_even_if_most_are_locked(poll):
    high, low = enqueue(5, priority=5), enqueue(2)
    with held(*high[:4]):
        assert poll(slots=1) == high[4:]
        assert poll(slots=1) == low[:1]
    assert poll() == [*high[:4], low[1]]


def test_locked_runs_are_skipped_and_keep_their_queue_position(poll):
    ids = enqueue(4)
    with held(ids[0], ids[2]):
        assert poll(slots=2) == [ids[1], ids[3]]
    assert poll() == [ids[0], ids[2]]


def test_a_claim_finds_unlocked_runs_behind_more_locked_runs_than_it_has_slots(poll):
    ids = enqueue(6)
    with held(*ids[:3]):
        assert poll(slots=2) == ids[3:5]
    assert poll() == [*ids[:3], ids[5]]


def test_an_expired_run_is_not_claimed(poll):
    ids = enqueue(2)
    WorkflowStatus.objects.filter(pk=ids[0]).update(expires_at=Now() - timedelta(seconds=1))
    assert poll() == ids[1:]


@pytest.mark.parametrize(
    ("change", "taken"),
    [
        (lambda: Queue.objects.update(paused_at=Now()), 0),
        (lambda: Queue.objects.update(concurrency=1), 1),
        (lambda: Queue.objects.update(worker_concurrency=2), 2),
        (lambda: Queue.objects.update(partition_concurrency=3), 3),
        (lambda: Queue.objects.update(rate_limit=1, rate_period=timedelta(minutes=1)), 1),
        (lambda: Limit.objects.create(key="k", max_running=2), 2),
        (lambda: Queue.objects.update(fair=True), 5),
    ],
    ids=["paused", "concurrency", "worker", "partition", "rate", "key", "fair"],
)
def test_a_claim_respects_a_pause_or_limit_that_was_set_after_the_poll(poll, change, taken):
    ids = enqueue(5, limit_key="k")
    assert poll(after_the_question=change) == ids[:taken]
    assert len(in_status("PENDING")) == taken


def test_a_claim_inside_a_transaction_is_rejected(poll):
    enqueue(1)
    poll.claimer.queues_with_work([QUEUE])
    with transaction.atomic(), pytest.raises(RuntimeError, match="durable"):
        poll.claimer.claim(QUEUE, 1)
    assert in_status("PENDING") == set()


def test_a_transition_signal_receiver_runs_in_the_transaction_of_the_claim(poll):
    enqueue(1)

    def refuse(verb: str, **_: object) -> None:
        assert verb != "claim" or connection.in_atomic_block
        raise ZeroDivisionError

    transition.connect(refuse)
    try:
        assert poll() == []
    finally:
        transition.disconnect(refuse)
    assert in_status("PENDING") == set()


def test_a_claim_takes_one_round_trip_even_if_the_default_isolation_level_is_serializable(poll):
    with connection.cursor() as cursor:
        cursor.execute("SET default_transaction_isolation = 'serializable'")
    ids = enqueue(2)
    assert poll() == ids
    assert len(poll.sent) == 1


def test_a_claim_turns_off_synchronous_commit_only_for_itself(poll):
    with connection.cursor() as cursor:
        cursor.execute("SET synchronous_commit = on")
        cursor.execute(NOTE_HOW_CLAIMS_COMMIT)
    try:
        enqueue(1)
        poll()
        with connection.cursor() as cursor:
            cursor.execute("SELECT waits FROM commits")
            assert cursor.fetchall() == [("off",)]
            cursor.execute("SHOW synchronous_commit")
            assert cursor.fetchone() == ("on",)
    finally:
        with connection.cursor() as cursor:
            cursor.execute("DROP TABLE commits CASCADE; DROP FUNCTION note_commit CASCADE")


NOTE_HOW_CLAIMS_COMMIT = """
CREATE TABLE commits (waits text);
CREATE FUNCTION note_commit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO commits VALUES (current_setting('synchronous_commit'));
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER note_commit AFTER UPDATE ON durable_workflow_status
DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note_commit();
"""
