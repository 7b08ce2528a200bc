from __future__ import annotations

from unittest.mock import Mock

from django_durable import enqueue_by_name
from django_durable.testing import drain


def test_a_workflow_can_be_enqueued_by_its_former_celery_task_name(load_page):
    page = load_page("guides/celery-beat.md", reports=Mock())
    enqueue_by_name("shop.tasks.clean_up")
    drain()
    page.reports.delete_old.assert_called_once_with()
