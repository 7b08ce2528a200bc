from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    """Record which limits the settings declare, and since when an ordered run has had its turn."""

    dependencies = [
        ("durable", "0044_strict_runs"),
    ]

    operations = [
        RunStatements("lock_runs", None),
        migrations.AddField(
            model_name="limit",
            name="code_owned",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name="turn",
            name="granted_at",
            field=models.DateTimeField(db_comment="When a worker gave it the turn", null=True),
        ),
    ]
