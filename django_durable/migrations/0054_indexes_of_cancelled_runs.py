from django.db import migrations, models
from django.db.models.fields.json import KeyTextTransform
from django.db.models.functions import Coalesce

from django_durable.migrations._schema import AddIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0053_descendants"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(
                    ("deadline__lte", models.F("completed_at")),
                    ("rules__isnull", False),
                    ("status", "CANCELLED"),
                    models.Q(cancelled_at__isnull=True) | models.Q(cancelled_at__lt=models.F("deadline")),
                ),
                fields=["deadline"],
                name="durable_new_timeouts",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                Coalesce(
                    KeyTextTransform("unique_call", "headers"),
                    "former_deduplication_id",
                    models.Func(
                        KeyTextTransform("turn", "headers"), models.Value("\x1f"), 2, function="split_part"
                    ),
                    output_field=models.TextField(),
                ),
                condition=models.Q(cancelled_claim__isnull=False, last_executor__isnull=False),
                name="durable_stopping",
            ),
        ),
    ]
