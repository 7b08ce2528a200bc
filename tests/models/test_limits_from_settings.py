"""DURABLE["LIMITS"] declares the limits of keys, by the same rules as DURABLE["QUEUES"]."""

from datetime import timedelta

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError
from django.core.management.sql import emit_post_migrate_signal
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import control
from django_durable.checks import check_settings
from django_durable.exceptions import InvalidLimit
from django_durable.models import Executor, Limit, Queue
from django_durable.models.limit import read_holds
from django_durable.testing import drain
from django_durable.worker.services.heartbeat import Heartbeat, Registration
from django_durable.worker.signals import StopRequests
from django_durable.worker.startup import prepare_database
from tests.support.commands import durable_limits
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def migrate():
    emit_post_migrate_signal(verbosity=0, interactive=False, db="default", plan=[])


def start_worker():
    prepare_database("default", StopRequests())


def register_worker():
    """Start a worker whose database was down at first."""
    heartbeat = Heartbeat(Registration(using="default", lease=30))
    heartbeat.renew_or_register()
    return heartbeat


@pytest.fixture
def declare(settings):
    def declare(limits, write=start_worker, **more):
        settings.DURABLE = {"LIMITS": limits, **more}
        return write()

    return declare


def read_rows():
    return list(Limit.objects.values_list("key", "max_running", "max_starts", "window", "code_owned"))


@pytest.mark.parametrize("write", [migrate, start_worker, register_worker, drain])
def test_declarations_are_written_changed_and_released(declare, write):
    Limit.objects.set("stripe", concurrency=9)
    Limit.objects.set("manual", concurrency=4)
    Limit.objects.hold("stripe", 60)
    declare({"stripe": {"rate_limit": 100, "rate_period": 60}}, write, QUEUES={"mail": {"concurrency": 5}})
    assert read_rows() == [
        ("manual", 4, None, None, False),
        ("stripe", None, 100, timedelta(minutes=1), True),
    ]
    control.pause("mail")
    declare({"stripe": {"concurrency": 3}}, write, QUEUES={"mail": {"concurrency": 1}})
    assert read_rows()[1] == ("stripe", 3, None, None, True)
    declare({}, write)
    assert read_rows()[1] == ("stripe", 3, None, None, False)
    mail = Queue.objects.get(name="mail")
    assert (mail.concurrency, mail.code_owned, mail.paused_at is not None) == (1, False, True)
    assert list(read_holds("default")) == ["stripe"]


def test_a_declared_pattern_limits_each_key_that_has_no_limit_of_its_own(settings):
    settings.DURABLE = {"LIMITS": {"customer:*": {"pattern": True, "rate_limit": 1, "rate_period": 60}}}
    Limit.objects.set("customer:3", rate_limit=2, rate_period=60)
    for number in (1, 2, 3):
        echo.using(limit_key=f"customer:{number}").enqueue_many([((number,), {})] * 3)
    assert drain() == 4


def test_a_worker_neither_locks_nor_writes_limits_that_are_up_to_date(declare):
    declare({"stripe": {"rate_limit": 5, "rate_period": 0.1}}, QUEUES={"mail": {"polling_interval": 0.1}})
    with CaptureQueriesContext(connection) as queries:
        start_worker()
    about_limits = [each["sql"] for each in queries if "code_owned" in each["sql"]]
    assert [("UPDATE" in text, text.split()[0]) for text in about_limits] == [(False, "SELECT")] * 2


def test_an_old_worker_that_registers_again_keeps_the_limits_of_a_newer_one(declare, settings):
    heartbeat = declare({"stripe": {"concurrency": 5}}, register_worker)
    declare({"stripe": {"concurrency": 1}})
    settings.DURABLE = {"LIMITS": {"stripe": {"concurrency": 5}}}
    Executor.objects.all().delete()
    heartbeat.renew_or_register()
    assert (Executor.objects.count(), Limit.objects.get().max_running) == (1, 1)


def test_a_declared_limit_can_be_held_but_not_changed(declare, admin_client):
    declare({"stripe": {"concurrency": 3}})
    for change in (lambda: Limit.objects.set("stripe", concurrency=6), lambda: Limit.objects.clear("stripe")):
        with pytest.raises(InvalidLimit, match=r"declared in DURABLE\['LIMITS'\]"):
            change()
    for arguments in (["set", "stripe", "--concurrency=6"], ["clear", "stripe"]):
        with pytest.raises(CommandError, match="declared in"):
            durable_limits(*arguments)
    page = "/admin/durable/limit/stripe/"
    assert "LIMITS" in admin_client.get(f"{page}change/").text
    assert admin_client.post(f"{page}change/", {"max_running": 6}).status_code == 403
    assert admin_client.post(f"{page}delete/", {"post": "yes"}).status_code == 403
    action = {"action": "delete_selected", "_selected_action": "stripe", "post": "yes"}
    assert "Nothing was deleted" in admin_client.post("/admin/durable/limit/", action).text
    admin_client.post("/admin/durable/limit/hold/", {"key": "stripe", "duration": "1h"})
    assert (read_rows(), list(read_holds("default"))) == ([("stripe", 3, None, None, True)], ["stripe"])


@pytest.mark.parametrize(
    ("limits", "told"),
    [
        ({"stripe": {}}, "Set a concurrency limit"),
        ({"stripe": 5}, "dict"),
        ({"stripe": {"concurency": 5}}, "did you mean 'concurrency'?"),
        ({"stripe": {"concurrency": "5"}}, "concurrency must"),
        ({"stripe": {"concurrency": 5, "code_owned": False}}, "unknown option"),
        ({"stripe": {"rate_limit": 5}}, "period"),
        ({"stripe": {"concurrency": 1, "pattern": True}}, "must end with *"),
        ({"customer:*": {"concurrency": 1}}, "set pattern to True"),
        ({"customer:{customer_id}": {"concurrency": 1}}, "set pattern to True"),
        ({7: {"concurrency": 1}}, "limit key"),
    ],
)
def test_an_invalid_declaration_fails_the_checks_and_stops_a_worker(declare, limits, told):
    with pytest.raises(ImproperlyConfigured) as refused:
        declare(limits)
    assert told in str(refused.value)
    assert f"DURABLE['LIMITS'][{next(iter(limits))!r}]" in str(refused.value)
    assert [(fault.id, fault.msg) for fault in check_settings()] == [("durable.E003", str(refused.value))]
    assert not Limit.objects.exists()
