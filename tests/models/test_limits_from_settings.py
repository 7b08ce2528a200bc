"""DURABLE["LIMITS"] declares the limits of keys, by the same rules as DURABLE["QUEUES"]."""

from datetime import timedelta
from functools import partial

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError
from django.core.management.sql import emit_post_migrate_signal
from django.db import connection
from django.test.utils import CaptureQueriesContext

from django_durable import control
from django_durable.checks import check_settings
from django_durable.exceptions import InvalidLimit
from django_durable.models import Limit, Queue
from django_durable.models.limit import read_holds
from django_durable.testing import drain
from django_durable.worker.services.heartbeat import Heartbeat, Registration
from django_durable.worker.startup import prepare_database
from tests.support.commands import durable_limits
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def migrate(verbosity=0):
    emit_post_migrate_signal(verbosity=verbosity, interactive=False, db="default", plan=[])


def start_worker():
    prepare_database("default")
    Heartbeat(Registration(using="default", lease=30)).renew_or_register()


@pytest.fixture
def declare(settings):
    def declare(limits, write=start_worker, **more):
        settings.DURABLE = {"LIMITS": limits, **more}
        return write()

    return declare


def read_rows():
    return list(Limit.objects.values_list("key", "max_running", "max_starts", "window", "code_owned"))


@pytest.mark.parametrize("write", [migrate, drain])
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


def test_migrate_neither_locks_nor_writes_limits_that_are_up_to_date(declare):
    declare({"stripe": {"rate_limit": 5, "rate_period": 0.1}}, QUEUES={"mail": {"polling_interval": 0.1}})
    with CaptureQueriesContext(connection) as queries:
        migrate()
    about_limits = [each["sql"] for each in queries if "code_owned" in each["sql"]]
    assert {("UPDATE" in text, text.split()[0]) for text in about_limits} == {(False, "SELECT")}


def test_migrate_names_each_value_that_it_changes_and_each_row_that_it_releases(declare, capsys):
    declare({"stripe": {"concurrency": 1}, "github": {"concurrency": 2}})
    declare({"stripe": {"concurrency": 4, "rate_limit": 5, "rate_period": 60}}, partial(migrate, verbosity=1))
    assert [line for line in capsys.readouterr().out.splitlines() if " limit " in line] == [
        "Changed the limit 'stripe': concurrency from 1 to 4, rate limit from None to 5, "
        "rate period from None to 1 min.",
        "This code doesn't declare the limit 'github', which keeps its values.",
    ]


@pytest.mark.parametrize("concurrency", [1, 9])
def test_a_starting_worker_changes_no_limit_and_says_how_to_apply_its_own(declare, caplog, concurrency):
    declare({"stripe": {"concurrency": 4}}, migrate)
    Queue.objects.set("mail", concurrency=4)
    limits = {"concurrency": concurrency}
    declare({"stripe": limits}, QUEUES={"mail": limits})
    assert (Limit.objects.get().max_running, Queue.objects.get(name="mail").concurrency) == (4, 4)
    errors = [record.message for record in caplog.records if record.levelname == "ERROR"]
    assert [f"migrate` to change concurrency from 4 to {concurrency}." in each for each in errors] == [
        True
    ] * 2
    migrate()
    assert {Limit.objects.get().max_running, Queue.objects.get(name="mail").concurrency} == {concurrency}


def test_a_limit_stays_read_only_for_its_site_after_another_service_has_migrated(declare, settings):
    declare({"stripe": {"concurrency": 4}}, migrate)
    declare({}, migrate)
    settings.DURABLE = {"LIMITS": {"stripe": {"concurrency": 4}}}
    with pytest.raises(InvalidLimit, match="declared in"):
        Limit.objects.set("stripe", concurrency=1)


@pytest.mark.parametrize("write", [migrate, start_worker])
def test_a_declared_limit_takes_the_values_that_it_omits_from_its_pattern(declare, write, caplog):
    Limit.objects.set("a:*", pattern=True, rate_limit=2, rate_period=60)
    limits = {
        "a:eu:7": {"rate_limit": 1, "rate_period": 60},
        "a:eu:8": {"concurrency": 9, "rate_limit": None},
        "a:eu:*": {"pattern": True, "concurrency": 3},
    }
    declare(limits, write)
    minute = timedelta(minutes=1)
    assert sorted(read_rows())[1:] == [
        ("a:eu:*", 3, 2, minute, True),
        ("a:eu:7", 3, 1, minute, True),
        ("a:eu:8", 9, None, None, True),
    ]
    start_worker()
    assert "migrate" not in caplog.text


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
    for address, data in ((f"{page}change/", {"max_running": 6}), (f"{page}delete/", {"post": "yes"})):
        assert "Nothing was changed. These limits are" in admin_client.post(address, data, follow=True).text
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
        ({"customer:{id}*": {"concurrency": 1, "pattern": True}}, "matches no key"),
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
