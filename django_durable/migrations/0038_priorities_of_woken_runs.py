from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0037_message_conflicts"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(claim_seq__isnull=False, rank__isnull=False, wake_at__isnull=False),
                fields=["queue", "rank", "wake_at", "claim_seq"],
                name="durable_wake_by_rank",
            ),
        ),
    ]
