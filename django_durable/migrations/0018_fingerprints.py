from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0017_formats"),
    ]

    operations = [
        migrations.AddField(
            model_name="stepoutput",
            name="fingerprints",
            field=models.TextField(db_comment="Of an enqueue: hashes of its arguments, as JSON", null=True),
        ),
    ]
