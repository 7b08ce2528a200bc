from django.contrib.postgres.operations import AddConstraintNotValid
from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration, RunStatements

MARKS = ("line", "group_line", "enqueued_xid")


class Migration(OnlineMigration):
    """Stop giving queued runs an arrival number."""

    dependencies = [
        ("durable", "0012_places_of_cancelled_runs"),
    ]

    operations = [
        migrations.RemoveConstraint(model_name="workflowstatus", name="durable_in_line"),
        RunStatements(None, "0013_arrivals_reverse"),
        # This constraint is weaker than the one that it replaces, so existing rows needn't be validated.
        AddConstraintNotValid(
            model_name="workflowstatus",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    ("status__in", ["ENQUEUED"]), *((f"{mark}__isnull", False) for mark in MARKS)
                )
                | (
                    ~models.Q(status__in=["ENQUEUED"])
                    & models.Q(*((f"{mark}__isnull", True) for mark in MARKS))
                ),
                name="durable_in_line",
            ),
        ),
    ]
