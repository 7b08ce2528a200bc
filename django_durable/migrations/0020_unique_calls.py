from django.contrib.postgres.operations import RemoveIndexConcurrently
from django.db import migrations, models
from django.db.models.fields.json import KeyTextTransform

from django_durable.migrations._schema import AddIndexBesideWrites
from django_durable.models.fields import ErrorCause, UniqueIndex


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0019_identifier_characters"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=UniqueIndex(
                KeyTextTransform("unique_call", "headers"),
                models.F("queue"),
                condition=models.Q(deduplication_id__isnull=False, headers__has_key="unique_call"),
                name="durable_unique_call",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                ErrorCause("error"),
                models.F("completed_at").desc(),
                models.F("id").desc(),
                "name",
                condition=models.Q(status="ERROR"),
                name="durable_failed_cause",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                fields=["-completed_at", "-id"],
                condition=models.Q(deadline__lte=models.F("completed_at"), status="CANCELLED"),
                name="durable_timed_out",
            ),
        ),
        RemoveIndexConcurrently(model_name="workflowstatus", name="durable_failed_alike"),
    ]
