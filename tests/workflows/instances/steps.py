"""Steps that read and change rows in the way that a test tells them to."""

from __future__ import annotations

import copy
import pickle

from django.db import connection
from django.db.models import F
from django.forms import model_to_dict
from django.test.utils import CaptureQueriesContext

from django_durable import step, step_context
from tests.testapp.models import Account, Owner

NAMES = {"Account": Account, "F": F, "connection": connection}
NAMES |= {"copy": copy, "model_to_dict": model_to_dict, "pickle": pickle}
RETRIED = {"max_attempts": 2, "interval": 0}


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
