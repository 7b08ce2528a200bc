"""How durable_enqueue reads NAME=VALUE."""

import shlex
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from io import StringIO
from typing import TYPE_CHECKING, Literal, NotRequired, TypedDict
from uuid import UUID

import pytest
from django.apps import apps
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.db import connection, models
from django.db.models import Model

from django_durable import workflow
from django_durable.testing import enqueued

if TYPE_CHECKING:
    from pathlib import Path

    from django.contrib.auth.models import Permission

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@pytest.fixture
def release():
    @workflow(name="release")
    def release(text: str = "", optional: str | None = None, texts: list[str] | None = None, other=None): ...

    return release


@pytest.mark.parametrize(
    ("argument", "value"),
    [
        ("text=1.10", "1.10"),
        ("text=10115", "10115"),
        ("text=True", "True"),
        ("text=null", "null"),
        ('text="quoted"', "quoted"),
        ("optional=12E3", "12E3"),
        ("optional=null", None),
        ('texts=["a"]', ["a"]),
        ("other=7", 7),
        ("other=1.5", 1.5),
        ("other=false", False),
        ("other=ops", "ops"),
    ],
)
def test_durable_enqueue_parses_arguments_by_type_annotation(release, argument, value):
    call_command("durable_enqueue", "release", argument, stdout=StringIO())
    assert enqueued(release)[0].kwargs == {argument.partition("=")[0]: value}


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("False", "false for the constant"),
        ("None", "null for the constant"),
        ("1.10", "1.1 for the number"),
        ("12E3", "12000.0 for the number"),
        ("NaN", "a finite number"),
        ("01067", "a valid JSON number"),
        ("[1,2", "valid JSON"),
        ("{'a':1}", "valid JSON"),
    ],
)
def test_an_ambiguous_value_without_a_type_is_refused_with_advice_that_works(release, text, advice):
    with pytest.raises(CommandError, match=f"argument other: .* is ambiguous; write {advice} or ") as raised:
        call_command("durable_enqueue", "release", f"other={text}")
    assert enqueued(release) == []
    as_text = str(raised.value).rpartition(" or ")[2].removesuffix(" for the text")
    call_command("durable_enqueue", "release", *shlex.split(f"other={as_text}"), stdout=StringIO())
    assert enqueued(release)[0].kwargs == {"other": text}


class Size(Enum):
    SMALL = "s"


@dataclass
class Line:
    price: Decimal


class Address(TypedDict):
    city: str
    floor: NotRequired[int]


def typed(
    count: int = 0,
    share: float = 0,
    is_dry: bool = False,
    price: Decimal | None = None,
    note: str | None = None,
    key: int | str = 0,
    day: date | None = None,
    at: datetime | None = None,
    address: Address | None = None,
    clock: time | None = None,
    row: Model | None = None,
    extra: dict | None = None,
    age: timedelta | None = None,
    token: UUID | None = None,
    size: Size = Size.SMALL,
    mode: Literal["fast", "true", 2] = 2,
    days: tuple[date, ...] = (),
    lines: dict[int, Line] | None = None,
    group: Group | None = None,
    groups: list[Group] | None = None,
    permission: Permission | None = None,
    path: Path | None = None,
): ...


def enqueue(*arguments):
    declared = workflow(name="typed")(typed)
    call_command("durable_enqueue", "typed", *arguments, stdout=StringIO())
    (value,) = enqueued(declared)[-1].kwargs.values()
    return value


@pytest.mark.parametrize(
    ("argument", "value"),
    [
        ("count=007", 7),
        ("share=2", 2.0),
        ("is_dry=False", False),
        ("is_dry=0", False),
        ("is_dry=yes", True),
        ("price=0.10000000000000000001", Decimal("0.10000000000000000001")),
        ("price=None", None),
        ("key=7", 7),
        ("key=01067", "01067"),
        ("day=2027-03-01", date(2027, 3, 1)),
        ("at=2027-03-01 09:30:00 UTC", datetime(2027, 3, 1, 9, 30, tzinfo=UTC)),
        ("age=1h30m", timedelta(minutes=90)),
        (f"token={UUID(int=7)}", UUID(int=7)),
        ("clock=9:30", time(9, 30)),
        ("clock=09:30+00:00", time(9, 30, tzinfo=UTC)),
        ("share=1.50", 1.5),
        ('extra={"a": [1.50]}', {"a": [1.5]}),
        ('{"price": 12345678901234567.89}', Decimal("12345678901234567.89")),
        ('lines={"1": {"price": 0.10000000000000000001}}', {1: Line(Decimal("0.10000000000000000001"))}),
        ("mode=true", "true"),
        ('address={"city": "Ulm"}', {"city": "Ulm"}),
        ("size=s", Size.SMALL),
        ("size=SMALL", Size.SMALL),
        ("mode=2", 2),
        ('days=["2027-03-01"]', (date(2027, 3, 1),)),
        ('lines={"1": {"price": "9.90"}}', {1: Line(Decimal("9.90"))}),
        ('{"day": "2027-03-01"}', date(2027, 3, 1)),
    ],
)
def test_a_value_is_converted_to_the_type_of_its_parameter(argument, value):
    found = enqueue(argument)
    assert (found, type(found)) == (value, type(value))


@pytest.mark.parametrize(
    "argument", ["group={}", "group=auth.group:{}", "row=auth.group:{}", '{{"group": {}}}']
)
def test_a_model_instance_is_given_by_its_key(argument):
    group = Group.objects.create(name="ops")
    assert enqueue(argument.format(group.pk)) == group


def test_a_model_that_is_imported_only_for_type_checkers_is_found():
    from django.contrib.auth.models import Permission

    permission = Permission.objects.first()
    assert enqueue(f"permission={permission.pk}") == permission


@pytest.mark.parametrize(
    "argument",
    [
        *("count=seven", "count=1.5", "count=true", "count=null", "share=nan", "is_dry=maybe", "price=1,50"),
        *("note=None", "day=01/02/2027", "at=2h", "age=30", "size=large", "mode=slow", "days=2027-03-01"),
        *('lines={"1": {"cost": 1}}', "group=0", "group=ops", "group=auth.user:1", "groups=[0]", "path=a"),
        *("group=@archive/auth.group:1", '{"count": "seven"}', "row=1", "clock=9", "address={}"),
    ],
)
def test_a_value_that_does_not_fit_its_parameter_is_refused(argument):
    Group.objects.create(pk=1, name="ops")
    with pytest.raises(CommandError, match=r"^argument \w+: "):
        enqueue(argument)
    assert not enqueued()


@pytest.mark.parametrize("argument", ["day=soon", "at=soon"])
def test_the_error_for_a_date_offers_nothing_that_would_be_refused_too(argument):
    with pytest.raises(CommandError) as refusal:
        enqueue(argument)
    assert "ago" not in str(refusal.value)


@pytest.fixture
def seat():
    columns = {"row": models.IntegerField(), "letter": models.TextField()}
    meta = type("Meta", (), {"app_label": "testapp"})
    key = models.CompositePrimaryKey(*columns)
    model = type("Seat", (Model,), {"__module__": __name__, "Meta": meta, "pk": key, **columns})
    with connection.schema_editor() as editor:
        editor.create_model(model)
    yield model.objects.create(row=1, letter="A,B")
    del apps.all_models["testapp"]["seat"]
    apps.clear_cache()


def test_a_composite_key_has_commas_between_its_parts(seat):
    assert enqueue("row=testapp.seat:1,A,B") == seat
    for wrong in ("1", "1,C", "A,1"):
        with pytest.raises(CommandError, match="argument row"):
            enqueue(f"row=testapp.seat:{wrong}")
