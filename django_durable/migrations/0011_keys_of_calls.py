from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    """Add `StepOutput.key`, which matches a replayed call with its recorded result."""

    dependencies = [
        ("durable", "0010_schedules_that_fire"),
    ]

    operations = [
        migrations.AddField(
            model_name="stepoutput",
            name="key",
            field=models.TextField(
                db_comment="Which task called, or the key given; null: the number tells", null=True
            ),
        ),
    ]
