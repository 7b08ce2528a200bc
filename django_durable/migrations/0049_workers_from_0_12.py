from django_durable.migrations._schema import OnlineMigration, ReplaceFunctions, RunStatements


class Migration(OnlineMigration):
    """Deny a lease to the workers before 0.12.0, and keep those of 0.12.0 from frozendicts."""

    dependencies = [
        ("durable", "0048_templates_of_schedules"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        ReplaceFunctions("837aaabff17d"),
    ]
