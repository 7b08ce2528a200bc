from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites, RemoveIndexBesideWrites, RunStatements


class Migration(migrations.Migration):
    """Make the table of runs cheaper to maintain.

    Replace the descending index on `created_at`, whose pages stay half empty, with an ascending one. Also
    drop an unused index, and make autovacuum analyze the table less often.
    """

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
        RunStatements("0030_analyze_threshold", "0030_analyze_threshold_reverse"),
    ]
