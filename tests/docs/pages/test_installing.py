import pytest
from django.apps import apps
from django.tasks import task_backends

from django_durable.tasks import DurableBackend

pytestmark = pytest.mark.slow


def test_the_settings_install_the_app_and_its_task_backend(load_page, settings):
    page = load_page("installing.md")
    settings.TASKS = page.TASKS
    assert apps.is_installed(*page.INSTALLED_APPS)
    assert isinstance(task_backends["default"], DurableBackend)
    assert list(task_backends["default"].check()) == []
