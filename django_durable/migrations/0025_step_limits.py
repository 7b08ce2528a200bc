from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration

ON_POSTGRESQL = {
    "required_db_vendor": "postgresql",
    "required_db_features": (
        "supports_comments",
        "supports_covering_indexes",
        "supports_expression_indexes",
        "supports_json_field",
        "supports_partial_indexes",
        "supports_table_check_constraints",
    ),
}


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0024_follow_ups"),
    ]

    operations = [
        migrations.CreateModel(
            name="LimitHold",
            fields=[
                ("key", models.TextField(primary_key=True, serialize=False)),
                ("until", models.DateTimeField()),
            ],
            options={"db_table": "durable_limit_hold", "default_permissions": (), **ON_POSTGRESQL},
        ),
        migrations.CreateModel(
            name="RateWaiter",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("key", models.TextField()),
                ("call", models.TextField(db_comment="Identifies the call in every execution of its run")),
                ("workflow_id", models.TextField(null=True)),
                ("step", models.TextField()),
                ("cost", models.BigIntegerField()),
                ("due_at", models.DateTimeField(db_comment="When the call asks again")),
            ],
            options={
                "db_table": "durable_rate_waiter",
                "default_permissions": (),
                **ON_POSTGRESQL,
                "indexes": [
                    models.Index(fields=["key", "id"], name="durable_rate_waiter_line"),
                    models.Index(fields=["workflow_id"], name="durable_rate_waiter_run"),
                ],
                "constraints": [models.UniqueConstraint(fields=("call",), name="durable_rate_waiter_call")],
            },
        ),
    ]
