"""The rows that the jobs save, and those that stand for the jobs of the plain loop."""

from django.db import models


class Order(models.Model):
    saves = models.IntegerField(default=0)
    saved_at = models.DateTimeField(null=True)

    def __str__(self) -> str:
        return f"order {self.pk}"


class Ticket(models.Model):
    order_id = models.IntegerField()

    def __str__(self) -> str:
        return f"ticket for order {self.order_id}"
