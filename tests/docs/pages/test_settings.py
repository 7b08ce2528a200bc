from datetime import timedelta
from io import StringIO

import pytest

from django_durable import Status, control, workflow
from django_durable.testing import drain, shift
from tests.support.commands import call_confirmed

pytestmark = pytest.mark.slow


def test_each_status_has_its_own_retention_and_one_without_any_is_kept_forever(db, settings):
    settings.DURABLE = {"RETENTION": {"succeeded": timedelta(days=7), "failed": timedelta(days=30)}}

    @workflow
    def invert(number):
        return 1 / number

    invert.enqueue(0)
    invert.enqueue(1)
    invert.enqueue(2).cancel()
    drain()
    for days, kept in [(8, {Status.FAILED, Status.CANCELLED}), (23, {Status.CANCELLED})]:
        shift(timedelta(days=days))
        call_confirmed("durable_prune", stdout=StringIO())
        assert set(control.counts()) == kept
