from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0027_versions_of_follow_ups"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="message",
            index=models.Index(
                condition=models.Q(consumed_step__isnull=True),
                fields=["workflow", "topic", "id"],
                name="durable_message_unread",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(
                    name="django_durable.undo",
                    status__in=["CANCELLED", "ERROR", "MAX_RECOVERY_ATTEMPTS_EXCEEDED"],
                ),
                fields=["-completed_at", "-id"],
                name="durable_failed_undo",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(completed_at__isnull=True, headers__has_key="preferred_version"),
                fields=["app_version"],
                name="durable_versioned_follow_ups",
            ),
        ),
    ]
