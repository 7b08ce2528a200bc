from __future__ import annotations

import inspect

import pytest
from django.db import connection
from django.db.models import Model
from django.test.utils import isolate_apps

from django_durable import workflow
from django_durable.testing import drain
from tests.testapp.models import Account, Owner


@pytest.fixture
def account():
    return Account.objects.create(owner=Owner.objects.create(name="ada"))


@pytest.fixture(params=["argument", "queried"])
def execute(request, account):
    """Return a function that executes a body with the account, as an argument or from its own query."""

    def execute(body):
        is_argument = request.param == "argument"

        async def async_body(given):
            return await body(given if is_argument else await Account.objects.aget(pk=account.pk))

        def sync_body(given):
            return body(given if is_argument else Account.objects.get(pk=account.pk))

        function = async_body if inspect.iscoroutinefunction(body) else sync_body
        run = workflow(name="rows.body")(function).enqueue(account if is_argument else None)
        drain()
        return run.result(timeout=0)

    return execute


@pytest.fixture
def create_model(db):
    """Return a function that declares a model with these fields, and creates its table for this test."""

    def create_model(**fields):
        with isolate_apps("tests.testapp"):
            model = type("Temporary", (Model,), {"__module__": "tests.testapp.models", **fields})
        with connection.schema_editor() as editor:
            editor.create_model(model)
        return model

    return create_model
