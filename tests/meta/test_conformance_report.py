"""The conformance run names the suites that it leaves out."""

from __future__ import annotations

import pytest

from tests.conformance import __main__ as conformance


@pytest.mark.parametrize("has_tasks", [True, False])
@pytest.mark.parametrize("has_wagtail", [True, False])
def test_a_suite_that_did_not_run_is_named(monkeypatch, capsys, has_tasks, has_wagtail):
    monkeypatch.setattr(conformance, "write_suites", list)
    monkeypatch.setattr(conformance, "run", lambda *_: 0)
    monkeypatch.setattr(conformance, "find_spec", lambda _: has_wagtail)
    monkeypatch.setattr(conformance, "DJANGO_HAS_TASKS", has_tasks)
    conformance.main()
    told = capsys.readouterr().out
    assert ("NOT RUN: Django" in told, "NOT RUN: Wagtail" in told) == (not has_tasks, not has_wagtail)
