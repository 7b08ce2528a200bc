import django.core.validators
from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0021_schedule_start_times"),
    ]

    operations = [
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
                (
                    "runs",
                    models.BigIntegerField(db_comment="How many of its runs were requeued or quarantined"),
                ),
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
            model_name="executor",
            name="steps",
            field=models.JSONField(
                db_comment="Long steps at the last heartbeat: run id -> [[number, name, seconds]]", null=True
            ),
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
        # The remaining operations only change wording, and send no SQL.
        migrations.AlterModelOptions(
            name="workflowstatus",
            options={
                "default_permissions": ("view", "delete"),
                "permissions": [
                    ("cancel_workflow", "Can cancel runs"),
                    ("resume_workflow", "Can resume cancelled and quarantined runs"),
                    ("retry_workflow", "Can retry failed runs"),
                    ("fork_workflow", "Can fork runs and start them again"),
                    ("send_message", "Can send messages to runs"),
                    ("view_payload", "Can see arguments, results and errors of runs"),
                ],
                "verbose_name": "run",
                "verbose_name_plural": "runs",
            },
        ),
        migrations.AlterField(
            model_name="limit",
            name="max_running",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of concurrent runs across all queues.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="max running",
            ),
        ),
        migrations.AlterField(
            model_name="limit",
            name="max_starts",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of runs that can start in one window.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="max starts",
            ),
        ),
        migrations.AlterField(
            model_name="limit",
            name="window",
            field=models.DurationField(
                blank=True, help_text="For example, 90s, 15m or 1h30m.", null=True, verbose_name="window"
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="concurrency",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of concurrent runs across all workers.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="concurrency",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="fair",
            field=models.BooleanField(
                default=False,
                help_text="Take turns between partition keys or limit keys, so that one key cannot hold up the others.",
                verbose_name="fair",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="partition_concurrency",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of concurrent runs for each partition key.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="partition concurrency",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="partition_rate_limit",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of runs that can start in one period for each partition key.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="partition rate limit",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="partition_worker_concurrency",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of concurrent runs for each partition key on each worker.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="partition worker concurrency",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="polling_interval",
            field=models.FloatField(
                blank=True,
                help_text="In seconds. Leave it empty to use the default.",
                null=True,
                validators=[
                    django.core.validators.MinValueValidator(0.01),
                    django.core.validators.MaxValueValidator(86400),
                ],
                verbose_name="polling interval",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="rate_limit",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of runs that can start in one rate period.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="rate limit",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="rate_period",
            field=models.DurationField(
                blank=True, help_text="For example, 90s, 15m or 1h30m.", null=True, verbose_name="rate period"
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="waiting_holds_slot",
            field=models.BooleanField(
                default=True,
                help_text="Runs that are sleeping or waiting for a message still count toward the limits.",
                verbose_name="waiting holds slot",
            ),
        ),
        migrations.AlterField(
            model_name="queue",
            name="worker_concurrency",
            field=models.IntegerField(
                blank=True,
                help_text="The maximum number of concurrent runs on each worker.",
                null=True,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="worker concurrency",
            ),
        ),
        migrations.AlterField(
            model_name="workflowstatus",
            name="status",
            field=models.TextField(
                choices=[
                    ("DELAYED", "Delayed"),
                    ("ENQUEUED", "Queued"),
                    ("PENDING", "Running"),
                    ("WAITING", "Waiting"),
                    ("SUCCESS", "Succeeded"),
                    ("ERROR", "Failed"),
                    ("CANCELLED", "Cancelled"),
                    ("MAX_RECOVERY_ATTEMPTS_EXCEEDED", "Quarantined"),
                ]
            ),
        ),
    ]
