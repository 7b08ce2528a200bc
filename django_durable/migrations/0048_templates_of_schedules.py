from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    """Let the keys that using() has given a task's schedule follow its arguments."""

    dependencies = [
        ("durable", "0047_submissions"),
    ]

    operations = [
        migrations.AddField(
            model_name="schedule",
            name="templates",
            field=models.JSONField(
                db_comment="Of a task: the options of using() from which its keys were derived",
                editable=False,
                null=True,
            ),
        ),
    ]
