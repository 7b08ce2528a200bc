from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("shop", "0004_rewind_old_declined_orders"),
    ]

    operations = [
        migrations.AddField(
            model_name="catalogueimport",
            name="submission",
            field=models.UUIDField(editable=False, null=True, unique=True),
        ),
        migrations.AddField(
            model_name="order",
            name="submission",
            field=models.UUIDField(editable=False, null=True, unique=True),
        ),
        migrations.AddField(
            model_name="order",
            name="payment_key",
            field=models.CharField(blank=True, editable=False, max_length=255),
        ),
        migrations.AddField(
            model_name="order",
            name="emailed_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
    ]
