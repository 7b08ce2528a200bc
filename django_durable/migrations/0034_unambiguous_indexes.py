from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites, RemoveIndexBesideWrites
from django_durable.models.fields import ElementsIndex


class Migration(migrations.Migration):
    """Replace overlapping indexes, so that PostgreSQL can't choose the wrong one for a query.

    Also add indexes for finding due schedules, and a run's current events and stream entries.
    """

    atomic = False

    dependencies = [
        ("durable", "0033_column_comments"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(fields=["created_at"], name="durable_created_at"),
        ),
        RemoveIndexBesideWrites(model_name="workflowstatus", name="durable_created"),
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=ElementsIndex(
                condition=models.Q(status="WAITING", wait_topics__isnull=False),
                fields=["wait_topics"],
                name="durable_wait_topics",
            ),
        ),
        RemoveIndexBesideWrites(model_name="workflowstatus", name="durable_waiters_for_several"),
        AddIndexBesideWrites(
            model_name="message",
            index=models.Index(fields=["workflow", "consumed_step"], name="durable_message_step"),
        ),
        RemoveIndexBesideWrites(model_name="message", name="durable_mailbox"),
        AddIndexBesideWrites(
            model_name="schedule",
            index=models.Index(
                models.OrderBy(models.F("next_at"), nulls_first=True),
                models.F("starts_after"),
                condition=models.Q(paused_at__isnull=True, problem__isnull=True),
                name="durable_schedule_next",
            ),
        ),
        RemoveIndexBesideWrites(model_name="schedule", name="durable_schedule_due"),
        AddIndexBesideWrites(
            model_name="eventhistory",
            index=models.Index(
                condition=models.Q(step__gte=0), fields=["workflow", "step"], name="durable_event_round"
            ),
        ),
        AddIndexBesideWrites(
            model_name="streamentry",
            index=models.Index(
                condition=models.Q(step__gt=0), fields=["workflow", "step"], name="durable_stream_round"
            ),
        ),
    ]
