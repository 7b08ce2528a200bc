from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Repeat the script of 0001 for databases that were created before the first release."""

    dependencies = [
        ("durable", "0005_delays_in_seconds"),
    ]

    operations = [
        RunStatements("0001_functions", None),
    ]
