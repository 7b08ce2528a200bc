"""The jobs, declared for the current side. `enqueue(order_id=...)` and `enqueue_computation()` send them."""

import time

from django.conf import settings
from django.db.models.functions import Now
from django.tasks import task

from tests.benchmarks.ordinary.shop.models import Order, Ticket


def save_order(order_id: int) -> None:
    order = Order.objects.get(pk=order_id)
    order.saves += 1
    order.saved_at = Now()
    order.save()


def compute() -> None:
    """Compute in Python until all orders have been saved. Check rarely, because a query releases the GIL."""
    while Order.objects.filter(saved_at=None).exists():
        deadline = time.monotonic() + 1
        while time.monotonic() < deadline:
            sum(number * number for number in range(1000))


if settings.SIDE == "loop":
    enqueue = Ticket.objects.create
elif settings.SIDE.startswith("procrastinate"):
    from procrastinate.contrib.django import app

    enqueue = app.task(save_order).defer
    enqueue_computation = app.task(compute).defer
elif settings.SIDE in ("step", "atomic-step"):
    from django_durable import step, workflow

    save_order = step(atomic=settings.SIDE == "atomic-step")(save_order)

    @workflow
    def process_order(order_id: int) -> None:
        save_order(order_id)

    enqueue = process_order.enqueue
else:
    save_order = task(save_order)
    enqueue = save_order.enqueue
    compute = task(compute)
    enqueue_computation = compute.enqueue
