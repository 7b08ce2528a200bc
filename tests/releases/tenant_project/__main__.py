"""`begin` leaves a waiting run for each of two tenants.

`finish` drops the schema of one, continues both runs, and prints their outcomes as JSON.
"""

import json
import os
import sys
from contextlib import contextmanager

import django
from django.core.management import call_command
from django.db import connection

QUEUE = "tenants"
SCHEMAS = ("acme", "gone")


@contextmanager
def create_tenants():
    """Create the tenants for the length of the block. The dump doesn't include them."""
    from tests.releases.tenant_project.models import Client

    with connection.schema_editor() as editor:
        editor.create_model(Client)
        for schema in SCHEMAS:
            editor.execute(f"CREATE SCHEMA {schema}")
    Client.objects.bulk_create(Client(schema_name=schema) for schema in SCHEMAS)
    yield
    connection.set_schema_to_public()
    with connection.schema_editor() as editor:
        editor.delete_model(Client)
        editor.execute(f"DROP SCHEMA IF EXISTS {', '.join(SCHEMAS)}")


def begin():
    from django_tenants.utils import schema_context

    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.tenant_project.workflows import report_schemas

    Queue.objects.set(QUEUE)
    for schema in SCHEMAS:
        with schema_context(schema):
            report_schemas.using(queue=QUEUE, id=f"tenant {schema}").enqueue()
    with freeze():
        drain(QUEUE)


def finish():
    from django_durable import retrieve, send
    from django_durable.exceptions import TenantNotFound

    with connection.cursor() as cursor:
        cursor.execute("DROP SCHEMA gone")
    for schema in SCHEMAS:
        send(f"tenant {schema}", None)
    call_command("run_queues", "--burst", "--no-scheduler", f"--queue={QUEUE}", "-v0")
    outcomes = {}
    for schema in SCHEMAS:
        try:
            outcomes[schema] = retrieve(f"tenant {schema}").result(timeout=0)
        except TenantNotFound as error:
            outcomes[schema] = type(error).__name__
    print(json.dumps(outcomes))


if __name__ == "__main__":
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.releases.tenant_project.settings"
    django.setup()
    with create_tenants():
        {"begin": begin, "finish": finish}[sys.argv[1]]()
