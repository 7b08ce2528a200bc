from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, ReplaceFunctions, RunStatements


class Migration(OnlineMigration):
    """Record which release's rules each run has."""

    dependencies = [
        ("durable", "0049_workers_from_0_12"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        migrations.AddField(
            model_name="workflowstatus",
            name="rules",
            field=models.SmallIntegerField(
                db_comment="Format of the oldest release that has executed the run, whose rules it keeps",
                editable=False,
                null=True,
            ),
        ),
        RunStatements(None, "0050_drop_trigger"),
        ReplaceFunctions("d4c87b4848e3"),
    ]
