import django.core.validators
import django.db.models.functions.comparison
import django_durable.models.fields
from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0032_subjects_of_notifications"),
    ]

    operations = [
        RunStatements("0033_comments", "0033_comments_reverse"),
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterField(
                    model_name="limit",
                    name="max_running",
                    field=models.IntegerField(
                        blank=True,
                        help_text="The maximum number of concurrent runs across all queues.",
                        null=True,
                        validators=[django.core.validators.MinValueValidator(1)],
                        verbose_name="concurrency",
                    ),
                ),
                migrations.AlterField(
                    model_name="limit",
                    name="max_starts",
                    field=models.IntegerField(
                        blank=True,
                        help_text="The maximum number of runs that can start in one rate period.",
                        null=True,
                        validators=[django.core.validators.MinValueValidator(1)],
                        verbose_name="rate limit",
                    ),
                ),
                migrations.AlterField(
                    model_name="limit",
                    name="window",
                    field=models.DurationField(
                        blank=True,
                        help_text="For example, 90s, 15m or 1h30m.",
                        null=True,
                        verbose_name="rate period",
                    ),
                ),
                migrations.AlterField(
                    model_name="queue",
                    name="fair",
                    field=models.BooleanField(
                        default=False,
                        help_text="Share the queue evenly among partition keys or limit keys, so that no key holds up the others.",
                        verbose_name="fair",
                    ),
                ),
                migrations.AlterField(
                    model_name="stepoutput",
                    name="key",
                    field=models.TextField(
                        db_comment="Task or key of the call, or null if its number identifies it", null=True
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="attempt",
                    field=models.IntegerField(db_comment="Number of failed attempts", default=0),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="awaited",
                    field=models.BooleanField(
                        db_comment="Whether anything waits for its outcome", default=False
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="cancelled_claim",
                    field=models.UUIDField(
                        db_comment="Token of a cancelled claim whose code may still be running",
                        editable=False,
                        null=True,
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="claims",
                    field=models.IntegerField(
                        db_comment="Claims since the last restart", default=0, verbose_name="claims"
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="group_key",
                    field=models.GeneratedField(
                        db_comment="Group used for fair ordering",
                        db_persist=True,
                        expression=django.db.models.functions.comparison.Coalesce(
                            django_durable.models.fields.Joined("p:", "partition_key"),
                            django_durable.models.fields.Joined("k:", "limit_key"),
                            models.Value("", output_field=models.TextField()),
                        ),
                        output_field=models.TextField(),
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="seq",
                    field=models.BigIntegerField(
                        db_comment="Position in the queue, kept after the claim", editable=False, null=True
                    ),
                ),
                migrations.AlterField(
                    model_name="workflowstatus",
                    name="wait_topics",
                    field=django_durable.models.fields.TextsField(
                        db_comment="Topics of a wait for several things", editable=False, null=True
                    ),
                ),
            ]
        ),
    ]
