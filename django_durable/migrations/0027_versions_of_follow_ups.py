from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0026_limit_patterns"),
    ]

    operations = [
        migrations.AddField(
            model_name="undo",
            name="idempotency_key",
            field=models.TextField(db_comment="Of the call to undo; null before 0.4.0", null=True),
        ),
    ]
