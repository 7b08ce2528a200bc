"""The timers of the previous release share the tables with runs that take turns."""

from __future__ import annotations

import pytest

from django_durable import control
from django_durable.models.queue import HELD_UNTIL
from django_durable.testing import drain, shift
from tests.lifecycle.workers import until
from tests.releases.mixed.workflows import once
from tests.releases.old_code import PREVIOUS
from tests.releases.test_mixed_releases import worker  # noqa: F401

pytestmark = pytest.mark.django_db(transaction=True)


def test_a_worker_of_the_previous_release_neither_skips_nor_loses_a_turn(worker):  # noqa: F811
    ordered = once.using(limit_key="k", ordered=True)
    first = ordered.using(delay=3600, expires_in=7200).enqueue()
    second, third = ordered.enqueue(), ordered.enqueue()
    drain()
    shift(7200)
    control.set_delay(third, delay=0)
    with worker(PREVIOUS):
        until(lambda: first.status == "CANCELLED" and third.record.delay_until == HELD_UNTIL)
    assert drain() == 2
    assert second.record.completed_at < third.record.started_at
