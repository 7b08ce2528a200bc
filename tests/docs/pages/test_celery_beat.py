from __future__ import annotations

from unittest.mock import Mock

from django_durable import enqueue_by_name
from django_durable.testing import drain


def test_the_name_of_the_celery_task_finds_the_workflow(load_page):
    page = load_page("guides/celery-beat.md", reports=Mock())
    enqueue_by_name("shop.tasks.clean_up")
    drain()
    page.reports.delete_old.assert_called_once_with()
