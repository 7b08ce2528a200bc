from unittest.mock import Mock, call

import pytest

from django_durable import Status, retrieve
from django_durable.exceptions import Deduplicated
from django_durable.testing import drain, shift

pytestmark = pytest.mark.slow


@pytest.fixture
def search():
    return Mock()


@pytest.fixture
def accounts():
    return Mock()


@pytest.fixture
def page(load_page, search, accounts):
    return load_page("flow/duplicates.md", search=search, accounts=accounts, exports=Mock(), previews=Mock())


def test_follow_merges_two_enqueues_for_one_post_into_one_run(page, search):
    reindex = page.reindex.using(deduplication_id="reindex:7", on_duplicate="follow")
    first, second = reindex.enqueue(7), reindex.enqueue(7)
    assert second == first
    drain()
    search.index.assert_called_once_with(7)


def test_replace_cancels_the_earlier_run_when_a_duplicate_is_enqueued(page):
    reindex = page.reindex.using(deduplication_id="reindex:7", on_duplicate="replace")
    first, second = reindex.enqueue(7), reindex.enqueue(7)
    drain()
    assert (first.status, second.status) == (Status.CANCELLED, Status.SUCCEEDED)


def test_events_are_applied_in_order_although_the_first_is_retried(page, accounts):
    accounts.apply.side_effect = [ConnectionError, None, None]
    page.apply_event.enqueue(7, "opened")
    page.apply_event.enqueue(7, "closed")
    drain()
    shift(60)
    drain()
    assert accounts.apply.mock_calls == [call(7, "opened"), call(7, "opened"), call(7, "closed")]


def test_a_unique_task_keeps_the_arguments_of_the_first_call(page):
    first = page.export_orders.enqueue(7, "ann")
    assert page.export_orders.enqueue(7, "bob").id == first.id
    drain()
    page.exports.write.assert_called_once_with(7, "ann")
    assert page.export_orders.enqueue(7, "bob").id != first.id


def test_five_saves_during_a_task_cause_one_more_run(page):
    def save_five_times(post_id):
        page.previews.render.side_effect = None
        for _ in range(5):
            page.render_preview.enqueue(post_id)

    page.previews.render.side_effect = save_five_times
    page.render_preview.enqueue(7)
    drain()
    assert page.previews.render.call_count == 2


def test_an_id_is_taken_until_its_run_is_deleted(page):
    page.run_snippet("cms-event", event_id=1, post_id=7)
    first = page.run
    drain()
    page.run_snippet("cms-event")
    assert page.run == first == retrieve("cms-event-1")
    assert drain() == 0
    first.delete()
    page.run_snippet("cms-event")
    assert drain() == 1


def test_a_deduplication_id_is_reserved_in_its_queue_until_its_run_has_finished(page):
    page.run_snippet("deduplication_id", post_id=7)
    first = page.run
    with pytest.raises(Deduplicated) as raised:
        page.run_snippet("deduplication_id")
    assert raised.value.workflow_id == first.id
    with pytest.raises(Deduplicated):
        page.apply_event.using(deduplication_id="reindex:7").enqueue(7, "opened")
    drain()
    page.run_snippet("deduplication_id")
    assert page.run != first


def test_a_debounced_run_gets_the_arguments_of_the_last_call(page, search):
    page.run_snippet("debounce", post_id=7)
    assert page.reindex.debounce("reindex:7", period=60).enqueue(8) == page.run
    assert drain() == 0
    shift(60)
    drain()
    search.index.assert_called_once_with(8)
