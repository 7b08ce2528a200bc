"""A frozendict is stored, compared, masked and shown as a dictionary."""

import json

import pytest

from django_durable import control, recv, step, workflow
from django_durable.inspection.payloads import format_value
from django_durable.payloads.redaction import redacted
from django_durable.payloads.serializer import decode_error, encode_error, json_serializer
from django_durable.runs.fingerprints import dump_call, normalize_call
from django_durable.testing import drain
from django_durable.workflows.replay.arguments import Arguments
from django_durable.workflows.replay.outline_digests import OutlinedCall, has_changed

ORDER = frozendict(price=10)
VALUES = [frozendict(), ORDER, {ORDER}, {ORDER: 1}, frozendict({"$": 1, 2: ORDER})]


@step
def charge(order):
    return order


@workflow(name="frozen.sell")
def sell(order=None):
    charge(ORDER)
    recv()


def hide_price(value, **where):
    return [frozendict(value["order"], price="hidden")]


@pytest.mark.parametrize("value", VALUES, ids=repr)
def test_it_keeps_its_type_as_a_value_and_in_an_error(value):
    assert repr(json_serializer.loads(json_serializer.dumps(value))) == repr(value)
    record = encode_error(ValueError(value))
    assert repr(decode_error(record).args[0]) == repr(value)
    assert "durable.frozendict" not in record  # A worker of 0.12.0 would replace the error's class.


def test_credentials_are_masked_in_a_setting_and_in_an_error(settings):
    settings.PAYMENTS = frozendict(API_KEY="k9x2m7q4w8z3n6v5b1c0")
    record = encode_error(ValueError("k9x2m7q4w8z3n6v5b1c0 was refused", frozendict(password="hunter2")))
    assert "k9x2m7q4w8z3n6v5b1c0" not in json.dumps(json.loads(record))
    assert "hunter2" not in json.dumps(json.loads(record)["whole"])


@pytest.mark.django_db
def test_a_replay_notices_a_changed_item(monkeypatch):
    run = sell.enqueue()
    drain()
    assert control.replay(run.id).fits
    monkeypatch.setitem(globals(), "ORDER", frozendict(price=99))
    assert "other arguments" in control.replay(run.id).cause


@pytest.mark.parametrize("value", [ORDER, frozendict(client=object())], ids=["plain", "opaque"])
def test_a_digest_that_treated_it_as_opaque_is_no_mismatch(value, settings):
    recorded = OutlinedCall([["?"]], {}).hash("run", 1, settings.SECRET_KEY)
    assert not has_changed(recorded, "run", 1, Arguments.of(value=value))


def test_it_identifies_the_same_call_as_a_dict():
    frozen, plain = (
        normalize_call(dump_call(((each,), {}))) for each in (frozendict(a=1, b=2), {"b": 2, "a": 1})
    )
    assert frozen == plain


def test_it_is_redacted_and_shown_as_a_dict(settings):
    stored = json.loads(json_serializer.dumps({"order": ORDER}))
    assert format_value(stored) == '{"order": {"price": 10}}'
    settings.DURABLE = {"REDACT": f"{__name__}.hide_price"}
    assert format_value(redacted(stored, "frozen.sell", "output")) == '[{"price": "hidden"}]'
