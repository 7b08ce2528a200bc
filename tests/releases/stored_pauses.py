"""The workflow that is paused by name in the dumps from 0.6.0 on. Leave it as it is."""

from django_durable import recv, workflow
from tests.releases.stored_features import record

QUEUE = "newsletters"
NAME = "stored.newsletter"


@workflow(name=NAME)
def newsletter(issue):
    record(f"write {issue}")
    recv()
    return record(f"mail {issue}")
