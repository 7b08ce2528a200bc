from __future__ import annotations

import pytest
from django.utils import translation

from django_durable import workflow
from django_durable.models import WorkflowStatus
from django_durable.testing import drain


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("stored", "active"), [("pt-br", "pt-br"), ("../../elsewhere", "en-us"), (["de"], "en-us")]
)
def test_a_stored_language_is_used_only_if_it_is_a_language_code(stored, active):
    @workflow(name="language")
    def language():
        return translation.get_language()

    run = language.enqueue()
    WorkflowStatus.objects.filter(pk=run.id).update(headers={"language": stored})
    drain()

    assert run.result() == active
