"""Orders and their lines."""

from decimal import Decimal
from typing import Any

from django.db import models
from django.urls import reverse

from django_durable import Runs
from shop.models.product import Product


class OrderClosed(Exception):
    """The order has been shipped or declined, which is final."""


class OrderDeclined(OrderClosed):
    """The order has been declined, so starting over takes a new one."""


class Order(models.Model):
    """A customer's order, which is processed by the `fulfil` workflow."""

    class State(models.TextChoices):
        PLACED = "placed", "Placed"
        SHIPPED = "shipped", "Shipped"
        DECLINED = "declined", "Declined"

    class Card(models.TextChoices):
        """The test cards of the fake payment provider."""

        WORKS = "works", "4242 4242 4242 4242: works"
        FLAKY = "flaky", "4000 0000 0000 0119: times out once, then works"
        DECLINED = "declined", "4000 0000 0000 0002: is declined"

    email = models.EmailField()
    card = models.CharField("test card", max_length=8, choices=Card, default=Card.WORKS)
    state = models.CharField(max_length=8, choices=State, default=State.PLACED)
    note = models.CharField(max_length=200, blank=True, help_text="Why it was declined.")
    total = models.DecimalField(max_digits=10, decimal_places=2, default=Decimal(0))
    created_at = models.DateTimeField(auto_now_add=True)
    submission = models.UUIDField(null=True, unique=True, editable=False)  # See shop.forms.OnceForm.
    payment_key = models.CharField(max_length=255, blank=True, editable=False)
    emailed_at = models.DateTimeField(null=True, blank=True)

    runs = Runs(on_delete="cancel")

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return f"Order {self.number}"

    def get_absolute_url(self) -> str:
        return reverse("shop:order", args=[self.pk])

    def check_open(self) -> None:
        """Raise `OrderClosed` unless the order still has to be fulfilled.

        Staff can resume, rewind or fork a run at any time, so each step asks this before it acts.
        """
        if self.state == self.State.DECLINED:
            raise OrderDeclined(f"{self} has been declined. To place it again, fork its run from step 1.")
        if self.state == self.State.SHIPPED:
            raise OrderClosed(f"{self} has already been shipped.")

    @property
    def number(self) -> str:
        """The order number that the customer sees."""
        return f"W-{self.pk:05d}"

    @property
    def workflow_id(self) -> str:
        """The id of the order's run. A fixed id prevents the order from being fulfilled twice."""
        return f"order-{self.pk}"

    @property
    def run_options(self) -> dict[str, Any]:
        """The options that link a run to the order, and let the admin's search find it by the number."""
        return {"about": self, "attributes": {"order": self.pk, "number": self.number}}

    @property
    def masked_email(self) -> str:
        """The email address, partly hidden for display on public pages."""
        name, _, domain = self.email.partition("@")
        return f"{name[:1]}…@{domain}"

    @property
    def tone(self) -> str:
        """The style of the order's status badge."""
        return {self.State.SHIPPED: "done", self.State.DECLINED: "failed"}.get(
            self.State(self.state), "running"
        )


class OrderLine(models.Model):
    """A quantity of one product, with its price at the time of the order."""

    order = models.ForeignKey(Order, models.CASCADE, related_name="lines")
    product = models.ForeignKey(Product, models.PROTECT, related_name="order_lines")
    quantity = models.PositiveIntegerField()
    unit_price = models.DecimalField(max_digits=8, decimal_places=2)

    def __str__(self) -> str:
        return f"{self.quantity} of {self.product_id}"

    @property
    def price(self) -> Decimal:
        return self.unit_price * self.quantity
