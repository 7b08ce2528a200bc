from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0040_counts_beside_sleeping_runs"),
    ]

    operations = [
        migrations.AddField(
            model_name="schedule",
            name="inherited",
            field=models.JSONField(
                db_comment="Of a task: its decorator's options when the row was written",
                editable=False,
                null=True,
            ),
        ),
    ]
