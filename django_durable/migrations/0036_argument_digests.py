from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0035_plans_of_functions"),
    ]

    operations = [
        migrations.AddField(
            model_name="stepoutput",
            name="digest",
            field=models.TextField(db_comment="Of a step: a keyed hash of its arguments", null=True),
        ),
    ]
