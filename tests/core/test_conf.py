"""The DURABLE setting is validated, cached, and reloaded when it changes."""

from dataclasses import FrozenInstanceError, fields
from datetime import timedelta

import pytest
from django.core.exceptions import ImproperlyConfigured

from django_durable.core.conf import FINAL_STATUSES, KEYS, Settings
from django_durable.core.conf import settings as durable


def test_the_durable_setting_is_cached_until_it_changes(settings):
    settings.DURABLE = {"LEASE": 60}
    assert durable().lease == 60
    assert durable() is durable()
    settings.DURABLE = {"LEASE": 90}
    assert durable().lease == 90


def test_durations_may_be_timedeltas(settings):
    settings.DURABLE = {"LEASE": timedelta(minutes=1), "RETENTION": {"SUCCESS": timedelta(days=1)}}
    assert (durable().lease, durable().retention) == (60, {"SUCCESS": 86_400})


def test_the_error_for_a_duration_has_examples(settings):
    settings.DURABLE = {"LEASE": "soon"}
    with pytest.raises(ImproperlyConfigured, match=r"LEASE.* such as 30s"):
        durable()


def test_a_project_without_the_setting_gets_the_defaults(settings):
    del settings.DURABLE
    assert durable() == Settings()


def test_the_settings_object_is_immutable(settings):
    with pytest.raises(FrozenInstanceError):
        durable().lease = 1  # type: ignore[misc]


def test_an_invalid_setting_keeps_raising_until_it_is_corrected(settings):
    settings.DURABLE = {"LEASE": 0}
    for _ in range(2):
        with pytest.raises(ImproperlyConfigured):
            durable()
    settings.DURABLE = {}
    assert durable().lease == 30


def test_every_settings_field_has_an_uppercase_key():
    assert {key.lower() for key in KEYS} == {field.name for field in fields(Settings)}


def test_the_heartbeat_interval_is_a_third_of_the_lease():
    assert Settings(lease=30).heartbeat_interval == 10


@pytest.mark.parametrize(
    "retention", [{"SUCCESS": 0}, {"ERROR": None}, dict.fromkeys(FINAL_STATUSES, 86_400.5)]
)
def test_retention_accepts_seconds_or_none(retention):
    assert Settings(retention=retention).retention == retention


def test_several_invalid_values_are_reported_one_at_a_time():
    with pytest.raises(ImproperlyConfigured, match="LEASE"):
        Settings(lease=0, cursors="sometimes")
    with pytest.raises(ImproperlyConfigured, match="CURSORS"):
        Settings(cursors="sometimes")


def test_the_retention_setting_accepts_the_status_labels_that_the_admin_shows(settings):
    one, two, three = (timedelta(seconds=each) for each in (1, 2, 3))
    settings.DURABLE = {
        "RETENTION": {"succeeded": one, "Failed": two, "CANCELLED": three, "quarantined": None}
    }
    expected = {"SUCCESS": 1, "ERROR": 2, "CANCELLED": 3, "MAX_RECOVERY_ATTEMPTS_EXCEEDED": None}
    assert durable().retention == expected
