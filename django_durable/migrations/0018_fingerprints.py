from django.db import migrations, models

from django_durable.migrations._schema import RunStatements


class Migration(migrations.Migration):
    dependencies = [
        ("durable", "0017_formats"),
    ]

    operations = [
        RunStatements("set_lock_timeout", "set_lock_timeout"),
        migrations.AddField(
            model_name="stepoutput",
            name="fingerprints",
            field=models.TextField(db_comment="Of an enqueue: hashes of its arguments, as JSON", null=True),
        ),
        RunStatements("set_lock_timeout", "set_lock_timeout"),  # runs first when migrating backwards
    ]
