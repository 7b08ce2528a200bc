"""Errors with a masked request or a cut list, in the dumps from 0.10.0 on. Leave them as they are."""

import requests

from django_durable import recv, step, workflow
from tests.releases.stored_features import perform

QUEUE = "errors"
URL = "https://bank.example/login"


class RowsRejected(Exception):
    pass


@step
def log_in():
    perform("log in")
    request = requests.Request(
        "POST", URL, headers={"Partner-Key": "dummy key"}, data={"user": "ann", "password": "dummy password"}
    )
    raise requests.ConnectionError("refused", request=request.prepare())


@workflow(name="stored.sign_in")
def sign_in():
    try:
        log_in()
    except requests.ConnectionError:
        recv()
        raise


@workflow(name="stored.import_rows")
def import_rows(count):
    raise RowsRejected("bad rows", list(range(count)))
