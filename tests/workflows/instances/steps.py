"""Steps that read and change rows in the way that a test tells them to."""

import copy
import pickle
from uuid import uuid4

import pytest
from django.db import connection
from django.db.models import F
from django.forms import model_to_dict
from django.test.utils import CaptureQueriesContext

from django_durable import step, step_context, workflow
from django_durable.models import WorkflowStatus
from django_durable.payloads.serializer import decode_error
from django_durable.testing import drain
from tests.testapp.models import Account, Owner

NAMES = {"Account": Account, "F": F, "connection": connection}
NAMES |= {"copy": copy, "model_to_dict": model_to_dict, "pickle": pickle}
RETRIED = {"max_attempts": 2, "interval": 0}

strict_only = pytest.mark.parametrize("execute", ["strict"], indirect=True)
lazy_only = pytest.mark.parametrize("execute", ["strict", "lenient"], indirect=True)
lenient_only = pytest.mark.parametrize("execute", ["lenient", "queried"], indirect=True)


def start(function, *args, is_lenient=False, replay=True):
    """Execute a function as a workflow, and return its run. A lenient one has begun under 0.11.0."""
    run = workflow(name="rows.body")(function).enqueue(*args)
    if is_lenient:
        WorkflowStatus.objects.filter(pk=run.id).update(rules=None, is_strict=False, last_executor=uuid4())
    drain(replay=replay)
    return run


def raise_refusal(run):
    """Raise the error with which a run is waiting."""
    raise decode_error(WorkflowStatus.objects.values_list("error", flat=True).get(pk=run.id))


def fail_once():
    if step_context().attempt == 1:
        raise ConnectionError


@step
def change(model="Account", **values):
    """Change the rows without an instance, as another process would."""
    {"Account": Account, "Owner": Owner}[model].objects.update(**values)


@step
def evaluate(account, expression):
    return eval(expression, NAMES | {"account": account})


@step
def perform(account, statement):
    exec(statement, NAMES | {"account": account})


@step
async def aevaluate(account, expression):
    return eval(expression, NAMES | {"account": account})


def count_queries(call):
    """Return how often a function reads the tables of the tests' models."""
    with CaptureQueriesContext(connection) as queries:
        call()
    return sum('FROM "testapp_' in query["sql"] for query in queries)
