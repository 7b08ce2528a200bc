from unittest.mock import Mock

import pytest

from django_durable import Status, control, get_event
from django_durable.exceptions import Snooze
from django_durable.testing import advance, drain

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    photos = Mock(resize=Mock(side_effect="{}.jpg".format))
    return load_page("reference/api/runs.md", after="workflows/parallel.md", photos=photos)


def test_a_parent_fails_after_all_children_have_ended_and_a_retry_repeats_only_the_failed_ones(page):
    page.photos.resize.side_effect = [OSError("corrupt"), ValueError, Snooze(60), "3.jpg"]
    run = page.publish_album.enqueue([1, 2, 3])
    assert page.count_children(run.id) == (0, 0)
    drain()
    assert (run.status, page.count_children(run.id)) == (Status.WAITING, (2, 3))
    advance(60)
    with pytest.raises(OSError, match="corrupt"):
        run.result()
    page.photos.resize.side_effect = "new-{}.jpg".format
    run.retry()
    drain()
    page.photos.publish.assert_called_once_with(["new-1.jpg", "new-2.jpg", "3.jpg"])


@pytest.mark.parametrize(("cascade", "status"), [(False, Status.WAITING), (True, Status.CANCELLED)])
def test_children_are_cancelled_only_with_cascade(page, cascade, status):
    page.photos.resize.side_effect = Snooze(60)
    run = page.publish_album.enqueue([1])
    drain()
    run.cancel(cascade=cascade)
    assert control.counts(parent=run.id) == {status: 1}


def test_the_parent_reports_the_share_of_children_that_have_ended(page):
    page.photos.resize.side_effect = ["1.jpg", Snooze(60), "2.jpg"]
    run = page.publish_with_progress.enqueue([1, 2])
    advance(6)
    assert get_event(run.id, "progress") == 0.5
    advance(60)
    assert (get_event(run.id, "progress"), run.status) == (1, Status.SUCCEEDED)


def test_an_empty_album_is_complete_at_once(page):
    run = page.publish_with_progress.enqueue([])
    drain()
    assert (get_event(run.id, "progress"), run.status) == (1, Status.SUCCEEDED)
