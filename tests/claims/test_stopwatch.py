"""Only the time that a query takes the server counts toward turning cursors on."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from django_durable.claims import cursors


@pytest.mark.parametrize(
    ("passed", "others", "counted"),
    [(0.01, 0, 0.01), (0.01, 0.009, 0.001), (0.01, 0.02, 0), (0.2, 0.2, 0.17)],
)
def test_the_work_of_other_threads_is_left_out_up_to_a_bound(monkeypatch, passed, others, counted):
    clocks = {"monotonic": passed, "thread_time": 0.001, "process_time": 0.001 + others}
    fake = SimpleNamespace(**{name: iter([5, 5 + more]).__next__ for name, more in clocks.items()})
    monkeypatch.setattr(cursors, "time", fake)
    assert cursors.Stopwatch().seconds == pytest.approx(counted)
