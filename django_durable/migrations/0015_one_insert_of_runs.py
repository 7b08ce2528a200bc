from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Recreate the SQL functions of migration 0013, in case a database got an unreleased version of them."""

    dependencies = [
        ("durable", "0014_rights_of_commands"),
    ]

    operations = [
        RunStatements("0013_functions", None),
    ]
