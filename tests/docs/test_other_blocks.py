"""The blocks that are not part of a page's Python program: SQL, commands, and the set-up of Sentry."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import pytest
from django.core.management import get_commands, load_command_class
from django.db import connection

from django_durable.testing import drain
from tests.testapp.workflows import echo

DOCS = Path(__file__).resolve().parents[2] / "docs"
TEXT = "\n".join(page.read_text() for page in sorted(DOCS.rglob("*.md")))
BLOCKS = re.findall(r"^```(\S*)[^\n]*\n(.*?)^```$", TEXT, re.MULTILINE | re.DOTALL)
COMMAND = re.compile(r"\b(run_queues|durable_[a-z]+)\b([^\n#|]*)")


def blocks(*languages):
    return [text for language, text in BLOCKS if language in languages]


@pytest.mark.django_db
def test_the_sql_blocks_run_and_grant_a_worker_enough():
    run = echo.enqueue(7)
    with connection.cursor() as cursor:
        cursor.execute("CREATE ROLE worker")
        for block in blocks("sql"):
            cursor.execute(block)
        cursor.execute("SET LOCAL ROLE worker")
    drain()
    assert run.result() == 7


def test_sentry_accepts_its_set_up(monkeypatch):
    monkeypatch.delenv("SENTRY_DSN", raising=False)
    (block,) = blocks("py")
    program = block + "assert sentry_sdk.get_client().get_integration(LoggingIntegration)"
    assert subprocess.run([sys.executable, "-c", program]).returncode == 0


def test_each_flag_in_a_shell_block_or_a_service_file_exists():
    used = {
        (name, flag)
        for name, rest in COMMAND.findall("".join(blocks("", "sh", "ini", "yaml")))
        for flag in re.findall(r"--[a-z-]+", rest)
        if name in get_commands()
    }
    assert used
    assert [(name, flag) for name, flag in used if flag not in flags_of(parser_of(name))] == []


def parser_of(name):
    return load_command_class("django_durable", name).create_parser("manage.py", name)


def flags_of(parser):
    for action in parser._actions:
        yield from action.option_strings
        if action.nargs == "A...":  # subcommands
            for each in action.choices.values():
                yield from flags_of(each)
