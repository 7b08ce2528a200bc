from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("shop", "0002_book_outlives_orders"),
    ]

    operations = [
        migrations.AlterField(
            model_name="bodyrun",
            name="part",
            field=models.PositiveIntegerField(default=0, verbose_name="step number"),
        ),
        migrations.AlterField(
            model_name="order",
            name="card",
            field=models.CharField(
                choices=[
                    ("works", "4242 4242 4242 4242: works"),
                    ("flaky", "4000 0000 0000 0119: times out once, then works"),
                    ("declined", "4000 0000 0000 0002: is declined"),
                ],
                default="works",
                max_length=8,
                verbose_name="test card",
            ),
        ),
        migrations.AlterField(
            model_name="order",
            name="email",
            field=models.EmailField(max_length=254),
        ),
        migrations.AlterField(
            model_name="payment",
            name="requests",
            field=models.PositiveIntegerField(default=1, help_text="The number of requests with this key."),
        ),
        migrations.AlterField(
            model_name="product",
            name="elevation",
            field=models.IntegerField(help_text="Feet above sea level."),
        ),
        migrations.AlterField(
            model_name="product",
            name="sku",
            field=models.CharField(
                help_text="The airport's ICAO code.", max_length=8, unique=True, verbose_name="SKU"
            ),
        ),
        migrations.AlterField(
            model_name="product",
            name="window",
            field=models.PositiveSmallIntegerField(blank=True, null=True, verbose_name="featured position"),
        ),
        migrations.AlterField(
            model_name="stockmovement",
            name="from_shelf",
            field=models.BooleanField(
                default=True, help_text="False if the product is printed to order.", verbose_name="from stock"
            ),
        ),
        migrations.AlterField(
            model_name="stockmovement",
            name="quantity",
            field=models.IntegerField(help_text="Negative if stock was removed."),
        ),
        migrations.AlterField(
            model_name="stockmovement",
            name="reason",
            field=models.CharField(
                choices=[
                    ("delivery", "Delivery"),
                    ("reservation", "Reserved for an order"),
                    ("release", "Released"),
                ],
                max_length=12,
            ),
        ),
    ]
