from __future__ import annotations

import pytest
from django.contrib.auth.models import User

from django_durable.testing import drain, shift


@pytest.mark.parametrize(("name", "skipped"), [("activate_some", ["b", "d"]), ("activate_all", [])])
def test_a_workflow_that_queries_outside_a_step_skips_rows_when_it_is_replayed(
    load_page, caplog, name, skipped
):
    page = load_page("concepts.md")
    User.objects.bulk_create(User(username=letter, is_active=False) for letter in "abcd")
    run = getattr(page, name).enqueue()
    for _ in range(5):
        drain()
        shift(60)
    assert run.status == "SUCCESS"
    assert sorted(User.objects.filter(is_active=False).values_list("username", flat=True)) == skipped
    assert caplog.text.count("with other arguments") == bool(skipped)
    caplog.clear()  # This example is wrong on purpose.
