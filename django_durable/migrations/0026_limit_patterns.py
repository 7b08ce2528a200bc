from django.db import migrations, models

from django_durable.migrations._schema import OnlineMigration


class Migration(OnlineMigration):
    dependencies = [
        ("durable", "0025_step_limits"),
    ]

    operations = [
        migrations.AddField(
            model_name="limit",
            name="pattern",
            field=models.BooleanField(
                db_default=False,
                default=False,
                help_text="Apply this limit to each key that begins with the text before the final *.",
                verbose_name="pattern",
            ),
        ),
        migrations.AddIndex(
            model_name="limit",
            index=models.Index(
                condition=models.Q(pattern=True), fields=["key"], name="durable_limit_patterns"
            ),
        ),
        migrations.AddConstraint(
            model_name="limit",
            constraint=models.CheckConstraint(
                condition=models.Q(pattern=False) | models.Q(key__regex="^[^*]*[*]$"),
                name="durable_limit_pattern_is_prefix",
                violation_error_message="A pattern must end with *, and contain no other *.",
            ),
        ),
    ]
