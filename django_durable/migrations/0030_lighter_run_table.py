from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites, RemoveIndexBesideWrites


class Migration(migrations.Migration):
    """Replace a descending index, whose pages stay half empty, and drop an unused one."""

    atomic = False

    dependencies = [
        ("durable", "0029_kept_runs"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(fields=["created_at", "id"], name="durable_created"),
        ),
        RemoveIndexBesideWrites(model_name="workflowstatus", name="durable_newest"),
        RemoveIndexBesideWrites(model_name="workflowstatus", name="durable_arrival"),
    ]
