from django_durable.migrations._schema import OnlineMigration, ReplaceFunctions, RunStatements


class Migration(OnlineMigration):
    """Deny a lease to the workers before 0.12.0."""

    dependencies = [
        ("durable", "0048_templates_of_schedules"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        ReplaceFunctions("3be8ed5d8381"),
    ]
