"""What the pages show runs: the python blocks of each, one after the other, in one namespace."""

from __future__ import annotations

import ast
import re
import sys
import time
from argparse import ArgumentParser
from pathlib import Path
from types import ModuleType

import pytest

from django_durable import conf, schedules
from django_durable.schedules.sync_with_code import sync
from django_durable.statuses import LABELS, TRANSITIONS, Status
from django_durable.testing import drain
from django_durable.worker.command_line import add_arguments
from tests.docs.check_types import BLOCK

DOCS = Path(__file__).resolve().parents[2] / "docs"
GUIDES = sorted(f"guides/{path.name}" for path in (DOCS / "guides").glob("*.md"))
PAGES_AT_TOP = (
    "agents",
    "coming-from",
    "deploying",
    "django-tasks",
    "guarantees",
    "monitoring",
    "quickstart",
    "schedules",
    "workers",
)
PAGES = [*(f"{name}.md" for name in PAGES_AT_TOP), *GUIDES]


@pytest.mark.django_db
@pytest.mark.parametrize("page", PAGES)
def test_the_blocks_of_a_page_run(page, settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setattr("django.setup", lambda **options: None)  # it would configure logging anew
    if page == "agents.md":
        pytest.importorskip("pydantic_ai", reason="needs the extra pydantic-ai")
    text = (DOCS / page).read_text()
    blocks = list(BLOCK.finditer(text))
    assert blocks
    module = ModuleType(f"docs.{Path(page).stem}")
    monkeypatch.setitem(sys.modules, module.__name__, module)  # tasks are found by their path
    for block in blocks:
        line = text.count("\n", 0, block.start()) + 1
        exec(compile("\n" * line + block[1], str(DOCS / page), "exec"), vars(module))


@pytest.mark.django_db
def test_the_first_workflow_of_the_readme_runs(monkeypatch, capsys):
    monkeypatch.setattr(time, "sleep", lambda seconds: None)
    block, _ = BLOCK.findall((DOCS.parent / "README.md").read_text())
    namespace = {"__name__": "shop.workflows"}
    exec(compile(block, "README.md", "exec"), namespace)
    run = namespace["fulfil"].enqueue(["tea", "cup", "pot"])
    drain()
    assert run.result() == ["TEA", "CUP", "POT"]
    assert capsys.readouterr().out.split("\n")[:3] == ["packed tea", "packed cup", "packed pot"]


@pytest.mark.django_db
def test_the_nightly_job_of_the_readme_runs(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    _, block = BLOCK.findall((DOCS.parent / "README.md").read_text())
    module = ModuleType("docs.nightly")
    monkeypatch.setitem(sys.modules, module.__name__, module)
    exec(compile(block, "README.md", "exec"), vars(module))
    sync("default")
    run = schedules.run_now("docs.nightly.clean_up")
    drain()
    assert run.status == "SUCCESS"


def test_the_page_of_concepts_has_each_status_and_each_change():
    text = (DOCS / "concepts.md").read_text()
    told = re.findall(r"^\| (\w+) \| `([A-Z_]+)` \|", text, re.MULTILINE)
    assert told == [(LABELS[status], status.value) for status in Status]
    changes = re.findall(r"^\| `(\w+)` \| ([\w, ]+) \| (\w+) \|$", text, re.MULTILINE)
    assert changes == [
        (change, ", ".join(LABELS[status] for status in Status if status in sources), LABELS[target])
        for change, (sources, target) in TRANSITIONS.items()
    ]


@pytest.mark.parametrize("page", sorted(path.relative_to(DOCS).as_posix() for path in DOCS.rglob("*.md")))
def test_links_between_pages_lead_somewhere(page):
    links = re.findall(r"\]\((?!https?:|#|mailto:)([^)#]+)", (DOCS / page).read_text())
    assert [link for link in links if not (DOCS / page).parent.joinpath(link).exists()] == []


def test_the_page_of_settings_has_each_key_with_its_default():
    rows = re.findall(r"^\| `([A-Z_]+)` \| `(.+?)` \|", (DOCS / "settings.md").read_text(), re.MULTILINE)
    told = {key: default if key == "SERIALIZER" else ast.literal_eval(default) for key, default in rows}
    assert told == {key: getattr(conf.Settings(), name) for key, name in conf.KEYS.items()}


def test_the_page_of_workers_has_each_option_of_the_command():
    parser = ArgumentParser(add_help=False)
    add_arguments(parser)
    known = {option for action in parser._actions for option in action.option_strings}
    shown = re.findall(r"`(--[a-z-]+)`", (DOCS / "workers.md").read_text())
    assert set(shown) == known - {"--child"}
