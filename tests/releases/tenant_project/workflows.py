"""The workflow of a tenant that is in the dumps from 0.6.0 on. Leave it as it is."""

from django.db import connection

from django_durable import recv, step, workflow


@step
def read_schema():
    with connection.cursor() as cursor:
        cursor.execute("SELECT current_schema()")
        return cursor.fetchone()[0]


@workflow(name="stored.report_schemas")
def report_schemas():
    before = read_schema()
    recv()
    return [before, read_schema()]
