from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0028_unread_messages_and_follow_ups"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=models.Index(
                models.F("headers__keep"),
                models.F("completed_at"),
                condition=models.Q(headers__has_key="keep", status="SUCCESS"),
                name="durable_kept",
            ),
        ),
    ]
