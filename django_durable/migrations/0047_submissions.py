from django.db import migrations, models
from django.db.models.functions import Now

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    """Remember which forms of the admin have taken effect."""

    dependencies = [
        ("durable", "0046_former_deduplication_ids"),
    ]

    operations = [
        migrations.CreateModel(
            name="Submission",
            fields=[
                (
                    "digest",
                    models.TextField(
                        db_comment="Identifies the rendered form and its values",
                        primary_key=True,
                        serialize=False,
                    ),
                ),
                ("submitted_at", models.DateTimeField(db_default=Now())),
                ("location", models.TextField(db_comment="The URL to which the user was sent")),
                (
                    "messages",
                    models.JSONField(db_comment="The level and the HTML of each message", default=list),
                ),
            ],
            options={
                "db_table": "durable_submission",
                "default_permissions": (),
                "required_db_features": (
                    "supports_comments",
                    "supports_covering_indexes",
                    "supports_expression_indexes",
                    "supports_json_field",
                    "supports_partial_indexes",
                    "supports_table_check_constraints",
                ),
                "required_db_vendor": "postgresql",
            },
        ),
    ]
