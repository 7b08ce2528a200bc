"""Each attempt of a step gets the stored files of its instances unopened."""

from __future__ import annotations

import pytest
from django.core.files import File
from django.core.files.base import ContentFile
from django.db import models

from django_durable import step
from tests.workflows.instances.steps import (
    RETRIED,
    evaluate,
    fail_once,
    perform,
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
    [
        lambda document: document.file.size,
        lambda document: document.file.open().close(),
        lambda document: [
            document.file.save("new.txt", ContentFile(b"invoice"), save=False),
            document.file.size,
        ],
        lambda document: [document.file.size, type(document).objects.all().delete()],
    ],
    ids=["touched", "closed", "unsaved name", "deleted row"],
)
def test_each_attempt_reads_the_whole_file(execute, documents, read, prepare):
    def body(account):
        document = documents.get()
        step(name="prepare")(prepare)(document)
        return read(document), read(document)

    assert execute(body) == (b"invoice", b"invoice")


def test_the_caller_of_a_step_keeps_its_position(execute, documents, read):
    def body(account):
        document = documents.get()
        with document.file.open():
            return document.file.read(2), read(document), document.file.read()

    assert execute(body) == (b"in", b"invoice", b"voice")


def test_a_new_file_with_the_old_name_is_an_unsaved_change(execute, documents, read):
    def body(account):
        document = documents.get()
        document.file = File(ContentFile(b"corrected"), "invoice.txt")
        perform(document, "account.save()")
        return read(document)

    assert execute(body) == b"corrected"


def test_a_step_uses_a_file_in_the_mode_in_which_its_caller_has_opened_it(execute, documents):
    def body(account):
        document = documents.get()
        document.file.open().close()
        with document.file.open("wb"):
            perform(document, "account.file.write(b'a')")
            perform(document, "account.file.write(b'b')")
        with document.file.open("r"):
            return evaluate(document, "account.file.read()")

    assert execute(body) == "ab"


def test_a_step_does_not_inherit_the_mode_of_an_earlier_step(execute, documents, read, request):
    def body(account):
        document = documents.get()
        step(name="open")(lambda row: request.addfinalizer(row.file.open("r").close))(document)
        return read(document)

    assert execute(body) == b"invoice"
