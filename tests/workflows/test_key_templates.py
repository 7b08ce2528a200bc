"""Key templates that are passed to using()."""

from __future__ import annotations

import pytest

from django_durable import workflow

pytestmark = pytest.mark.django_db


@pytest.fixture
def sync():
    @workflow(name="sync")
    def sync(customer, region="eu"): ...

    return sync


def test_a_template_is_filled_for_each_call(sync, caplog):
    keyed = sync.using(limit_key="customer:{customer}", partition_key="{region}")
    runs = [keyed.enqueue(7), *keyed.enqueue_many([((8,), {"region": "us"})])]
    keys = [(run.record.limit_key, run.record.partition_key) for run in runs]
    assert keys == [("customer:7", "eu"), ("customer:8", "us")]
    assert not caplog.messages


@pytest.mark.parametrize(
    ("key", "warns"), [("customer:{custmer}", True), ('{"id": 7}', False), ("a{", False), ("{{a}}", False)]
)
def test_other_keys_with_braces_are_used_as_they_are(sync, caplog, key, warns):
    assert sync.using(limit_key=key).enqueue(7).record.limit_key == key
    assert any(key in message for message in caplog.messages) == warns
