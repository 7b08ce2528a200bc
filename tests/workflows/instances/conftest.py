import inspect

import pytest
from django.apps import apps
from django.db import connection
from django.db.models import Model
from django.test.utils import isolate_apps

from django_durable import Status
from tests.testapp.models import Account, Owner
from tests.workflows.instances.steps import raise_refusal, start


@pytest.fixture
def account():
    return Account.objects.create(owner=Owner.objects.create(name="ada"))


@pytest.fixture(params=["strict", "lenient", "queried"])
def execute(request, account):
    """Return a function that executes a body with the account. A lenient run may have queried it itself."""

    def execute(body, **options):
        is_argument = request.param != "queried"

        async def async_body(given):
            return await body(given if is_argument else await Account.objects.aget(pk=account.pk))

        def sync_body(given):
            return body(given if is_argument else Account.objects.get(pk=account.pk))

        function = async_body if inspect.iscoroutinefunction(body) else sync_body
        run = start(
            function, account if is_argument else None, is_lenient=request.param != "strict", **options
        )
        return raise_refusal(run) if run.status == Status.DELAYED else run.result(timeout=0)

    return execute


@pytest.fixture
def create_model(db, monkeypatch):
    """Return a function that declares a model with these fields, and creates its table for this test."""

    def create_model(**fields):
        with isolate_apps("tests.testapp"):
            model = type("Temporary", (Model,), {"__module__": "tests.testapp.models", **fields})
        with connection.schema_editor() as editor:
            editor.create_model(model)
        monkeypatch.setitem(apps.all_models["testapp"], "temporary", model)
        return model

    return create_model
