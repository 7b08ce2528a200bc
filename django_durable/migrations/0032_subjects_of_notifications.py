from django.db import migrations

from django_durable.migrations._schema import RunStatements


class Migration(migrations.Migration):
    dependencies = [
        ("durable", "0031_runs_about_rows"),
    ]

    operations = [
        # Reversing runs 0013_functions, which also restores a function that 0019 has replaced since.
        RunStatements(None, "0019_check_identifier"),
        RunStatements("0032_functions", "0013_functions"),
    ]
