"""`migrate` creates the default queue and the queues declared in the settings."""

from datetime import timedelta

import pytest
from django.apps import apps
from django.contrib.auth.management import create_permissions
from django.core.exceptions import ImproperlyConfigured
from django.core.management.sql import emit_post_migrate_signal
from django.db import connection, transaction

from django_durable.checks import check_settings
from django_durable.models import Queue
from django_durable.models.sync import sync_limits

pytestmark = pytest.mark.django_db


@pytest.fixture
def declare(settings):
    def declare(**queues):
        settings.DURABLE = {"QUEUES": queues}
        sync_limits("default")

    return declare


def test_a_migrated_database_has_the_default_queue_without_limits():
    queue = Queue.objects.get()
    assert (queue.name, queue.has_limits, queue.code_owned) == ("default", False, False)


def test_a_queue_from_settings_gets_its_limits_and_is_marked_as_code_owned(declare):
    declare(mail={"concurrency": 5, "rate_limit": 10, "rate_period": 60, "fair": True})
    queue = Queue.objects.get(name="mail")
    assert (queue.concurrency, queue.rate_limit, queue.rate_period) == (5, 10, timedelta(minutes=1))
    assert queue.fair
    assert queue.code_owned


def test_a_limit_removed_from_settings_is_cleared_but_a_pause_is_kept(declare):
    declare(mail={"concurrency": 5, "worker_concurrency": 2})
    Queue.objects.filter(name="mail").pause()
    declare(mail={"worker_concurrency": 3})
    queue = Queue.objects.get(name="mail")
    assert (queue.concurrency, queue.worker_concurrency) == (None, 3)
    assert queue.paused_at is not None


def test_a_queue_removed_from_settings_is_kept_and_becomes_editable(declare):
    declare(mail={"concurrency": 5})
    declare()
    queue = Queue.objects.get(name="mail")
    assert (queue.concurrency, queue.code_owned) == (5, False)


def test_the_settings_can_declare_limits_for_the_default_queue(declare):
    declare(default={"concurrency": 2})
    assert Queue.objects.get().concurrency == 2


def test_syncing_queues_keeps_edits_to_the_default_queue(declare):
    Queue.objects.update(concurrency=7)
    declare()
    assert Queue.objects.get().concurrency == 7


@pytest.mark.parametrize(
    ("queues", "told"),
    [
        ({"mail": {"concurency": 5}}, "did you mean 'concurrency'?"),
        ({"mail": {"limit_of_everything": 5}}, "known names: concurrency"),
        ({"mail": {"concurrency": True}}, "concurrency must"),
        ({"mail": {"concurrency": 2.5}}, "concurrency must"),
        ({"mail": {"concurrency": 0}}, "concurrency must"),
        ({"mail": {"rate_limit": 5}}, "period"),
        ({"mail": {"concurrency": 2, "worker_concurrency": 3}}, "cannot be above the concurrency (2)"),
        ({"mail": {"fair": 1}}, "fair must"),
        ({"mail": {"fair": None}}, "fair must"),
        ({"mail": {"rate_limit": 5, "rate_period": 1e20}}, "36525 days"),
        (
            {"mail": {"rate_limit": 5, "rate_period": 10**20}},
            "36525 days",
        ),
        ({"mail": {"rate_limit": 5, "rate_period": -1}}, "36525"),
        (
            {"mail": {"partition_rate_limit": 5, "partition_rate_period": 10**400}},
            "partition_rate_period must",
        ),
        (
            {"mail": {"polling_interval": 10**400}},
            "0.01",
        ),
        (
            {"mail": {"polling_interval": 10**5000}},
            "0.01",
        ),
        (
            {"mail": {"concurrency": 1, "worker_concurrency": 10**5000}},
            "worker_concurrency must be an integer",
        ),
        ({"mail": 10**5000}, "type int"),
        ({"mail": {10**5000: 1}}, "of type int"),
        ({"mail": 5}, "dict"),
        ({" ": {}}, "queue name"),
        ({7: {}}, "queue name"),
    ],
)
def test_an_invalid_queue_setting_is_reported_with_its_key_and_creates_no_queue(settings, queues, told):
    settings.DURABLE = {"QUEUES": queues}
    with pytest.raises(ImproperlyConfigured) as refused:
        sync_limits("default")
    assert told in str(refused.value)
    assert f"DURABLE['QUEUES'][{next(iter(queues))!r}]" in str(refused.value)
    assert [(fault.id, fault.msg) for fault in check_settings()] == [("durable.E003", str(refused.value))]
    assert Queue.objects.count() == 1


def test_migrate_creates_queues_in_a_secondary_database_but_flush_does_not(settings):
    settings.DURABLE = {"DATABASE": "primary", "QUEUES": {"mail": {}}}
    emit_post_migrate_signal(verbosity=0, interactive=False, db="default")  # as flush does
    assert not Queue.objects.using("default").filter(name="mail").exists()
    emit_post_migrate_signal(verbosity=0, interactive=False, db="default", plan=[])
    assert Queue.objects.using("default").filter(name="mail").exists()


def test_migrate_leaves_a_read_only_replica_alone(settings):
    settings.DURABLE = {"DATABASE": "primary", "QUEUES": {"mail": {}}}
    for app in apps.get_app_configs():  # Django would insert them for a model that another test has declared.
        create_permissions(app, verbosity=0)
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET TRANSACTION READ ONLY")
        emit_post_migrate_signal(verbosity=0, interactive=False, db="default", plan=[])
        assert not Queue.objects.using("default").filter(name="mail").exists()
