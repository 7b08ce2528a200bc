"""Enqueueing an existing run: when it starts, and which options a debounced run keeps."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from datetime import timedelta

import pytest
from django.db import connections, transaction
from django.utils import timezone, translation

from django_durable import Status, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift

pytestmark = pytest.mark.django_db


@workflow(name="existing_runs.language")
def language():
    return translation.get_language()


def elsewhere(function):
    """Call a function on another connection."""

    def call():
        try:
            return function()
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(call).result()


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    "options", [{"id": "a"}, {"deduplication_id": "a", "on_duplicate": "return_existing"}]
)
def test_a_queued_run_does_not_start_while_a_duplicate_enqueue_of_it_is_uncommitted(options):
    once = language.using(**options)
    run = once.enqueue()
    with transaction.atomic():
        assert once.enqueue() == run
        assert elsewhere(transaction.atomic(once.enqueue)) == run  # other callers do not wait
        assert elsewhere(drain) == 0
    assert drain() == 1


@contextmanager
def open_enqueue(enqueuer):
    """Enqueue on another connection, in a manual transaction that commits when the block ends."""

    def begin():
        transaction.set_autocommit(False)
        enqueuer.enqueue()

    with ThreadPoolExecutor(1) as pool:
        try:
            pool.submit(begin).result()
            yield
            pool.submit(transaction.commit).result()
        finally:
            pool.submit(connections.close_all).result()


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("is_overdue", [False, True])
def test_overlapping_transactions_that_enqueue_the_same_run_cannot_delay_it_indefinitely(is_overdue):
    once = language.using(id="a")
    once.enqueue()
    WorkflowStatus.objects.update(updated_at=timezone.now() + timedelta(hours=-1 if is_overdue else 1))
    with transaction.atomic():
        with open_enqueue(once):
            assert elsewhere(drain) == 0
            once.enqueue()
        assert elsewhere(drain) == (1 if is_overdue else 0)


def test_a_debounced_run_has_the_options_and_context_of_the_last_call(settings):
    first = language.using(priority=1, limit_key="a", partition_key="a", attributes={"a": 1}, expires_in=90)
    last = language.using(priority=2, limit_key="b", attributes={"b": 2}, max_attempts=3)
    with translation.override("de"):
        run = first.debounce("key", period=60, max_wait=100).enqueue()
    shift(50)
    assert last.debounce("key", period=60).enqueue() == run
    row = run.record
    assert (row.priority, row.limit_key, row.partition_key) == (2, "b", None)
    assert (row.attributes, row.max_attempts, row.expires_at) == ({"b": 2}, 3, None)
    shift(51)  # max_wait still counts from the first call
    drain()
    assert run.result() == settings.LANGUAGE_CODE


def test_a_fixed_expiry_may_come_before_the_start_time():
    run = language.using(delay=120, expires_at=timezone.now() + timedelta(seconds=60)).enqueue()
    assert run.status == Status.DELAYED


@pytest.mark.parametrize(("expires_in", "is_refused"), [(30, True), (60, True), (90, False)])
@pytest.mark.parametrize("how", ["delay", "run_at", "debounce"])
def test_a_run_that_would_expire_before_it_is_due_is_refused(how, expires_in, is_refused):
    expiring = language.using(expires_in=expires_in)
    delayed = {
        "debounce": expiring.debounce("key", period=60),
        "run_at": expiring.using(run_at=timezone.now() + timedelta(seconds=70)),
        "delay": expiring.using(delay=60),
    }
    with pytest.raises(InvalidOption, match="expires_in") if is_refused else nullcontext():
        delayed[how].enqueue()
    assert WorkflowStatus.objects.exists() != is_refused
