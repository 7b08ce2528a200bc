from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0015_one_insert_of_runs"),
    ]

    operations = [
        migrations.AddField(
            model_name="executor",
            name="is_worker",
            field=models.BooleanField(
                db_comment="False for a process that only executes start()", db_default=True, default=True
            ),
        ),
        migrations.AddField(
            model_name="workflowstatus",
            name="deadline_before_claim",
            field=models.DateTimeField(
                db_comment="Restored if the worker releases the run unstarted", editable=False, null=True
            ),
        ),
        migrations.AddField(
            model_name="workflowstatus",
            name="version_before_claim",
            field=models.TextField(
                db_comment="Restored if the worker releases the run unstarted", editable=False, null=True
            ),
        ),
    ]
