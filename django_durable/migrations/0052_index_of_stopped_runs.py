from django.db import migrations, models
from django.db.models.functions import Coalesce

from django_durable.migrations._schema import AddIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0051_stopped_runs_keep_limits"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                Coalesce("delay_until", "created_at"),
                condition=models.Q(
                    error__contains='"beside":{"stopped":', status__in=["DELAYED", "ENQUEUED", "WAITING"]
                ),
                name="durable_stopped",
            ),
        ),
    ]
