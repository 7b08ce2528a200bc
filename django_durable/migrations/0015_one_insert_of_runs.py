from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Repeat the script of 0013 for databases that were migrated between two releases."""

    dependencies = [
        ("durable", "0014_rights_of_commands"),
    ]

    operations = [
        RunStatements("0013_functions", None),
    ]
