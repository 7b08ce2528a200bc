from unittest.mock import Mock

import pytest
from django.tasks import task_backends

from django_durable import control, workflow_id
from django_durable.exceptions import SoftTimeout
from django_durable.testing import drain

pytestmark = pytest.mark.slow

COOPERATIVE = """
# shop/tasks.py
from django_durable import cancelled
from django_durable.tasks import task
from shop import carriers


@task(timeout=600)
def print_labels(parcel_ids):
    for parcel_id in parcel_ids:
        if cancelled():
            return
        carriers.print_label(parcel_id)
"""


@pytest.fixture
def page(load_page):
    return load_page("tasks/time-limits.md", exports=Mock(), imports=Mock())


def test_the_example_task_marks_its_import_as_failed_on_a_soft_timeout(page):
    page.imports.run.side_effect = SoftTimeout
    result = page.import_products.enqueue(7)
    drain()
    page.imports.mark_failed.assert_called_once_with(7)
    assert page.import_products.get_result(result.id).status == "FAILED"


@pytest.mark.parametrize(("is_cancelled", "labels"), [(False, 2), (True, 1)])
def test_a_task_can_stop_early_if_its_run_is_cancelled(load_code, monkeypatch, is_cancelled, labels):
    page = load_code(COOPERATIVE, carriers=Mock())
    monkeypatch.setattr("django_durable.workflows.calls.events.INTERVAL", 0)  # between two checks
    page.carriers.print_label.side_effect = lambda parcel: is_cancelled and control.cancel(workflow_id())
    result = page.print_labels.enqueue([1, 2])
    drain()
    assert page.carriers.print_label.call_count == labels
    result.refresh()
    assert result.status == ("FAILED" if is_cancelled else "SUCCESSFUL")


def test_the_example_settings_for_task_limits_are_valid(page, settings):
    settings.TASKS = page.TASKS
    assert list(task_backends["default"].check()) == []
