import re
from datetime import UTC, date, datetime, timedelta
from unittest.mock import Mock

import pytest

from django_durable import Status, schedules
from django_durable.core.cron import build_times
from django_durable.testing import advance
from tests.docs.page import DOCS

pytestmark = pytest.mark.slow

SALES_REPORT = "shop.tasks.sales_report"
MONDAY = datetime(2025, 1, 6, tzinfo=UTC)


@pytest.fixture
def page(load_page):
    return load_page("tasks/schedules.md", reports=Mock())


def test_the_report_is_due_on_weekday_mornings(page):
    times = schedules.next_times(SALES_REPORT, 5)
    assert {(time.weekday(), time.hour) for time in times} == {(day, 9) for day in range(5)}


def test_the_cron_expressions_in_the_table_are_due_at_the_stated_times():
    expressions = re.findall(r'^\| `cron="(.+)"`', (DOCS / "tasks/schedules.md").read_text(), re.MULTILINE)
    times = [
        f"{build_times(cron, None, 'UTC').after(MONDAY.replace(hour=12)):%m-%d %H:%M}" for cron in expressions
    ]
    assert times == ["01-06 12:15", "01-07 09:00", "02-01 06:00", "01-31 18:00", "02-03 09:00"]


def test_run_now_starts_a_paused_schedule_and_advance_starts_none(page):
    schedules.pause("shop.tasks.clear_sessions")
    run = schedules.run_now("shop.tasks.clear_sessions")
    assert schedules.resume("shop.tasks.clear_sessions")
    assert (advance(timedelta(days=7)), run.status) == (1, Status.SUCCEEDED)


def test_a_retry_keeps_the_date_of_its_occurrence(page):
    page.reports.send_sales.side_effect = [OSError, None]
    schedules.backfill(SALES_REPORT, MONDAY, MONDAY + timedelta(days=1))
    advance(60)
    assert [call.args for call in page.reports.send_sales.call_args_list] == [(date(2025, 1, 7),)] * 2
