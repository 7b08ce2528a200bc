from django.db import migrations, models

from django_durable.migrations._schema import RunStatements


class Migration(migrations.Migration):
    dependencies = [
        ("durable", "0021_schedule_start_times"),
    ]

    operations = [
        RunStatements("set_lock_timeout", "set_lock_timeout"),
        migrations.CreateModel(
            name="LostWorker",
            fields=[
                ("id", models.UUIDField(primary_key=True, serialize=False)),
                ("hostname", models.TextField()),
                ("pid", models.IntegerField()),
                ("app_version", models.TextField(null=True)),
                ("started_at", models.DateTimeField()),
                ("heartbeat_at", models.DateTimeField()),
                ("recovered_at", models.DateTimeField()),
                ("runs", models.BigIntegerField(db_comment="How many of its runs were requeued or parked")),
            ],
            options={
                "db_table": "durable_lost_worker",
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
        migrations.AddField(
            model_name="executor",
            name="slots",
            field=models.IntegerField(db_comment="How many sync runs it can execute at once", null=True),
        ),
        migrations.AddField(
            model_name="executor",
            name="async_slots",
            field=models.IntegerField(db_comment="How many async runs it can execute at once", null=True),
        ),
        migrations.AddField(
            model_name="workflowstatus",
            name="activity",
            field=models.JSONField(
                db_comment="Latest commands and recoveries, oldest first: event, at, ...",
                editable=False,
                null=True,
            ),
        ),
        migrations.AddField(
            model_name="workflowstatus",
            name="due_at",
            field=models.DateTimeField(db_comment="When its last delay ended", editable=False, null=True),
        ),
    ]
