from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, ReplaceFunctions, RunStatements


class Migration(OnlineMigration):
    """Let a timeout reach the descendants of a run, and a resume find those that were stopped with it."""

    dependencies = [
        ("durable", "0052_index_of_stopped_runs"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        migrations.AddField(
            model_name="workflowstatus",
            name="cancelled_at",
            field=models.DateTimeField(
                db_comment="The same for all runs that one cancel or timeout has stopped",
                editable=False,
                null=True,
            ),
        ),
        ReplaceFunctions("eb83e2970304"),
    ]
