from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Tell the runs that begin under the rules of 0.12.0 from those that an earlier release has begun."""

    dependencies = [
        ("durable", "0043_no_old_workers"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        migrations.AddField(
            model_name="workflowstatus",
            name="is_strict",
            field=models.BooleanField(
                db_comment="Whether a worker of 0.12.0 or later has begun the run",
                db_default=False,
                editable=False,
            ),
        ),
    ]
