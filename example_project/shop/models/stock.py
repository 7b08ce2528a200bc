"""Stock levels and their history."""

from django.db import models

from shop.models.order import Order
from shop.models.product import Product


class Stock(models.Model):
    """The available quantity of a product. A product without a row here is printed to order."""

    product = models.OneToOneField(Product, models.CASCADE, primary_key=True, related_name="stock")
    on_hand = models.IntegerField(default=0)

    class Meta:
        verbose_name_plural = "stock"
        constraints = [
            models.CheckConstraint(condition=models.Q(on_hand__gte=0), name="shop_stock_is_never_negative"),
        ]

    def __str__(self) -> str:
        return f"{self.on_hand} of {self.product_id}"


class StockMovement(models.Model):
    """A change in a product's stock.

    There is deliberately no unique constraint, so that the demo can detect a step that took effect twice.
    """

    class Reason(models.TextChoices):
        DELIVERY = "delivery", "Delivery"
        RESERVATION = "reservation", "Reserved for an order"
        RELEASE = "release", "Released"

    product = models.ForeignKey(Product, models.CASCADE, related_name="movements")
    # Movements are kept when an order is deleted, so that its reservation can still be released.
    order = models.ForeignKey(
        Order, models.DO_NOTHING, db_constraint=False, null=True, blank=True, related_name="movements"
    )
    quantity = models.IntegerField(help_text="Negative if stock was removed.")
    from_shelf = models.BooleanField(
        "from stock", default=True, help_text="False if the product is printed to order."
    )
    reason = models.CharField(max_length=12, choices=Reason)
    created_at = models.DateTimeField(auto_now_add=True)

    def __str__(self) -> str:
        return f"{self.quantity:+d} of {self.product_id} ({self.reason})"
