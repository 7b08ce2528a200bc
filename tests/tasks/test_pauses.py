"""Pausing a Django task by its name."""

import pytest

from django_durable import control
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


def test_a_paused_task_stays_ready_until_it_is_resumed(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import add

    control.pause_workflows(add.module_path)
    result = add.enqueue(1, other=2)
    drain()
    result.refresh()
    assert result.status == "READY"
    control.unpause_workflows(add.module_path)
    drain()
    result.refresh()
    assert result.return_value == 3
