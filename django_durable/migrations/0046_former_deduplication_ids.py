from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Let an ended run remember its deduplication id."""

    dependencies = [
        ("durable", "0045_declared_limits_and_turn_times"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        migrations.AddField(
            model_name="workflowstatus",
            name="former_deduplication_id",
            field=models.TextField(
                db_comment="Given up when the run ended, and taken again by a restart",
                editable=False,
                null=True,
            ),
        ),
    ]
