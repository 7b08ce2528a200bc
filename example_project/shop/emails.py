"""The shop's emails. Each has a stable Message-ID, so that mail clients can recognize a duplicate."""

from datetime import datetime

from django.conf import settings
from django.core.mail import EmailMessage
from django.template.loader import render_to_string

from shop import gateway
from shop.models import Order


def send_confirmation(order: Order, idempotency_key: str) -> None:
    """Tell the customer that the order has been shipped or declined."""
    was_charged = order.state == Order.State.DECLINED and gateway.find_charge(order.number) is not None
    text = render_to_string("shop/confirmation.txt", {"order": order, "was_charged": was_charged})
    subject, _, body = text.partition("\n")
    EmailMessage(
        subject=subject,
        body=body.lstrip(),
        to=[order.email],
        headers={"Message-ID": f"<{idempotency_key}@windsock.example>", "X-Order": order.number},
    ).send()


def send_report(until: datetime, orders: int, idempotency_key: str) -> None:
    """Send the daily number of orders to the shop's staff."""
    EmailMessage(
        subject=f"{orders} orders in the 24 hours before {until:%d %B, %H:%M}",
        to=[settings.DEFAULT_FROM_EMAIL],
        headers={"Message-ID": f"<report-{idempotency_key}@windsock.example>"},
    ).send()
