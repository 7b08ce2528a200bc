from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites, RemoveIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0039_teams"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(claim_seq__isnull=False, group_key__isnull=False),
                fields=["queue", "group_key"],
                name="durable_group_in_flight",
            ),
        ),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                condition=models.Q(executor__isnull=False),
                fields=["executor", "queue", "claim_seq"],
                name="durable_holders",
            ),
        ),
        RemoveIndexBesideWrites(model_name="workflowstatus", name="durable_owned"),
    ]
