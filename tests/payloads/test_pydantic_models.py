"""Pydantic models, their URLs and paths come back equal, or are refused with the name of the field."""

import json
import threading
import typing
from datetime import datetime, time, timedelta
from functools import cached_property
from ipaddress import ip_address
from pathlib import Path
from typing import Any, Literal

import pytest
from django.urls import reverse
from pydantic import (
    AnyUrl,
    BaseModel,
    Field,
    HttpUrl,
    PostgresDsn,
    PrivateAttr,
    RootModel,
    SecretStr,
    create_model,
    field_validator,
)

from django_durable import (
    get_event,
    json_serializer,
    recv,
    register_codec,
    send,
    set_event,
    step,
    workflow,
)
from django_durable.exceptions import NotSerializable, PayloadUnreadable
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift
from tests.payloads.stored import Key, Reply, build_reply
from tests.support.run_page import page


class Item(BaseModel):
    cents: int = Field(alias="euros")
    cost: int = Field(0, exclude=True)
    _stock: int = 0

    @field_validator("cents")
    @classmethod
    def convert(cls, euros):
        return euros * 100

    def model_post_init(self, context):
        self._stock += 1

    @cached_property
    def lock(self):
        return threading.Lock()


class Book(Item):
    cover: HttpUrl
    file: Path


class Tags(RootModel[list[str]]):
    _source: str = "shop"
    _unset: str


class Link(BaseModel, url_preserve_empty_path=True):
    target: AnyUrl


class Quote(BaseModel, extra="allow"):
    price: int
    fax: str = ""


class Folder(type(Path())):
    pass


Dollar = create_model("Dollar", **{"$": (int, 1)})
BOOK = Book(euros=3, cost=2, cover="https://shop.example/1", file="books/1.pdf")


def copy(value):
    return json_serializer.loads(json_serializer.dumps(value))


def without(model, name):
    delattr(model, name)
    return model


def stored_reply(**values):
    return {"$": "durable.pydantic", "v": ["tests.payloads.stored:Reply", {"content": 1, **values}]}


def hide_iban(value, **about):
    def hide(fields):
        return {name: "hidden" if name.endswith("iban") else each for name, each in fields.items()}

    return json.loads(json.dumps(value), object_hook=hide)


@pytest.fixture
def echo(db):
    @workflow(name="echo")
    def echo(report):
        return report

    return echo


@pytest.mark.parametrize(
    "model",
    [
        BOOK,
        Reply[Item](content=BOOK, region="eu"),
        Reply[dict[str, list[Reply[int] | None]]](content={"a": [{"content": 1}, None]}),
        Reply[int | None](content=1),
        Reply[tuple[int, ...]](content=(1, 2)),
        Reply[typing.Optional[str]](content=None),  # noqa: UP045
        Reply[typing.Dict[str, Any]](content={}),  # noqa: UP006
        Reply[typing.List](content=[]),  # noqa: UP006
        RootModel[typing.List[int]]([1]),  # noqa: UP006
        Reply[datetime](content="2030-01-01T10:00:00+02:00"),
        Reply[time](content="10:00:00Z"),
        Reply(content=PostgresDsn("postgres://a.example,b.example/shop")),
        Tags(["new"]),
        Quote.model_construct(),
        without(Quote(price=1), "fax"),
        without(Item(euros=1), "_stock"),
    ],
    ids=lambda model: type(model).__name__,
)
def test_a_model_is_restored_without_being_validated_again(model):
    restored = copy(model)
    assert restored == model
    assert type(restored) is type(model)
    assert restored.model_fields_set == model.model_fields_set
    assert restored.model_dump_json() == model.model_dump_json()


def test_a_cached_property_is_computed_again():
    item = Item(euros=1)
    assert item.lock is not copy(item).lock


@pytest.mark.parametrize(
    ("model", "field"),
    [
        (Reply(content=SecretStr("sesame")), "content"),
        (Reply(content=1, token=SecretStr("sesame")), "token"),
        (build_reply(1, {}, threading.Lock()), "_request"),
        (Reply(content=ip_address("192.0.2.1")), "content"),
        (Reply(content=Folder("a")), "content"),
        (Reply(content=create_model("Dynamic")()), "content"),
        (Reply(content=Reply[Literal["a"]](content="a")), "content"),
        (Reply(content=Dollar()), "content"),
        (Link(target="https://shop.example"), "target"),
    ],
)
def test_a_field_that_cannot_be_stored_is_named(model, field):
    with pytest.raises(NotSerializable) as caught:
        json_serializer.dumps(model)
    assert field in caught.value.path
    assert "sesame" not in str(caught.value)


def test_a_changed_class_gets_its_defaults_and_keeps_removed_fields(monkeypatch):
    class Changed(BaseModel, extra="forbid"):
        price: int
        region: str
        tags: list[str] = Field(default_factory=list)
        gross: int = Field(default_factory=lambda fields: fields["price"] * 2)
        _seen: list[str] = PrivateAttr(default_factory=list)
        _unset: int

    class Grown(Changed):
        fax: str = ""

    class Shrunk(BaseModel):
        price: int

    class Renamed(BaseModel):
        price: int
        number: str
        fax = property(fset=lambda self, value: setattr(self, "number", value))

    def load_as(kind):
        monkeypatch.setitem(globals(), "Quote", kind)
        return json_serializer.loads(text)

    text = json_serializer.dumps(Quote(price=5, fax="1", region="eu"))
    quote = load_as(Grown)
    assert quote.model_dump() == {"price": 5, "region": "eu", "tags": [], "gross": 10, "fax": "1"}
    assert quote._seen == []
    assert not hasattr(quote, "_unset")
    assert (load_as(Shrunk).fax, load_as(Renamed).number) == ("1", "1")
    with pytest.raises(PayloadUnreadable, match="lost the field 'fax' and gained 'tags', 'gross'"):
        load_as(Changed)


@pytest.mark.django_db
def test_a_new_required_field_postpones_a_run_until_the_class_is_fixed(monkeypatch, caplog):
    @step
    def ask():
        return Quote(price=5)

    @workflow
    def offer():
        quote = ask()
        recv()
        return quote

    run = offer.enqueue()
    drain()
    send(run, None)
    with monkeypatch.context() as deploy:
        deploy.setitem(globals(), "Quote", Key)
        drain()
    assert "'number'" in caplog.text
    assert run.record.completed_at is None
    shift(timedelta(hours=1))
    drain()
    assert run.result_now == Quote(price=5)


@pytest.mark.parametrize(
    "stored",
    [
        stored_reply(__types__=["int"]),
        stored_reply(__types__=[["builtins:print"]]),
        stored_reply(__types__=[["builtins:list", "int"]]),
        stored_reply(__types__=[["builtins:type", ["builtins:int"]]]),
        stored_reply(__extra__=[]),
        stored_reply(__given__="content"),
        {"$": "durable.pydantic", "v": ["tests.payloads.stored:Plain", {}]},
        {"$": "durable.pydantic", "v": ["|", {"__types__": [["builtins:int"], []]}]},
        {"$": "durable.path", "v": ["HttpUrl", "a"]},
        {"$": "durable.path", "v": ["PurePosixPath", 1]},
        {"$": "durable.url", "v": ["validate_email", "a"]},
        {"$": "durable.url", "v": ["HttpUrl", "a"]},
    ],
)
def test_invalid_stored_data_is_unreadable(stored):
    with pytest.raises(PayloadUnreadable):
        json_serializer.loads(json.dumps(stored))


@pytest.mark.django_db
@pytest.mark.parametrize("value", [BOOK, BOOK.file, BOOK.cover], ids=["model", "path", "url"])
def test_arguments_results_messages_and_events_survive_a_replay(value):
    @step
    def fetch():
        return value

    @workflow
    def relay(given):
        fetched = fetch()
        set_event("given", given)
        return [given, fetched, recv()]

    run = relay.enqueue(value)
    drain()
    send(run, value)
    drain()
    assert run.result_now == [value] * 3
    assert get_event(run, "given") == value


def test_the_codecs_of_a_project_take_precedence(codec_registry, echo):
    register_codec("pydantic", BaseModel, dump=lambda key: key.number, load=lambda each: Key(number=each))
    register_codec("durable.paths", Path, dump=str, load=Path)
    value = [Key(number=1), Path("a"), '{"$":"durable.path"}', {"$": "durable.path"}]
    run = echo.enqueue(value)
    drain()
    assert run.result_now == value


def test_a_secret_is_stored_if_it_has_a_codec(codec_registry):
    register_codec("secret", SecretStr, dump=SecretStr.get_secret_value, load=SecretStr)
    assert copy(Reply(content=SecretStr("sesame"))).content == SecretStr("sesame")


@pytest.mark.django_db
def test_a_credential_stays_masked_in_a_model_that_an_error_holds():
    request = Quote(price=1, api_key="sesame")

    @workflow
    def call():
        error: Any = RuntimeError("refused")
        error.request = request
        raise error

    run = call.enqueue()
    drain()
    assert "api_key" in run.record.error
    assert "sesame" not in run.record.error


def test_the_admin_shows_and_redacts_the_fields(admin_client, echo, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.hide_iban"}
    run = echo.enqueue(Reply(content=BOOK, region="Saxony", iban="DE89 3704"))
    text = admin_client.get(page(run)).text
    for part in ("Book(", "cents=300", "_stock=1", "books/1.pdf", "Saxony"):
        assert part in text
    assert "DE89 3704" not in text
    assert "__given__" not in text


@pytest.mark.parametrize(
    ("edited", "is_accepted"),
    [
        (stored_reply(content=2), True),
        (stored_reply(__types__=[["builtins:int"]]), False),
        (stored_reply(content={"$": "durable.path", "v": ["PurePosixPath", "a"]}), False),
        ({"$": "durable.pydantic", "v": ["tests.payloads.stored:Key", {"number": 1}]}, False),
    ],
)
def test_the_admin_can_edit_fields_but_not_add_classes(admin_client, echo, edited, is_accepted):
    run = echo.enqueue(Reply(content=1))
    url = reverse("admin:durable_workflowstatus_again", args=[run.id])
    admin_client.post(url, {"arguments": json.dumps({"args": [edited], "kwargs": {}})})
    assert WorkflowStatus.objects.exclude(pk=run.id).count() == is_accepted
