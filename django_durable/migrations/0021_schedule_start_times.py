from django.db import migrations, models
from django.db.models.functions import Now

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0020_unique_calls"),
    ]

    operations = [
        migrations.AddField(
            model_name="schedule",
            name="origin",
            field=models.DateTimeField(
                db_comment="Instant from which the interval counts; null: 1970", editable=False, null=True
            ),
        ),
        migrations.AddField(
            model_name="schedule",
            name="starts_after",
            field=models.DateTimeField(
                db_comment="When its timing last changed; only later occurrences get a run",
                db_default=Now(),
                editable=False,
            ),
        ),
    ]
