from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Make the SQL functions reject the same ids as Python does, in every locale."""

    dependencies = [
        ("durable", "0018_fingerprints"),
    ]

    operations = [
        RunStatements("0019_check_identifier", "0013_functions"),
    ]
