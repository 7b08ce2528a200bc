"""Setting, editing, validating and clearing limits."""

from datetime import timedelta

import pytest
from asgiref.sync import async_to_sync
from django.db import IntegrityError, transaction

from django_durable.exceptions import InvalidIdentifier, InvalidLimit
from django_durable.models import Limit, LimitInUse, Queue, WorkflowStatus
from django_durable.models.sync import declared_queues, sync_limits
from tests.factories import QueueFactory
from tests.support.worker_jobs import claim_ready, execute_claimed
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

MINUTE = timedelta(minutes=1)


def in_line(count, **options):
    echo.using(**options).enqueue_many([((n,), {}) for n in range(count)])


class TestKeyLimits:
    def test_a_limit_can_be_set_edited_and_cleared(self):
        made = Limit.objects.set("stripe", max_running=3)
        assert (made.key, made.max_running, made.max_starts, made.window) == ("stripe", 3, None, None)
        Limit.objects.set("stripe", max_starts=100, per=MINUTE)
        both = Limit.objects.get()
        assert (both.max_running, both.max_starts, both.window) == (3, 100, MINUTE)
        Limit.objects.set("stripe", max_running=None, per=90)
        rate = Limit.objects.get()
        assert (rate.max_running, rate.max_starts, rate.window) == (None, 100, timedelta(seconds=90))
        assert Limit.objects.clear("stripe") is True
        assert Limit.objects.clear("stripe") is False
        assert not Limit.objects.exists()

    def test_setting_a_limit_accepts_concurrency_rate_limit_and_rate_period_as_aliases(self):
        Limit.objects.set("stripe", concurrency=3, rate_limit=100, rate_period=60)
        limit = Limit.objects.get()
        assert (limit.max_running, limit.max_starts, limit.window) == (3, 100, MINUTE)

    @pytest.mark.parametrize(
        ("limits", "words"),
        [
            ({}, "a concurrency limit"),
            ({"rate_limit": 0}, "rate_limit must"),
            ({"concurrency": 1, "max_running": 2}, "concurrency and max_running are mutually exclusive"),
            ({"max_running": 0}, "max_running must"),
            ({"max_running": -1}, "got -1"),
            ({"max_running": 2**31}, "got 2147483648"),
            ({"max_running": 2.5}, "got 2.5"),
            ({"max_running": True}, "got True"),
            ({"max_running": "3"}, "got '3'"),
            ({"max_starts": 5}, "both"),
            ({"per": MINUTE}, "both"),
            ({"max_starts": 5, "per": 0}, "zero"),
            ({"max_starts": 5, "per": -1}, "36525"),
            ({"max_starts": 5, "per": float("nan")}, "finite"),
            ({"max_starts": 5, "per": "1M"}, "ambiguous"),
            ({"max_starts": 5, "window": 5, "per": 60}, "per and window are mutually exclusive"),
            ({"max_starts": 5, "per": 10**400}, "36525"),
            ({"max_runing": 5}, "'max_running'?"),
            ({"key": "other"}, "known names: concurrency, rate_limit, rate_period"),
        ],
        ids=str,
    )
    def test_an_invalid_limit_is_rejected_with_an_explanation_and_not_saved(self, limits, words):
        for key, before in (("new", None), ("old", Limit.objects.set("old", max_running=3))):
            with pytest.raises(InvalidLimit) as refused:
                Limit.objects.set(key, **{"max_running": None, **limits})
            assert str(refused.value).startswith(f"limit {key!r}: ")
            assert words in str(refused.value)
            assert Limit.objects.filter(pk=key).first() == before
        assert Limit.objects.get().max_running == 3

    @pytest.mark.parametrize("key", ["", " ", "a\nb", "x" * 256, None, 5, "\x00"])
    def test_an_invalid_limit_key_is_rejected(self, key):
        with pytest.raises(InvalidIdentifier, match="limit key"):
            Limit.objects.set(key, max_running=1)
        with pytest.raises(InvalidIdentifier, match="limit key"):
            Limit.objects.clear(key)

    @pytest.mark.parametrize("key", ["é", "e\u0301", "None", "0", "A", "a", "%s", "x'; DROP TABLE t;--"])
    def test_a_key_with_special_characters_is_matched_exactly(self, key):
        Limit.objects.set(key, max_running=1)
        assert Limit.objects.clear(key + "x") is False
        assert Limit.objects.clear(key) is True

    @pytest.mark.parametrize(
        ("keys", "words"),
        [
            ("abc", "['abc']"),
            (["a\x00"], "limit key contains a control character"),
            (["a", 5], "limit key must be a string"),
            (b"abc", "limit key must be a string"),
        ],
        ids=str,
    )
    def test_the_usage_query_rejects_invalid_keys(self, keys, words):
        with pytest.raises(InvalidIdentifier) as refused:
            Limit.objects.in_use(keys)
        assert words in str(refused.value)

    def test_a_limit_can_be_set_read_and_cleared_from_async_code(self):
        async def edit():
            limit = await Limit.objects.aset("stripe", max_running=2)
            (in_use,) = await Limit.objects.ain_use(["stripe", "nothing"])
            return limit.max_running, in_use.max_running, await Limit.objects.aclear("stripe")

        assert async_to_sync(edit)() == (2, 2, True)
        assert not Limit.objects.exists()

    def test_an_edited_limit_applies_from_the_next_claim(self, db):
        Limit.objects.set("stripe", max_running=2)
        in_line(9, limit_key="stripe")
        running = claim_ready()
        assert len(running) == 2
        assert claim_ready() == []
        Limit.objects.set("stripe", max_running=5)
        assert len(claim_ready()) == 3
        Limit.objects.set("stripe", max_running=1)
        for run in running:
            execute_claimed(run)
        assert claim_ready() == []
        Limit.objects.clear("stripe")
        assert len(claim_ready()) == 4

    def test_an_edited_rate_limit_still_counts_earlier_starts(self, drain):
        Limit.objects.set("stripe", max_starts=2, per=timedelta(hours=1))
        in_line(9, limit_key="stripe")
        assert drain() == 2
        Limit.objects.set("stripe", max_starts=3)
        assert drain() == 1

    def test_a_new_limit_counts_the_runs_that_are_already_in_flight(self, db):
        in_line(3, limit_key="stripe")
        in_line(3, limit_key="stripe", queue="mail")
        QueueFactory(name="mail")
        assert len(claim_ready(queue="default")) == 3
        Limit.objects.set("stripe", max_running=4)
        assert len(claim_ready(queue="mail")) == 1


class TestQueueLimits:
    def test_the_polling_interval_may_be_a_timedelta(self, settings):
        assert Queue.objects.set("mail", polling_interval=MINUTE).polling_interval == 60
        settings.DURABLE = {"QUEUES": {"reports": {"polling_interval": MINUTE}}}
        assert [queue.polling_interval for queue in declared_queues()] == [60]

    def test_the_limits_of_a_queue_can_be_set_edited_and_cleared(self):
        Queue.objects.set("mail", concurrency=5, fair=True)
        queue = Queue.objects.set("mail", rate_limit=10, rate_period=60, polling_interval=2)
        queue.refresh_from_db()
        assert (queue.concurrency, queue.rate_limit, queue.rate_period) == (5, 10, MINUTE)
        assert (queue.fair, queue.polling_interval) == (True, 2.0)
        assert Queue.objects.clear("mail") is True
        assert Queue.objects.clear("mail") is False
        assert Queue.objects.clear("nothing") is False
        queue.refresh_from_db()
        assert (queue.concurrency, queue.rate_limit, queue.rate_period, queue.fair) == (
            None,
            None,
            None,
            True,
        )

    @pytest.mark.parametrize(
        ("limits", "words"),
        [
            ({"concurrency": 0}, "concurrency must"),
            ({"worker_concurrency": 6}, "worker concurrency (6)"),
            (
                {"partition_concurrency": 6},
                "partition concurrency (6)",
            ),
            ({"rate_limit": 5}, "rate period"),
            ({"rate_limit": 5, "rate_period": 0}, "zero"),
            ({"rate_limit": 5, "rate_period": 10**400}, "36525"),
            ({"concurrency": 10**400}, "concurrency must"),
            ({"fair": 1}, "fair must"),
            ({"fair": None}, "fair must"),
            ({"polling_interval": float("inf")}, "polling_interval must"),
            ({"polling_interval": 0.001}, "0.01 to 86400"),
            ({"polling_interval": 1e9}, "0.01 to 86400"),
            ({"polling_interval": 10**400}, "polling_interval must"),
            ({"polling_interval": float("nan")}, "polling_interval must"),
            ({"paused_at": None}, "unknown option 'paused_at'"),
        ],
        ids=str,
    )
    def test_invalid_queue_limits_are_rejected_with_an_explanation_and_not_saved(self, limits, words):
        Queue.objects.set("mail", concurrency=5)
        before = Queue.objects.filter(name="mail").values().get()
        with pytest.raises(InvalidLimit) as refused:
            Queue.objects.set("mail", **limits)
        assert str(refused.value).startswith("queue 'mail': ")
        assert words in str(refused.value)
        assert Queue.objects.filter(name="mail").values().get() == before

    def test_queue_limits_can_be_set_and_cleared_from_async_code(self):
        async def edit():
            queue = await Queue.objects.aset("mail", concurrency=5)
            return queue.concurrency, await Queue.objects.aclear("mail"), await Queue.objects.aclear("mail")

        assert async_to_sync(edit)() == (5, True, False)

    def test_aset_suggests_a_correction_for_a_misspelled_option(self):
        async def edit():
            await Queue.objects.aset("mail", concurency=5)

        with pytest.raises(InvalidLimit, match="did you mean 'concurrency'"):
            async_to_sync(edit)()

    def test_a_partition_rate_cannot_exceed_the_queue_rate_whatever_their_periods(self):
        Queue.objects.set("mail", rate_limit=1, rate_period=1)
        Queue.objects.set("mail", partition_rate_limit=60, partition_rate_period=MINUTE)
        with pytest.raises(InvalidLimit, match=r"100 in 1 min.*1 in 1 s"):
            Queue.objects.set("mail", partition_rate_limit=100)

    def test_the_limits_of_a_queue_declared_in_the_settings_cannot_be_changed(self, settings):
        settings.DURABLE = {"QUEUES": {"mail": {"concurrency": 5}}}
        sync_limits("default")
        for change in (lambda: Queue.objects.set("mail", concurrency=6), lambda: Queue.objects.clear("mail")):
            with pytest.raises(InvalidLimit, match=r"declared in DURABLE\['QUEUES'\]"):
                change()
        assert Queue.objects.get(name="mail").concurrency == 5

    def test_a_partition_rate_above_the_queue_rate_is_rejected_in_settings(self, settings):
        rates = {"rate_limit": 1, "rate_period": 1, "partition_rate_limit": 100, "partition_rate_period": 60}
        settings.DURABLE = {"QUEUES": {"mail": rates}}
        with pytest.raises(Exception, match=r"100 in 1 min"):
            sync_limits("default")

    def test_an_edited_queue_limit_applies_from_the_next_claim(self, db):
        Queue.objects.set("default", concurrency=2)
        in_line(6)
        assert len(claim_ready()) == 2
        assert claim_ready() == []
        Queue.objects.set("default", concurrency=3, worker_concurrency=3)
        assert len(claim_ready()) == 1
        Queue.objects.clear("default")
        assert len(claim_ready()) == 3

    def test_editing_limits_does_not_change_the_pause_or_queued_runs(self):
        in_line(2)
        before = list(WorkflowStatus.objects.order_by("pk").values())
        Queue.objects.filter(name="default").pause()
        Queue.objects.set("default", concurrency=1)
        assert Queue.objects.get().paused_at is not None
        assert list(WorkflowStatus.objects.order_by("pk").values()) == before


class TestCheckConstraints:
    """Bulk writes ask no form: what no claim could count the table keeps out."""

    @pytest.mark.parametrize(
        "limits",
        [
            {"max_running": 0},
            {"max_starts": 0, "window": MINUTE},
            {"max_starts": 1, "window": timedelta(0)},
            {"max_starts": 1, "window": timedelta(days=40_000)},
            {"max_starts": 1},
            {},
        ],
        ids=str,
    )
    def test_the_table_refuses_an_invalid_limit(self, limits):
        with pytest.raises(IntegrityError, match="durable_limit"), transaction.atomic():
            Limit.objects.bulk_create([Limit(key="k", **limits)])
        Limit.objects.set("k", max_running=1)
        with pytest.raises(IntegrityError, match="durable_limit"):
            Limit.objects.update(**{"max_running": None, **limits})

    @pytest.mark.parametrize(
        "limits",
        [
            {"concurrency": 0},
            {"worker_concurrency": -1},
            {"partition_concurrency": 0},
            {"partition_worker_concurrency": 0},
            {"rate_limit": 0, "rate_period": MINUTE},
            {"rate_limit": 1},
            {"rate_period": MINUTE},
            {"partition_rate_limit": 1},
            {"partition_rate_limit": 1, "partition_rate_period": timedelta(seconds=-1)},
            {"polling_interval": 0.0},
            {"polling_interval": float("nan")},
        ],
        ids=str,
    )
    def test_the_table_refuses_a_queue_with_invalid_limits(self, limits):
        with pytest.raises(IntegrityError, match="durable_queue"), transaction.atomic():
            Queue.objects.bulk_create([Queue(name="mail", **limits)])
        with pytest.raises(IntegrityError, match="durable_queue"):
            Queue.objects.update(**limits)


def test_in_use_reports_the_starts_and_the_queued_runs_of_a_key(drain):
    Limit.objects.set("stripe", concurrency=3, rate_limit=2, rate_period=MINUTE)
    in_line(3, limit_key="stripe")
    drain()
    assert Limit.objects.in_use() == [
        LimitInUse(key="stripe", max_running=3, running=0, max_starts=2, window=MINUTE, starts=2, waiting=1)
    ]
