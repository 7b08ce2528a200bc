from django.db import migrations

from django_durable.migrations._schema import RunStatements


class Migration(migrations.Migration):
    """Replace durable_enqueue with one that shares the INSERT of the Python code; it writes the same rows."""

    dependencies = [
        ("durable", "0014_rights_of_commands"),
    ]

    operations = [
        RunStatements("create_functions", "set_lock_timeout"),
    ]
