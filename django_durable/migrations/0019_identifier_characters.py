from django.db import migrations

from django_durable.migrations._schema import RunStatements


class Migration(migrations.Migration):
    """Make the SQL functions reject the same ids as Python does, in every locale."""

    dependencies = [
        ("durable", "0018_fingerprints"),
    ]

    operations = [
        RunStatements("create_functions", "set_lock_timeout"),
    ]
