from django.db import migrations, models
from django.db.models.functions import Now

from django_durable.core import formats
from django_durable.migrations._schema import OnlineMigration, RunStatements


def warn_about_old_workers(apps, schema_editor):
    """Warn about each live worker whose release is too old to run beside this one.

    Warning during `migrate` gives the operator time to stop those workers before the new ones start.
    """
    connection = schema_editor.connection
    if connection.vendor == "postgresql":
        executors = apps.get_model("durable", "Executor").objects.using(connection.alias)
        for worker in executors.filter(format=1, lease_expires_at__gt=Now()):
            formats.warn_incompatible(f"{worker.hostname}:{worker.pid}", worker.format)


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0016_unstarted_runs_and_workers"),
    ]

    operations = [
        migrations.AddField(
            model_name="executor",
            name="format",
            field=models.SmallIntegerField(
                db_comment="Newest format of runs that its release can execute",
                db_default=2,
                default=formats.current,
            ),
        ),
        migrations.AlterField(
            model_name="executor",
            name="is_worker",
            field=models.BooleanField(
                db_comment="False for a process that only executes start()", default=True
            ),
        ),
        RunStatements("0017_format_triggers", "0017_format_triggers_reverse"),
        migrations.RunPython(warn_about_old_workers, migrations.RunPython.noop),
    ]
