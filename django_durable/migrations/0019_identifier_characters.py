from django.db import migrations


class Migration(migrations.Migration):
    """This changed only functions or triggers, which a later migration installs."""

    dependencies = [
        ("durable", "0018_fingerprints"),
    ]
