"""A fake payment provider, with its own table and a delay.

It writes through the separate connection "outside", so the shop's transactions can't roll back a charge.
Like a real provider, it charges once per idempotency key.
"""

import time
from decimal import Decimal

from django.conf import settings
from django.db.models import F

from shop.models import Order, Payment


class CardDeclined(Exception):
    """The card was declined. Retrying won't help."""


class GatewayTimeout(Exception):
    """The request timed out, and may have charged the card. It is safe to retry with the same key."""


def charge(order_number: str, amount: Decimal, card: str, *, idempotency_key: str) -> str:
    """Charge the card once per `idempotency_key` and return the provider's reference."""
    time.sleep(settings.SHOP_GATEWAY_SECONDS)
    if card == Order.Card.DECLINED:
        raise CardDeclined("the bank declined the card")
    payment = _record_payment(order_number, amount, idempotency_key)
    if card == Order.Card.FLAKY and payment.requests == 1:
        raise GatewayTimeout("the payment provider didn't respond")
    return payment.reference


def find_charge(order_number: str) -> Payment | None:
    return Payment.objects.using("outside").filter(order_number=order_number, amount__gte=0).first()


def find_refund(order_number: str) -> Payment | None:
    return Payment.objects.using("outside").filter(order_number=order_number, amount__lt=0).first()


def refund(charge: Payment) -> bool:
    """Refund a charge at most once. Return False if an earlier request has already done so."""
    time.sleep(settings.SHOP_GATEWAY_SECONDS)
    return _record_payment(charge.order_number, -charge.amount, f"refund-{charge.order_number}").requests == 1


def _record_payment(order_number: str, amount: Decimal, idempotency_key: str) -> Payment:
    payments = Payment.objects.using("outside")
    payment, created = payments.get_or_create(
        idempotency_key=idempotency_key, defaults={"order_number": order_number, "amount": amount}
    )
    if not created:
        payments.filter(pk=payment.pk).update(requests=F("requests") + 1)
        payment.refresh_from_db(using="outside")
    return payment
