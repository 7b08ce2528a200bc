import django.db.models.deletion
from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0023_turns"),
    ]

    operations = [
        migrations.CreateModel(
            name="Undo",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("step", models.IntegerField(db_comment="Number of the call to undo")),
                ("step_name", models.TextField()),
                ("name", models.TextField(db_comment="Module and name of the step that undoes it")),
                ("key", models.TextField(db_comment="The same for all attempts of one call", null=True)),
                ("input", models.TextField()),
                ("serialization", models.TextField(default="json")),
                (
                    "workflow",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="undos",
                        to="durable.workflowstatus",
                    ),
                ),
            ],
            options={
                "db_table": "durable_undo",
                "default_permissions": (),
                "required_db_features": (
                    "supports_comments",
                    "supports_covering_indexes",
                    "supports_expression_indexes",
                    "supports_json_field",
                    "supports_partial_indexes",
                    "supports_table_check_constraints",
                ),
                "required_db_vendor": "postgresql",
                "indexes": [models.Index(fields=["workflow", "key"], name="durable_undo_of_run")],
            },
        ),
    ]
