"""The commands of this page run against a real second database in `test_command_blocks.py`."""

from __future__ import annotations

import pytest

from django_durable import control
from django_durable.models import Queue
from django_durable.testing import drain


@pytest.fixture
def page(load_page):
    return load_page("guides/databases.md")


def test_a_step_starts_a_run_that_is_no_child_and_gets_its_reply(page, tmp_path):
    Queue.objects.set("imports")
    (tmp_path / "rows.csv").write_text("a\nb\n")
    run = page.onboard.enqueue(str(tmp_path / "rows.csv"))
    drain()
    assert run.result() == 2
    assert control.list_workflows(has_parent=True) == []


def test_failed_runs_are_listed_in_the_chosen_database(page, monkeypatch):
    use_database = control.use_database
    monkeypatch.setattr(control, "use_database", lambda alias: use_database({"bulk": "default"}[alias]))
    Queue.objects.set("imports")
    run = page.import_file.enqueue("missing.csv", "nobody")
    drain()
    page.run_snippet("use_database")
    assert [row.id for row in page.failed] == [run.id]
