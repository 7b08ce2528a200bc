"""A run that is restarted or copied keeps its options, or the command is refused."""

from datetime import timedelta
from functools import partial

import pytest
from django.utils import timezone

from django_durable import Snooze, Status, control, gather, retrieve, schedules, step, workflow
from django_durable.exceptions import Deduplicated, TransitionRefused
from django_durable.models import Queue, WorkflowStatus
from django_durable.runs.order import sort_by_turn
from django_durable.testing import advance, drain, shift
from tests.support.commands import command

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

HOUR = 3600
RUNS = "/admin/durable/workflowstatus/"
RESTARTS = pytest.mark.parametrize(
    "restart",
    [control.retry, partial(control.rewind, to_step=1), control.fork],
    ids=["retry", "rewind", "fork"],
)


class Bids:
    """A workflow that fails while `is_down`, and otherwise notes its argument."""

    def __init__(self):
        self.is_down, self.placed = True, []

        @step
        def place(amount):
            if self.is_down:
                raise ConnectionError
            self.placed.append(amount)

        @workflow(name="bid", schedulable=True)
        def bid(amount=1):
            place(amount)
            return schedules.occurrence()

        self.bid = bid

    def fail(self, amount=1, **options):
        self.is_down = True
        run = self.bid.using(**options).enqueue(amount)
        drain()
        self.is_down = False
        assert run.status == Status.FAILED
        return run


@pytest.fixture
def bids():
    return Bids()


def in_hours(hours):
    return timezone.now() + timedelta(hours=hours)


def run_again(client, run, amount):
    return client.post(f"{RUNS}{run.id}/again/", {"arguments": f'{{"args": [{amount}]}}'})


class TestDeduplicationIds:
    @RESTARTS
    def test_a_run_is_not_restarted_beside_a_duplicate(self, bids, restart):
        failed = bids.fail(deduplication_id="lot")
        newer = bids.bid.using(deduplication_id="lot").enqueue(2)
        with pytest.raises(TransitionRefused, match=newer.id):
            restart(failed)
        drain()
        assert bids.placed == [2]
        restart(failed)
        drain()
        assert bids.placed == [2, 1]

    def test_a_run_that_follows_counts_as_a_duplicate_while_it_executes(self, bids):
        @workflow
        def rebid():
            raise Snooze(HOUR)

        failed = bids.fail(deduplication_id="lot")
        newer = rebid.using(deduplication_id="lot", on_duplicate="follow").enqueue()
        drain()
        with pytest.raises(TransitionRefused, match=newer.id):
            failed.retry()

    def test_of_several_failures_of_one_call_only_the_oldest_is_retried(self, bids):
        for amount in (1, 2, 3):
            bids.fail(amount, deduplication_id="lot")
        assert "1 would be retried" in command("retry", "--status=failed", "--dry-run")
        assert "2 with an unfinished duplicate" in command("retry", "--status=failed")
        drain()
        assert bids.placed == [1]

    def test_the_id_survives_several_ends(self, bids):
        run = bids.fail(deduplication_id="lot")
        run.retry()
        run.cancel()
        run.resume()
        with pytest.raises(Deduplicated):
            bids.bid.using(deduplication_id="lot").enqueue()

    def test_an_unfinished_run_is_not_copied(self, bids, admin_client):
        run = bids.bid.using(deduplication_id="lot").enqueue()
        with pytest.raises(TransitionRefused, match="deduplication id"):
            run.fork()
        assert "already has an unfinished run" in run_again(admin_client, run, 2).text
        assert WorkflowStatus.objects.count() == 1

    def test_a_duplicate_that_arrives_after_the_check_is_noticed(self, bids, monkeypatch):
        def enqueue_and_sort(*arguments):
            bids.bid.using(deduplication_id="lot", on_duplicate="return_existing").enqueue(3)
            return sort_by_turn(*arguments)

        failed, other = bids.fail(deduplication_id="lot"), bids.fail(2)
        monkeypatch.setattr("django_durable.runs.commands.sort_by_turn", enqueue_and_sort)
        assert control.retry([failed, other]) == [other.id]
        drain()
        assert sorted(bids.placed) == [2, 3]

    def test_a_run_moves_only_to_the_queue_to_which_its_duplicates_go(self, bids):
        for name in ("old", "spare"):
            Queue.objects.set(name)
        run = bids.bid.using(queue="old", deduplication_id="lot").enqueue()
        with pytest.raises(TransitionRefused, match="another queue"):
            run.resume(queue="spare")
        run.resume(queue="default")
        with pytest.raises(Deduplicated):
            bids.bid.using(deduplication_id="lot").enqueue()


class TestDeadlines:
    @RESTARTS
    @pytest.mark.parametrize("timeout", [None, 60])
    def test_a_run_is_not_restarted_after_its_deadline(self, bids, restart, timeout):
        run = bids.fail(deadline=in_hours(1), timeout=timeout)
        shift(2 * HOUR)
        with pytest.raises(TransitionRefused, match="has passed"):
            restart(run)

    @RESTARTS
    def test_the_timeout_starts_again_but_the_deadline_stays(self, bids, restart):
        run = bids.fail(deadline=in_hours(2), timeout=60)
        shift(HOUR)
        [restarted] = restart(run)
        assert (
            timedelta(minutes=59) < retrieve(restarted).record.deadline - timezone.now() < timedelta(hours=1)
        )
        drain()
        assert bids.placed == [1]

    @pytest.mark.parametrize(
        ("of_parent", "of_child", "placed"),
        [
            ({"deadline": 1}, {}, [1]),
            ({"timeout": 60}, {"deadline": 1}, []),
            ({"timeout": 60}, {}, [1]),
        ],
    )
    def test_a_child_keeps_its_own_deadline_but_none_of_its_parent(self, bids, of_parent, of_child, placed):
        def configure(job, options):
            return job.using(**options | ({"deadline": deadline} if "deadline" in options else {}))

        @workflow
        def auction():
            configure(bids.bid, of_child).enqueue()

        deadline = in_hours(1)
        configure(auction, of_parent).enqueue()
        drain()
        bids.is_down = False
        shift(2 * HOUR)
        command("retry", "--status=failed")
        drain()
        assert bids.placed == placed

    @pytest.mark.parametrize("option", ["deadline", "expires_at"])
    def test_a_run_that_was_cancelled_in_time_is_not_resumed_late(self, bids, option):
        run = bids.bid.using(**{option: in_hours(1)}).enqueue()
        run.cancel()
        shift(2 * HOUR)
        with pytest.raises(TransitionRefused, match="has passed"):
            run.resume()

    @pytest.mark.parametrize("option", ["deadline", "expires_at"])
    def test_a_run_that_was_too_late_is_resumed_only_by_its_id(self, bids, option, admin_client):
        run = bids.bid.using(**{option: in_hours(1)}).enqueue()
        shift(2 * HOUR)
        drain()
        bids.is_down = False
        assert "1 cancelled as too late" in command("resume", "--status=cancelled")
        assert "will no longer apply" in admin_client.post(f"{RUNS}{run.id}/do/resume/").text
        assert run.status == Status.CANCELLED
        command("resume", run.id)
        drain()
        assert bids.placed == [1]

    def test_an_exported_run_keeps_its_deadline(self, bids, tmp_path):
        run = bids.fail(deadline=in_hours(1), timeout=60)
        (tmp_path / "run.json").write_text(command("export", run.id))
        command("import", str(tmp_path / "run.json"), "--id=copy")
        shift(2 * HOUR)
        with pytest.raises(TransitionRefused, match="has passed"):
            control.retry("copy")


class TestStartTimes:
    def test_a_copy_with_other_arguments_waits_for_the_start_time(self, bids, admin_client):
        bids.is_down = False
        run = bids.bid.using(delay=HOUR).enqueue()
        run_again(admin_client, run, 2)
        run.cancel()
        advance(HOUR - 60)
        assert bids.placed == []
        advance(120)
        assert bids.placed == [2]

    def test_a_resumed_run_waits_for_the_end_of_its_snooze(self):
        @workflow
        def poll():
            raise Snooze(HOUR)

        run = poll.enqueue()
        drain()
        run.cancel()
        run.resume()
        assert (drain(), run.status) == (0, Status.DELAYED)

    def test_a_copy_does_not_wait_for_the_next_attempt_of_the_original(self, bids):
        run = bids.bid.using(max_attempts=2).enqueue()
        drain()
        control.set_delay(run, delay=HOUR)
        assert run.fork().status == Status.QUEUED

    def test_a_copy_of_a_scheduled_run_has_its_occurrence(self, bids, admin_client):
        bids.is_down = False
        schedules.set("daily", bids.bid, every=24 * HOUR)
        run = schedules.run_now("daily")
        drain()
        run.fork()
        run_again(admin_client, run, 2)
        drain()
        assert run.result() is not None
        assert [retrieve(each).result() for each in control.list_workflows()] == [run.result()] * 3


@RESTARTS
def test_a_restart_creates_a_queue_that_has_been_deleted(bids, restart):
    Queue.objects.set("old")
    run = bids.fail(queue="old")
    Queue.objects.filter(name="old").delete()
    restart(run)
    drain()
    assert bids.placed == [1]


def test_a_move_does_not_create_a_misspelt_queue(bids, caplog):
    Queue.objects.set("exports", concurrency=1)
    run = bids.fail()
    control.retry(run)
    control.resume(run, queue="exprots")
    assert not Queue.objects.filter(name="exprots").exists()
    assert "'exports'" in caplog.text


@pytest.mark.parametrize("selection", [["--status=failed"], ["parent", "child"], ["child", "parent"]])
def test_one_command_retries_a_child_only_once(selection, monkeypatch):
    from django_durable.management import arguments

    starts = []

    @workflow
    def child():
        starts.append(1)
        raise ConnectionError

    @workflow
    def parent():
        gather(child.using(id="child").enqueue())

    def with_a_quick_worker(chosen):
        for batch in batches(chosen):
            yield batch
            drain(replay=False)

    parent.using(id="parent").enqueue()
    drain(replay=False)
    batches = arguments.SelectedRuns.batches
    monkeypatch.setattr(arguments, "BATCH", 1)
    monkeypatch.setattr(arguments.SelectedRuns, "batches", with_a_quick_worker)
    command("retry", *selection)
    assert len(starts) == 2


def test_a_step_that_was_running_at_a_cancel_runs_again_with_the_same_idempotency_key():
    keys = []

    @step
    def charge(*, idempotency_key=""):
        keys.append(idempotency_key)
        if len(keys) == 1:
            control.cancel(run.id)
        return len(keys)

    @workflow
    def pay():
        return charge()

    run = pay.enqueue()
    drain()
    assert run.status == Status.CANCELLED
    run.resume()
    drain()
    assert run.result() == 2
    assert keys == [keys[0]] * 2
