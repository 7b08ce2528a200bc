"""The table of the fake payment provider. See `shop.gateway`."""

from django.db import models


class Payment(models.Model):
    """A charge, or a refund if the amount is negative.

    It has no foreign key to the order, because it represents data in an external system.
    """

    idempotency_key = models.CharField(max_length=255, unique=True)
    order_number = models.CharField(max_length=20, db_index=True)
    amount = models.DecimalField(max_digits=10, decimal_places=2)
    requests = models.PositiveIntegerField(default=1, help_text="The number of requests with this key.")
    created_at = models.DateTimeField(auto_now_add=True)

    def __str__(self) -> str:
        return f"{self.reference} {self.amount}"

    @property
    def reference(self) -> str:
        """The provider's identifier for this payment."""
        return f"PAY-{self.pk:06d}"
