from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0038_priorities_of_woken_runs"),
    ]

    operations = [
        migrations.AddField(
            model_name="executor",
            name="team",
            field=models.TextField(
                db_comment="Workers with the same value take turns to look for work", null=True
            ),
        ),
    ]
