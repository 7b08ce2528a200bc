"""Serializing model instances and Django's string types."""

from typing import Any

import pytest
from django.utils.functional import lazystr
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext_lazy, override

from django_durable import step, workflow
from django_durable.exceptions import NotSerializable, ReferenceLost
from django_durable.payloads.serializer import decode, encode
from tests.testapp.models import Ledger

pytestmark = pytest.mark.django_db


def passed(value: Any) -> Any:
    return decode(encode(value, "value", "json"), "json")


def test_a_deserialized_instance_has_the_current_values_of_its_row() -> None:
    row = Ledger.objects.create(run_id="r", step="s", amount=1)
    back = passed(row)
    Ledger.objects.update(amount=7)
    assert isinstance(back, Ledger)
    assert (back.pk, back.amount) == (row.pk, 7)


def test_an_instance_is_not_fetched_before_its_first_use(django_assert_num_queries) -> None:
    row = Ledger.objects.create(run_id="r", step="s")
    with django_assert_num_queries(0):
        back = passed({"row": row})
        again = passed(back)
    with django_assert_num_queries(1):
        assert again["row"].run_id == "r"


def test_a_deleted_row_raises_reference_lost_at_first_use() -> None:
    row = Ledger.objects.create(run_id="r", step="s")
    back = passed([row])
    row.delete()
    with pytest.raises(ReferenceLost, match=r"testapp\.Ledger"):
        _ = back[0].amount


def test_an_unsaved_instance_is_refused_with_a_hint_to_save_it() -> None:
    with pytest.raises(NotSerializable, match=r"save this testapp\.Ledger first"):
        passed(Ledger(run_id="r", step="s"))


def test_a_workflow_takes_and_returns_instances(drain) -> None:
    @step
    def double(entry: Ledger) -> Ledger:
        entry.amount *= 2
        entry.save()
        return entry

    @workflow(name="references.double")
    def body(entry: Ledger) -> Ledger:
        return double(entry)

    run = body.enqueue(Ledger.objects.create(run_id="r", step="s", amount=4))
    drain()
    assert run.result().amount == 8


def test_a_safestring_is_restored_as_a_safestring_and_a_lazy_translation_as_translated_text() -> None:
    assert isinstance(passed(mark_safe("<b>")), SafeString)
    assert passed(lazystr("x")) == "x"
    assert isinstance(passed(mark_safe(gettext_lazy("<b>"))), SafeString)
    with override("de"):
        stored = encode(gettext_lazy("Yes"), "value", "json")
    assert decode(stored, "json") == "Ja"
