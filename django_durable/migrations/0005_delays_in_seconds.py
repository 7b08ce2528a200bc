from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Recreate the SQL functions of migration 0001, which are outdated in pre-release databases."""

    dependencies = [
        ("durable", "0004_rare_ends"),
    ]

    operations = [
        RunStatements("0001_functions", None),
    ]
