"""erase() with rows that the database deletes, and with rows that are only marked as deleted."""

from datetime import UTC, datetime
from decimal import Decimal
from uuid import UUID

import pytest
from django.apps import apps
from django.db import connection, models

from django_durable import Runs, Status, control, get_event, recv, step, workflow
from django_durable.erasure import erase
from django_durable.testing import drain
from tests.testapp.models import Customer
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


class VisibleMembers(models.Manager):
    def get_queryset(self):
        return super().get_queryset().filter(deletions=0)


@pytest.fixture(params=["CASCADE", "DB_CASCADE"])
def member(request):
    """A member with one booking, which has one seat."""
    on_delete = getattr(models, request.param)

    class Member(models.Model):
        deletions = models.IntegerField(default=0)
        objects = VisibleMembers()

        class Meta:
            app_label = "testapp"
            base_manager_name = "objects"

        def __str__(self):
            return "member"

    class Booking(models.Model):
        member = models.OneToOneField(Member, on_delete)

        class Meta:
            app_label = "testapp"

        def __str__(self):
            return "booking"

    class Seat(models.Model):
        booking = models.OneToOneField(Booking, on_delete)
        runs = Runs(on_delete="cancel")

        class Meta:
            app_label = "testapp"

        def __str__(self):
            return "seat"

    with connection.schema_editor() as editor:
        for model in (Member, Booking, Seat):
            editor.create_model(model)
    member = Member.objects.create()
    Seat.objects.create(booking=Booking.objects.create(member=member))
    yield member
    for name in ("member", "booking", "seat"):
        del apps.all_models["testapp"][name]
    apps.clear_cache()


@pytest.fixture
def refunds():
    return []


@pytest.fixture
def buy(refunds):
    @step
    def refund(item):
        refunds.append(str(item))

    @step(undo=refund)
    def charge(item):
        pass

    @workflow
    def buy(item):
        charge(item)
        recv("go")

    return buy


@pytest.mark.parametrize("is_about_member", [True, False])
def test_erasure_delays_a_cascading_delete_until_the_undo_that_uses_the_row_has_finished(
    member, buy, refunds, is_about_member
):
    seat = member.booking.seat
    buy.using(about=member if is_about_member else seat).enqueue(seat)
    drain()
    erasure = erase(member)
    drain()
    assert refunds == ["seat"]
    assert erasure.result(timeout=0) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert not type(seat).objects.exists()


def test_erasure_cancels_the_runs_of_rows_deleted_by_cascade(member, buy):
    run = buy.using(about=member.booking.seat).enqueue("drink")
    erase(member)
    assert run.status == Status.CANCELLED


def test_erasing_a_member_keeps_a_run_that_is_also_linked_to_another_members_data(member, buy):
    other = type(member).objects.create()
    run = buy.using(about=[other, member.booking.seat]).enqueue("drink")
    erasure = erase(other)
    drain()
    assert erasure.result(timeout=0)["kept"] == {run.id: "shared"}
    assert run.status == Status.WAITING


@pytest.mark.parametrize("is_held", [False, True])
def test_erasure_calls_a_soft_deleting_models_delete_once_and_reports_the_row_as_not_deleted(
    member, buy, monkeypatch, is_held
):
    rows = models.QuerySet(type(member))
    monkeypatch.setattr(rows.model, "delete", lambda self: rows.update(deletions=models.F("deletions") + 1))
    buy.using(about=member).enqueue(member if is_held else "drink")
    about_seat = buy.using(about=member.booking.seat).enqueue("drink")
    drain()
    erasure = erase(member)
    drain()
    assert erasure.result(timeout=0) == {"erased": 2, "kept": {}, "row_deleted": False}
    assert control.events(erasure)["report"] == erasure.result()
    assert rows.get().deletions == 1
    assert about_seat.status == Status.WAITING


def test_erase_returns_row_deleted_false_if_given_a_model_label_and_pk_instead_of_an_instance(member):
    erasure = erase(f"testapp.member:{member.pk}")
    drain()
    assert erasure.result(timeout=0) == {"erased": 0, "kept": {}, "row_deleted": False}


@pytest.mark.parametrize(
    ("field", "pk"),
    [
        (models.IntegerField(primary_key=True), -7),
        (models.IntegerField(primary_key=True), "7"),
        (models.UUIDField(primary_key=True), UUID(int=0xABC)),
        (models.UUIDField(primary_key=True), UUID(int=0xABC).hex.upper()),
        (models.TextField(primary_key=True), 'Zoë "the\\first", of\nAachen'),
        (models.TextField(primary_key=True), "-"),
        (models.DecimalField(primary_key=True, max_digits=4, decimal_places=2), Decimal("1.5")),
        (models.DateTimeField(primary_key=True), datetime(2030, 1, 1, tzinfo=UTC)),
    ],
    ids=lambda value: type(value).__name__,
)
def test_erasure_finds_another_run_that_holds_the_row_however_its_key_is_written(field, pk):
    model = type("Guest", (models.Model,), {"id": field, "__module__": Customer.__module__})
    try:
        with connection.schema_editor() as editor:
            editor.create_model(model)
        holder = echo.using(delay=60).enqueue({"guests": [model.objects.create(pk=pk)]})
        cleanup = erase(model.objects.get())
        drain()
        assert get_event(cleanup, "report", timeout=0)["kept"] == {holder.id: "holder"}
        assert model.objects.exists()
    finally:
        del apps.all_models["testapp"]["guest"]
        apps.clear_cache()


@pytest.mark.parametrize("run_id", ["Order-7:A", 'the "first", of\\them', "-"])
def test_erasure_keeps_a_run_that_another_has_the_id_of_however_it_is_written(run_id):
    person = Customer.objects.create()
    echo.using(id=run_id, about=person).enqueue()
    drain()
    echo.using(delay=60).enqueue({"runs": [run_id]})
    cleanup = erase(person)
    drain()
    assert get_event(cleanup, "report", timeout=0)["kept"] == {run_id: "needed"}
