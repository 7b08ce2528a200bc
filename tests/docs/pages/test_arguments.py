from fractions import Fraction
from unittest.mock import patch

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile

from django_durable import retrieve, workflow
from django_durable.exceptions import NotSerializable, ReferenceLost
from django_durable.payloads import supported_types
from django_durable.testing import drain
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    with patch.dict(supported_types.BY_TAG), patch.dict(supported_types.FAMILIES):  # It registers a codec.
        yield load_page("tasks/arguments.md")


def test_a_model_argument_is_reloaded_from_the_database_when_the_run_executes(page, mailoutbox):
    user = User.objects.create(username="ada", first_name="Ada", email="ada@example.org")
    user.first_name = "Unsaved"
    page.run_snippet("send_reminder.enqueue", user=user)
    User.objects.update(first_name="Augusta")
    drain()
    assert mailoutbox[0].body == "Augusta, please pay 19.90 by 15 March."


def test_a_run_fails_if_the_row_of_its_model_argument_was_deleted(page):
    result = page.send_reminder.enqueue(User.objects.create(username="ada"), 5, None)
    User.objects.all().delete()
    drain()
    with pytest.raises(ReferenceLost):
        retrieve(result.id).result()


def test_unsaved_instances_querysets_and_uploads_are_rejected(page):
    for value in (User(), User.objects.all(), SimpleUploadedFile("a.csv", b"")):
        with pytest.raises(NotSerializable):
            page.send_reminder.enqueue(value, 5, None)
        with pytest.raises(NotSerializable):
            echo.enqueue(value)


def test_a_task_converts_tuples_and_bytes_but_a_workflow_keeps_them(page):
    value = [(1, 2), b"a", {3}, Fraction(1, 3)]
    result = page.send_reminder.enqueue(value, 5, None)
    assert retrieve(result.id).arguments()["user"] == [[1, 2], "a", {3}, Fraction(1, 3)]
    assert echo.enqueue(value).arguments()["args"] == (value,)


def test_an_argument_of_a_registered_custom_type_is_restored(page):
    @workflow
    def double(number):
        return 2 * number

    run = double.enqueue(Fraction(1, 3))
    drain()
    assert run.result() == Fraction(2, 3)
