from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    """Keep the names of a schedule's positional arguments, so that redaction survives a new signature."""

    dependencies = [
        ("durable", "0054_indexes_of_cancelled_runs"),
    ]

    operations = [
        migrations.AddField(
            model_name="schedule",
            name="parameters",
            field=models.JSONField(
                db_comment="Names of the positional arguments when the input was written",
                editable=False,
                null=True,
            ),
        ),
    ]
