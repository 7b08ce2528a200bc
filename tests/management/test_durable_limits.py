"""Listing, setting and clearing limits with `durable_limits`."""

import json
import os
import subprocess
import sys
from datetime import timedelta
from io import StringIO
from pathlib import Path

import pytest
from django.core.management import CommandError
from django.db import connections

from django_durable.management.output import table
from django_durable.models import Limit
from tests.factories import QueueFactory
from tests.support.commands import durable_limits
from tests.support.sizes import size
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

ROOT = Path(__file__).parents[2]


class Terminal(StringIO):
    def isatty(self):
        return True


@pytest.fixture
def in_use(db):
    """Of `stripe` two run, one starts no more and three wait."""
    Limit.objects.set("stripe", max_running=2, max_starts=2, per=timedelta(hours=1))
    Limit.objects.set("mail", max_running=5)
    QueueFactory(name="other")
    for queue in ("default", "other"):
        echo.using(limit_key="stripe", queue=queue).enqueue_many([((n,), {}) for n in range(3)])
    assert [len(claim_ready(queue=queue, slots=1)) for queue in ("default", "other")] == [1, 1]


def test_durable_limits_list_shows_a_table_of_limits_and_their_usage(in_use):
    assert durable_limits("list").splitlines() == [
        "key     running  max  starts  max  per  queued",
        "mail          0    5       -    -  -         0",
        "stripe        2    2       2    2  1 h       4",
    ]


def test_the_set_subcommand_accepts_concurrency_rate_limit_and_rate_period_options():
    said = durable_limits("set", "stripe", "--concurrency=3", "--rate-limit=100", "--rate-period=1m")
    assert said == "stripe: 3 running, 100 starts in 1 min\n"


def test_durable_limits_list_shows_only_the_requested_keys_and_reports_a_missing_one(in_use):
    assert "mail" not in durable_limits("list", "stripe")
    out = StringIO()
    with pytest.raises(CommandError, match="no limit for nothing"):
        durable_limits("list", "stripe", "nothing", stdout=out)
    assert "stripe" in out.getvalue()


def test_durable_limits_can_pause_a_limit_key_list_it_as_paused_and_resume_it():
    assert "on hold until" in durable_limits("hold", "stripe", "10m")
    assert "on hold until" in durable_limits("list", "stripe")
    (listed,) = json.loads(durable_limits("list", "--format", "json"))
    assert (listed["key"], listed["max_starts"], "held_until" in listed) == ("stripe", None, True)
    assert "lifted" in durable_limits("lift", "stripe")
    assert "not on hold" in durable_limits("lift", "stripe")
    with pytest.raises(CommandError, match="soon"):
        durable_limits("hold", "stripe", "soon")


def test_the_json_list_has_numeric_values(in_use):
    assert json.loads(durable_limits("list", "--format", "json")) == [
        {"key": "mail", "max_running": 5, "running": 0, "max_starts": None, "window": None, "starts": 0}
        | {"waiting": 0},
        {"key": "stripe", "max_running": 2, "running": 2, "max_starts": 2, "window": 3600.0, "starts": 2}
        | {"waiting": 4},
    ]


def test_durable_limits_list_prints_a_message_when_there_are_no_limits():
    assert durable_limits("list") == "No key has a limit.\n"
    assert durable_limits("list", "--format", "json") == "[]\n"


def test_output_is_coloured_only_on_a_terminal(in_use, monkeypatch):
    monkeypatch.setenv("DJANGO_COLORS", "dark")
    assert "\x1b" not in durable_limits("list")
    with monkeypatch.context() as patch:
        patch.setattr("django.core.management.color.supports_color", lambda: True)
        assert "\x1b[" in durable_limits("list", stdout=Terminal())


def test_a_limit_is_set_edited_and_cleared():
    assert durable_limits("set", "stripe", "--concurrency", "3") == "stripe: 3 running\n"
    told = durable_limits("set", "stripe", "--rate-limit", "100", "--rate-period", "1m30s")
    assert told == "stripe: 3 running, 100 starts in 1 min 30 s\n"
    assert durable_limits("set", "stripe", "--concurrency", "None") == "stripe: 100 starts in 1 min 30 s\n"
    limit = Limit.objects.get()
    assert (limit.max_running, limit.max_starts, limit.window) == (None, 100, timedelta(seconds=90))
    assert durable_limits("clear", "stripe") == "stripe: unlimited from the next claim\n"
    assert durable_limits("clear", "stripe") == "stripe: had no limit\n"
    assert not Limit.objects.exists()


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        (["stripe"], "--concurrency N"),
        (["stripe", "--concurrency=0"], "'stripe': concurrency"),
        (["stripe", "--concurrency=1.5"], "'1.5'"),
        (["stripe", "--concurrency="], "--concurrency expects a positive integer"),
        (["stripe", "--concurrency", "9" * 5000], "--concurrency expects a positive integer"),
        (["stripe", "--rate-limit=5"], "A rate needs both"),
        (["stripe", "--rate-limit=5", "--rate-period=soon"], "'soon'"),
        (["stripe", "--rate-limit=5", "--rate-period=0"], "must be longer than zero"),
        (
            ["stripe", "--rate-limit=5", "--rate-period=99999999d"],
            "36525",
        ),
        (["stripe", "--rate-limit=5", "--rate-period=0.0000001s"], "microseconds"),
        (["stripe", "--concurrency=none"], "a concurrency limit"),
        ([" ", "--concurrency=1"], "limit key"),
        (["stripe", "--concurrency=1", "--database=nowhere"], "'nowhere'"),
    ],
    ids=str,
)
def test_durable_limits_set_refuses_invalid_limits_with_the_reason(arguments, words):
    with pytest.raises(CommandError) as refused:
        durable_limits("set", *arguments)
    assert words in str(refused.value)
    assert refused.value.returncode == 1
    assert not Limit.objects.exists()


def test_a_database_without_the_tables_is_reported_in_one_line():
    with connections["default"].cursor() as cursor:
        cursor.execute("ALTER TABLE durable_limit RENAME TO elsewhere")
    with pytest.raises(
        CommandError,
        match=r"manage\.py migrate",
    ):
        durable_limits("list")


MANY_LIMITS = """
from collections import Counter
import django
from django.core.management import execute_from_command_line
django.setup()
from django_durable.models.limit import LimitInUse, LimitQuerySet
from django_durable.management.commands import durable_limits
durable_limits.read_holds = lambda using: {}
durable_limits.count_waiting_steps = lambda using, by_limit=False: Counter()
durable_limits.find_stuck_lines = lambda *arguments: []
LimitQuerySet.filter = lambda self, **lookups: self.none()
limits = [LimitInUse(f"key{n}", 1, 0, None, None, 0, 0) for n in range(%d)]
LimitQuerySet.in_use = lambda self, keys=None: limits
execute_from_command_line(["manage.py", "durable_limits", "list", "--format", %r])
"""


@pytest.mark.slow
@pytest.mark.parametrize("form", size(["text"], thorough=["text", "json"]))
@pytest.mark.parametrize("count", [5, 5000], ids=["one buffer", "many"])
def test_a_closed_output_pipe_ends_the_command_silently(form, count):
    reads, writes = os.pipe()
    os.close(reads)
    environ = {**os.environ, "DJANGO_SETTINGS_MODULE": "tests.settings"}
    command = [sys.executable, "-c", MANY_LIMITS % (count, form)]
    done = subprocess.run(command, stdout=writes, stderr=subprocess.PIPE, env=environ, cwd=ROOT)
    os.close(writes)
    assert (done.stderr, done.returncode) == (b"", 141)


def test_table_columns_stay_aligned_with_wide_and_control_characters():
    lines = table(["key", "n"], [["日本", 5], ["e\u0301", None], ["\x1b[2J\n", 100]])
    assert lines == [
        f"key{' ' * 10}n",
        f"日本{' ' * 9}5",
        f"e\u0301{' ' * 12}-",
        "\\x1b[2J\\n  100",
    ]
    assert table(["key", "n"], []) == ["key  n"]


def test_no_pattern_turns_a_pattern_into_the_limit_of_one_key():
    echo.using(limit_key="customer:1").enqueue_many([((1,), {})] * 3)
    durable_limits("set", "customer:*", "--concurrency", "1", "--pattern")
    assert len(claim_ready()) == 1
    durable_limits("set", "customer:*", "--no-pattern")
    assert len(claim_ready()) == 2
