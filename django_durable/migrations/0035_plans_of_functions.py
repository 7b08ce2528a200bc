from django_durable.migrations._schema import CreateFunctions, OnlineMigration


class Migration(OnlineMigration):
    """Install the functions and triggers, for a project's migrations that enqueue runs after this one."""

    dependencies = [
        ("durable", "0034_unambiguous_indexes"),
    ]

    operations = [
        CreateFunctions(),
    ]
