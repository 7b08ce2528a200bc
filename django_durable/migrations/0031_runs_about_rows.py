from django.db import migrations, models
from django.db.models.fields.json import KeyTransform

from django_durable.migrations._schema import AddIndexBesideWrites
from django_durable.models.fields import ElementsIndex


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0030_lighter_run_table"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=ElementsIndex(
                KeyTransform("durable.about", "headers"),
                condition=models.Q(headers__has_key="durable.about"),
                name="durable_about",
            ),
        ),
    ]
