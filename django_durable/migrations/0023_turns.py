from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0022_activity_and_lost_workers"),
    ]

    operations = [
        migrations.CreateModel(
            name="Turn",
            fields=[
                (
                    "pk",
                    models.CompositePrimaryKey(
                        "workflow_id", "key", blank=True, editable=False, primary_key=True, serialize=False
                    ),
                ),
                ("workflow_id", models.TextField()),
                ("key", models.TextField(db_comment="The runs of one key execute one at a time")),
                ("state", models.TextField(db_comment="waiting, current or left")),
                ("position", models.BigIntegerField(db_comment="The lowest waiting one is next")),
                (
                    "change_seq",
                    models.BigIntegerField(
                        db_comment="Order of changes; null once a worker has checked the key", null=True
                    ),
                ),
            ],
            options={
                "db_table": "durable_turn",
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
                "indexes": [
                    models.Index(
                        condition=models.Q(("state", "left"), _negated=True),
                        fields=["key", "state", "position"],
                        name="durable_turn_order",
                    ),
                    models.Index(
                        condition=models.Q(("change_seq__isnull", False)),
                        fields=["change_seq"],
                        name="durable_turn_changed",
                    ),
                ],
            },
        ),
        RunStatements("0023_turn_options", None),
    ]
