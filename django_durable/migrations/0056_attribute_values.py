from django.db import migrations, models

from django_durable.migrations._schema import AddIndexBesideWrites
from django_durable.models.fields import ContentsIndex, LowerCaseValues


class Migration(migrations.Migration):
    atomic = False

    dependencies = [
        ("durable", "0055_parameters_of_schedules"),
    ]

    operations = [
        AddIndexBesideWrites(
            model_name="workflowstatus",
            index=ContentsIndex(
                LowerCaseValues("attributes"),
                condition=~models.Q(attributes__contained_by={}),
                name="durable_attribute_values",
            ),
        ),
    ]
