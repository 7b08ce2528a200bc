"""A run that has absorbed a call about other rows isn't cancelled for one of them."""

import pytest

from django_durable import Status, recv, retrieve, send, workflow
from django_durable.erasure import erase
from django_durable.models import Message, WorkflowStatus
from django_durable.runs.enqueue import DROPPED_ARGUMENTS
from django_durable.testing import advance, drain
from tests.testapp.models import Place

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@pytest.fixture
def rebuild():
    @workflow
    def write_file():
        recv("go", timeout=60)

    @workflow
    def rebuild(text=""):
        write_file()

    return rebuild


@pytest.fixture(params=["follow", "return_existing", "debounce"])
def enqueue(request, rebuild):
    def enqueue(about):
        if request.param == "debounce":
            return rebuild.using(about=about).debounce("sitemap", 1).enqueue()
        return rebuild.using(about=about, deduplication_id="sitemap", on_duplicate=request.param).enqueue()

    return enqueue


@pytest.mark.parametrize("has_started", [False, True])
@pytest.mark.parametrize("calls", [[0, 1], [0, 1, 1], [0, None, 0], [None, 0]])
def test_it_outlives_the_rows(enqueue, calls, has_started):
    places = [Place.objects.create() for _ in range(2)]
    [run] = {enqueue(None if index is None else places[index]) for index in calls}
    if has_started:
        advance(2)
    Place.objects.all().delete()
    advance(120)
    assert run.status == Status.SUCCEEDED


def test_calls_about_one_row_are_still_cancelled_with_it(enqueue):
    place = Place.objects.create()
    [run] = {enqueue(place), enqueue(place)}
    place.delete()
    assert run.status == Status.CANCELLED


def test_an_erasure_lets_it_finish_and_then_deletes_it(enqueue):
    erased, other = Place.objects.create(), Place.objects.create()
    [run] = {enqueue(erased), enqueue(other), enqueue(erased)}
    cleanup = erase(erased)
    advance(2)
    assert run.status == Status.WAITING
    advance(3600)
    assert (cleanup.result()["kept"], WorkflowStatus.objects.filter(pk=run.id).exists()) == ({}, False)


def test_the_arguments_of_an_ignored_call_are_not_stored(rebuild, caplog):
    for text in ("Ada", "Bob"):
        rebuild.using(id="event").enqueue(text)
    assert "the new arguments are ignored" in caplog.text
    assert (retrieve("event").arguments(), Message.objects.count()) == ({"text": "Ada"}, 0)


def test_an_erasure_deletes_those_that_an_earlier_release_has_stored(rebuild):
    run = rebuild.using(delay=3600).enqueue()
    send(run, "kept")
    Message.objects.create(
        workflow_id=run.id, topic=DROPPED_ARGUMENTS, payload="Bob", sent_at=run.record.created_at
    )
    erase(Place.objects.create())
    drain()
    assert list(Message.objects.values_list("payload", flat=True)) == ['"kept"']
