from django.db import migrations


class Migration(migrations.Migration):
    """This changed only functions or triggers, which a later migration installs."""

    dependencies = [
        ("durable", "0004_rare_ends"),
    ]
