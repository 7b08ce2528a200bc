from types import SimpleNamespace

import pytest

from django_durable.testing import assert_enqueued
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


def test_the_job_is_saved_with_the_user(load_page):
    page = load_page("overview.md", tasks=SimpleNamespace(send_welcome=echo))
    page.run_snippet("create_user")
    assert_enqueued(echo, page.user.email)
