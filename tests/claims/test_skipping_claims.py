"""After a claim has needed a second window, the next ones skip the same runs at once, and remain exact."""

from uuid import uuid4

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import Status
from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, WorkflowStatus
from tests.support.queue_world import HERE, PEER, QueueWorld, Row, load_rows
from tests.support.sent_statements import texts

pytestmark = pytest.mark.django_db(transaction=True)
SLOTS = 2


def claim(claimer: Claimer) -> tuple[list[str], int]:
    """Return the ids of the runs that a claim takes, and the number of its round trips."""
    claimer.queues_with_work([HERE])
    with CaptureQueriesContext(connection) as sent:
        runs = claimer.claim(HERE, SLOTS).runs
    return [run.id for run in runs], len(sent)


@pytest.fixture(params=["never", "always"])
def behind_full_key(request, settings, monkeypatch) -> Claimer:
    """A claimer that has found its first runs behind those of a full key, and among many other keys."""
    settings.DURABLE = {"CURSORS": request.param}
    monkeypatch.setattr("django_durable.claims.cursors.POLL_MAX_AGE", 60.0)
    rows = [Row("running", 9000, Status.PENDING, key="full", executor=PEER, holds_slot=True)]
    rows += [Row(f"blocked{seq}", seq, key="full") for seq in range(1, 30)]
    rows += [Row(f"free{number}", 100 + number, key=f"k{number}") for number in range(280)]
    QueueWorld(rows, keys={"full": {"max_running": 1}}).load()
    claimer = Claimer(uuid4(), "default")
    assert claim(claimer)[0] == ["free0", "free1"]
    return claimer


@pytest.fixture
def in_a_round() -> Claimer:
    """A claimer that has served the first groups of a fair queue, each of which has more runs."""
    rows = [Row(f"g{seq // 4}.{seq % 4}", 1 + seq, key=f"g{seq // 4}") for seq in range(1120)]
    QueueWorld(rows, {"fair": True}).load()
    claimer = Claimer(uuid4(), "default")
    assert [claim(claimer)[0] for _ in range(2)] == [["g0.0", "g1.0"], ["g2.0", "g3.0"]]
    return claimer


def test_claims_behind_a_full_key_take_two_round_trips(behind_full_key):
    claim(behind_full_key)
    assert claim(behind_full_key) == (["free4", "free5"], 2)


def test_a_skipped_key_goes_first_as_soon_as_it_has_capacity(behind_full_key):
    claim(behind_full_key)
    Limit.objects.filter(key="full").update(max_running=2)
    assert claim(behind_full_key)[0] == ["blocked1", "free4"]


def test_a_skipped_key_is_named_as_the_limit_that_has_stopped_a_claim(behind_full_key):
    claim(behind_full_key)
    WorkflowStatus.objects.filter(id__startswith="free", status=Status.ENQUEUED).delete()
    result = behind_full_key.claim(HERE, SLOTS)
    assert result.runs == []
    assert (result.stopped_by.limit_keys, result.stopped_by.queue_ended) == (("full",), False)


def test_claims_behind_served_groups_take_two_round_trips(in_a_round):
    assert [claim(in_a_round) for _ in range(2)] == [(["g4.0", "g5.0"], 2), (["g6.0", "g7.0"], 2)]


def test_an_urgent_run_of_a_skipped_group_goes_first(in_a_round):
    load_rows([Row("urgent", 5000, priority=5, key="g0")])
    assert claim(in_a_round)[0] == ["urgent", "g4.0"]


def test_skipped_groups_are_served_again_if_no_others_are_left(in_a_round):
    WorkflowStatus.objects.exclude(id__in=["g0.1", "g1.1", "g4.0", "g4.1"]).delete()
    assert claim(in_a_round)[0] == ["g4.0", "g0.1"]


def test_many_full_keys_are_not_counted_again_once_they_are_no_longer_in_the_way(settings):
    settings.DURABLE = {"CURSORS": "never"}
    keys = [f"full{number}" for number in range(150)]
    running = {"status": Status.PENDING, "executor": PEER, "holds_slot": True}
    rows = [Row(f"running{seq}", 9000 + seq, key=key, **running) for seq, key in enumerate(keys)]
    rows += [Row(f"blocked{seq}", seq, key=key) for seq, key in enumerate(keys, 1)]
    QueueWorld(rows, {"fair": True}, keys={key: {"max_running": 1} for key in keys}).load()
    claimer = Claimer(uuid4(), "default")
    assert claim(claimer)[0] == []
    load_rows([Row(f"urgent{seq}", 5000 + seq, priority=5, key=f"k{seq}") for seq in range(20)])
    with CaptureQueriesContext(connection) as sent:
        assert claim(claimer)[0] == ["urgent0", "urgent1"]
    assert not any("WHERE capacity.free <= 0" in text for text in texts(sent.captured_queries))
