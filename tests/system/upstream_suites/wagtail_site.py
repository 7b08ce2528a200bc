"""A worker runs Wagtail's tasks, which use the django-tasks backport."""

from pathlib import Path
from typing import Any

import pytest

from django_durable.models import WorkflowStatus
from django_durable.testing import drain


@pytest.mark.django_db
def test_a_worker_indexes_an_image_and_removes_the_file_of_a_deleted_one(
    django_capture_on_commit_callbacks: Any,
) -> None:
    from wagtail.images.models import Image
    from wagtail.images.tests.utils import get_test_image_file

    with django_capture_on_commit_callbacks(execute=True):
        image = Image.objects.create(title="A runway", file=get_test_image_file())
    assert drain() > 0
    path = Path(image.file.path)
    with django_capture_on_commit_callbacks(execute=True):
        image.delete()
    assert path.exists()
    assert drain() > 0
    assert not path.exists()
    ended = dict(WorkflowStatus.objects.values_list("name", "status"))
    assert {
        "wagtail.tasks.update_reference_index_task",
        "wagtail.tasks.delete_file_from_storage_task",
    } <= ended.keys()
    assert set(ended.values()) == {"SUCCESS"}
