import pytest
from django.utils.module_loading import import_string

from django_durable.logs import BackgroundEmailHandler
from django_durable.tracing import TraceContext

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("production/monitoring.md")


def test_failures_are_emailed_in_the_background(page):
    page.run_snippet("LOGGING")  # tests/worker/test_daily_loop.py starts workers with this setting.
    (name,) = page.LOGGING["loggers"]["django_durable"]["handlers"]
    assert import_string(page.LOGGING["handlers"][name]["class"]) is BackgroundEmailHandler


def test_the_setting_for_traces_names_the_context_hook(page):
    page.run_snippet("TraceContext")
    assert [import_string(path) for path in page.DURABLE["CONTEXT"]] == [TraceContext]
