from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    """Remember that a deploy has removed a schedule, so that it starts afresh if another restores it."""

    dependencies = [
        ("durable", "0056_attribute_values"),
    ]

    operations = [
        migrations.AddField(
            model_name="schedule",
            name="removed_at",
            field=models.DateTimeField(
                db_comment="When migrate missed its declaration, but kept it for running workers",
                editable=False,
                null=True,
            ),
        ),
    ]
