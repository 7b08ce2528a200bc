from django_durable.migrations._schema import OnlineMigration, ReplaceFunctions


class Migration(OnlineMigration):
    """Wake a run that has kept its place in the limits while it waited for other code."""

    dependencies = [
        ("durable", "0050_rules_of_runs"),
    ]

    operations = [
        ReplaceFunctions("5b17c17001e0"),
    ]
