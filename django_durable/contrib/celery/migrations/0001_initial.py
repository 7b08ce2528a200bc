import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True

    dependencies = []

    operations = [
        migrations.CreateModel(
            name="Chord",
            fields=[
                ("id", models.TextField(primary_key=True, serialize=False)),
                ("size", models.IntegerField(null=True)),
                ("added", models.IntegerField(default=0)),
                ("arrived", models.IntegerField(default=0)),
                ("is_sent", models.BooleanField(default=False)),
                ("expires_at", models.DateTimeField(db_index=True, null=True)),
            ],
            options={
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="Result",
            fields=[
                ("key", models.TextField(primary_key=True, serialize=False)),
                ("value", models.BinaryField()),
                ("expires_at", models.DateTimeField(db_index=True, null=True)),
            ],
            options={
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="ChordMember",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("task_id", models.TextField()),
                ("position", models.IntegerField(null=True)),
                ("value", models.BinaryField()),
                (
                    "chord",
                    models.ForeignKey(
                        db_index=False,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="members",
                        to="durable_celery.chord",
                    ),
                ),
            ],
            options={
                "default_permissions": (),
                "constraints": [
                    models.UniqueConstraint(fields=("chord", "task_id"), name="durable_celery_member")
                ],
            },
        ),
    ]
