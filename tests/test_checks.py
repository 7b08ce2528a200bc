"""The system checks report invalid or risky configurations."""

import sys
from datetime import timedelta

import pytest
from django.core.checks import Tags, run_checks
from django.core.management import call_command
from django.core.management.base import SystemCheckError
from django.db import connections
from django.test import override_settings

from django_durable import checks, workflow
from django_durable.core.conf import LARGEST_PAYLOAD
from django_durable.declarations.registry import workflows
from django_durable.models import Queue


def told():
    return run_checks(tags=[checks.TAG])


def ids():
    return [message.id for message in told()]


def test_a_valid_project_gets_no_messages():
    assert told() == []


def test_the_check_command_runs_the_package_checks(settings):
    settings.DURABLE = {"LEESE": 1}
    with pytest.raises(SystemCheckError, match=r"durable\.E003"):
        call_command("check")


@pytest.mark.parametrize(
    ("durable", "part"),
    [
        ({"LEESE": 30}, "did you mean 'LEASE'?"),
        ({"lease": 30}, "did you mean 'LEASE'?"),
        ({"ZZZ": 1}, "known keys: APP_VERSION"),
        ([], "must be a dict"),
        ({"LEASE": 0}, "['LEASE']"),
        ({"LEASE": float("nan")}, "['LEASE']"),
        ({"LEASE": float("inf")}, "['LEASE']"),
        ({"LEASE": "1M"}, "['LEASE']"),
        ({"LEASE": True}, "['LEASE']"),
        ({"POLL_INTERVAL": 0}, "['POLL_INTERVAL']"),
        ({"POLL_INTERVAL": -1}, "['POLL_INTERVAL']"),
        ({"SUSPEND_AFTER": -1}, "['SUSPEND_AFTER']"),
        ({"CURSORS": "sometimes"}, "['CURSORS'] must be 'auto'"),
        ({"CURSORS": []}, "['CURSORS'] must be 'auto'"),
        ({"NOTIFY": 1}, "['NOTIFY'] must be True or False"),
        ({"MAX_PAYLOAD": 0}, "['MAX_PAYLOAD']"),
        ({"MAX_PAYLOAD": LARGEST_PAYLOAD + 1}, "at most 134217728"),
        ({"MAX_RECOVERY_ATTEMPTS": 1.5}, "['MAX_RECOVERY_ATTEMPTS']"),
        ({"APP_VERSION": " "}, "['APP_VERSION']"),
        ({"APP_VERSION": "1.2\n"}, "['APP_VERSION']"),
        ({"APP_VERSION": "1" * 9000}, "['APP_VERSION'] is 9000 bytes"),
        ({"APP_VERSION": "1\0"}, "['APP_VERSION'] contains a control character"),
        ({"SERIALIZER": None}, "['SERIALIZER'] must be a dotted path"),
        ({"SERIALIZER": "nowhere.to.be_found"}, "nowhere"),
        ({"REDACT": "tests.testapp.workflows.nothing"}, "['REDACT'] cannot be imported"),
        ({"CONTEXT": "a.b"}, "['CONTEXT'] must be a list"),
        ({"CONTEXT": ["nowhere.to.be_found"]}, "'nowhere.to.be_found' in DURABLE['CONTEXT']"),
        ({"CONTEXT": ["tests.testapp.workflows.echo"]}, "has no capture()"),
        ({"RETENTION": {"PENDING": None}}, "['RETENTION'] must be succeeded"),
        ({"RETENTION": {"failed": None, "ERROR": None}}, "two keys"),
        ({"RETENTION": {"SUCCESS": -5}}, "['RETENTION']['SUCCESS']"),
        ({"RETENTION": 5}, "['RETENTION'] must be a dict"),
        ({"QUEUES": 5}, "['QUEUES'] must be a dict"),
        ({"QUEUES": {"mail": {"concurency": 1}}}, "did you mean 'concurrency'?"),
        ({"QUEUES": {"mail": {"polling_interval": float("nan")}}}, "polling_interval must"),
    ],
    ids=str,
)
def test_an_invalid_setting_is_reported_with_the_reason_and_a_hint(settings, durable, part):
    settings.DURABLE = durable
    (message,) = told()
    assert message.id == "durable.E003"
    assert part in message.msg
    assert message.hint


def test_a_database_other_than_postgresql_is_an_error(settings, monkeypatch):
    lite = {**settings.DATABASES["default"], "ENGINE": "django.db.backends.sqlite3", "OPTIONS": {}}
    monkeypatch.setitem(settings.DATABASES, "lite", lite)
    settings.DURABLE = {"DATABASE": "lite"}
    (message,) = told()
    del connections["lite"]
    assert message.id == "durable.E001"
    assert "'lite' is SQLite" in message.msg
    assert "DURABLE['DATABASE']" in message.hint


@pytest.mark.parametrize("key", ["DATABASE", "LISTEN_DATABASE"])
def test_an_unknown_database_alias_is_reported_with_the_valid_aliases(settings, key):
    settings.DURABLE = {key: "nowhere"}
    (message,) = told()
    assert message.id == "durable.E004"
    assert "'nowhere'" in message.msg
    assert "default" in message.msg


def test_a_missing_psycopg_3_is_an_error(monkeypatch):
    monkeypatch.setitem(sys.modules, "psycopg", None)
    (message,) = told()
    assert message.id == "durable.E002"
    assert "pip install" in message.hint


@pytest.mark.parametrize(("version", "is_enough"), [("3.2.13", False), ("3.3", True), ("4.0.0.dev1", True)])
def test_an_outdated_psycopg_is_an_error(monkeypatch, version, is_enough):
    monkeypatch.setattr("psycopg.__version__", version)
    assert ids() == ([] if is_enough else ["durable.E002"])


@pytest.mark.parametrize(
    ("durable", "warned"),
    [
        ({"LEASE": 30, "POLL_INTERVAL": 30}, ["durable.W001"]),
        ({"LEASE": 30, "POLL_INTERVAL": 29}, []),
        ({"LEASE": 4}, ["durable.W002"]),
        ({"LEASE": 5}, []),
        ({"LEASE": 1, "POLL_INTERVAL": 5}, ["durable.W001", "durable.W002"]),
        ({"LEASE": 30, "QUEUES": {"slow": {"polling_interval": 30}}}, ["durable.W001"]),
        ({"LEASE": 30, "QUEUES": {"slow": {"polling_interval": 29}}}, []),
    ],
    ids=str,
)
def test_inconsistent_settings_cause_a_warning(settings, durable, warned):
    settings.DURABLE = durable
    assert ids() == warned


@pytest.mark.parametrize(
    ("retention", "reported"),
    [
        ({}, ["durable.W007"]),
        ({"SUCCESS": None}, ["durable.W007"]),
        ({"ERROR": timedelta(minutes=1)}, ["durable.W007"]),
        ({"SUCCESS": timedelta(minutes=1)}, []),
        ({"SUCCESS": timedelta(0)}, []),
        ({"SUCCESS": 90}, ["durable.E003"]),
        ("a week", ["durable.E003"]),
    ],
    ids=str,
)
def test_the_deployment_checks_warn_if_successful_runs_are_kept_forever(settings, retention, reported):
    settings.DURABLE = {"RETENTION": retention}
    messages = run_checks(tags=[checks.TAG], include_deployment_checks=True)
    assert [message.id for message in messages] == reported


@pytest.mark.django_db
class TestServerVersion:
    @pytest.fixture(autouse=True)
    def _queues(self):
        """Create the queues of the workflows that other test modules declare on import."""
        for name in {each.options.queue for each in workflows} - {None}:
            Queue.objects.get_or_create(name=name)

    def test_a_supported_server_version_gets_no_message(self):
        assert self.told(["default"]) == []

    def test_a_server_that_is_too_old_is_an_error(self, monkeypatch):
        monkeypatch.setattr(connections["default"], "pg_version", 140_012)
        (message,) = self.told(["default"])
        assert message.id == "durable.E005"
        assert "version 14" in message.msg

    def test_the_server_version_is_not_checked_unless_the_check_is_given_that_database(self, monkeypatch):
        monkeypatch.setattr(connections["default"], "pg_version", 140_012)
        assert self.told([]) == []

    def told(self, databases):
        messages = run_checks(tags=[Tags.database], databases=databases)
        return [message for message in messages if str(message.id).startswith("durable.")]


@pytest.mark.parametrize("path", ["json.dumps", "os", "no.where"])
def test_an_invalid_serializer_is_reported_with_its_settings_key(path):
    with override_settings(DURABLE={"SERIALIZER": path}):
        (found,) = [message for message in run_checks() if message.id == "durable.E003"]
    assert "DURABLE['SERIALIZER']" in found.msg


@pytest.mark.django_db
def test_a_queue_that_is_neither_declared_nor_stored_causes_a_warning(settings):
    for queue in ("nowhere", "mail", "post"):
        workflow(name=f"checks.{queue}", queue=queue)(lambda: None)
    settings.DURABLE = {"QUEUES": {"post": {}}}
    Queue.objects.set("mail", concurrency=4)
    (found,) = [each for each in checks.check_queues(databases=["default"]) if "'checks." in each.msg]
    assert (found.id, "'nowhere'" in found.msg) == ("durable.W003", True)


def test_storing_runs_in_a_non_default_database_causes_a_warning_that_suggests_on_commit(
    settings, monkeypatch
):
    monkeypatch.setitem(settings.DATABASES, "apart", settings.DATABASES["default"])
    settings.DURABLE = {"DATABASE": "apart"}
    (message,) = told()
    del connections["apart"]
    assert message.id == "durable.W004"
    assert "on_commit" in message.hint


def test_the_listen_database_setting_causes_a_warning_if_its_alias_is_not_a_test_mirror(
    settings, monkeypatch
):
    direct = {**settings.DATABASES["default"], "TEST": {}}
    monkeypatch.setitem(settings.DATABASES, "direct", direct)
    settings.DURABLE = {"LISTEN_DATABASE": "direct"}
    (message,) = told()
    assert message.id == "durable.W005"
    assert '"TEST": {"MIRROR": \'default\'}' in message.hint
    direct["TEST"] = {"MIRROR": "default"}
    assert told() == []
    del connections["direct"]
