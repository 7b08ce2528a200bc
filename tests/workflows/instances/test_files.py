"""Each attempt of a step gets the stored files of its instances unopened."""

import pytest
from django.core.files import File
from django.core.files.base import ContentFile
from django.db import models

from django_durable import step
from django_durable.exceptions import UnsavedChanges
from tests.workflows.instances.steps import (
    RETRIED,
    fail_once,
    start,
)

pytestmark = pytest.mark.django_db


@pytest.fixture
def documents(create_model, settings, tmp_path):
    settings.MEDIA_ROOT = tmp_path
    model = create_model(file=models.FileField())
    model.objects.create(file=ContentFile(b"invoice", "invoice.txt"))
    return model.objects


@pytest.fixture
def read(request):
    @step(**RETRIED)
    def read(document):
        content = document.file.read()
        request.addfinalizer(document.file.close)
        fail_once()
        return content

    return read


@pytest.mark.parametrize(
    "prepare",
    [lambda document: document.file.size, lambda document: document.file.open("r").close()],
    ids=["touched", "opened as text"],
)
def test_each_attempt_reads_the_whole_file(documents, read, prepare):
    def body(document):
        step(name="prepare")(prepare)(document)
        return read(document), read(document)

    assert start(body, documents.get()).result() == (b"invoice", b"invoice")


def test_each_attempt_reads_the_whole_file_of_an_instance_that_a_lenient_run_has_queried(documents, read):
    run = start(lambda: [read(document := documents.get()), read(document)], is_lenient=True)
    assert run.result() == [b"invoice", b"invoice"]


def test_the_next_step_reads_a_file_that_has_been_saved(documents, read):
    @step
    def correct(document):
        document.file.save("invoice.txt", ContentFile(b"corrected"))

    assert start(lambda row: correct(row) or read(row), documents.get()).result() == b"corrected"


@pytest.mark.parametrize(
    "change",
    [
        lambda document: document.file.save("new.txt", ContentFile(b"corrected"), save=False),
        lambda document: setattr(document, "file", File(ContentFile(b"corrected"), "invoice.txt")),
    ],
    ids=["new name", "old name"],
)
def test_a_new_file_is_an_unsaved_change(documents, change):
    with pytest.raises(UnsavedChanges, match=r"changed \S+\.file "):
        start(lambda row: step(name="change")(change)(row), documents.get()).result()
