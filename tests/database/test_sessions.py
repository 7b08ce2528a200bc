"""The package works with unusual session settings, such as another IntervalStyle."""

from collections.abc import Iterator
from datetime import timedelta

import pytest
from django.db import connection

from django_durable.models import Limit, Queue
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)
STYLES = ("postgres", "iso_8601", "sql_standard", "postgres_verbose")


@pytest.fixture(params=STYLES)
def style(request: pytest.FixtureRequest) -> Iterator[str]:
    """A new session of a role with this style."""
    options = connection.settings_dict["OPTIONS"]
    before = dict(options)
    connection.close()
    options["options"] = f"-c IntervalStyle={request.param}"
    yield request.param
    connection.close()
    options.clear()
    options.update(before)


def session_style() -> str:
    with connection.cursor() as cursor:
        cursor.execute("SHOW IntervalStyle")
        return str(cursor.fetchone()[0])


@pytest.mark.usefixtures("style")
def test_rate_limits_work_with_any_interval_style():
    Queue.objects.set("default", rate_limit=2, rate_period=timedelta(days=1, seconds=1))
    Limit.objects.set("k", max_starts=1, per=90)
    for _ in range(3):
        echo.using(limit_key="k").enqueue(1)
    assert len(claim_ready(3)) == 1
    assert claim_ready(3) == []
    assert Queue.objects.get(name="default").rate_period == timedelta(days=1, seconds=1)
    assert Limit.objects.get(key="k").window == timedelta(seconds=90)


@pytest.mark.usefixtures("style")
def test_a_rollback_does_not_reset_the_interval_style():
    connection.settings_dict["AUTOCOMMIT"] = False
    try:
        connection.ensure_connection()
        connection.rollback()
        assert session_style() == "postgres"
    finally:
        connection.settings_dict["AUTOCOMMIT"] = True


def test_the_interval_style_is_not_changed_on_a_database_that_the_package_does_not_use(settings, style):
    settings.DURABLE = {"DATABASE": "another"}
    assert session_style() == style
