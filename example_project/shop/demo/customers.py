"""Simulated customers, who place orders and ask for a refund."""

import random
from collections.abc import Iterator, Sequence

from shop.models import Order, Product
from shop.orders import ask_support, place_order

NAMES = "ada grace alan edsger barbara donald radia leslie frances tony margaret niklaus"
CARDS = [Order.Card.WORKS] * 17 + [Order.Card.FLAKY] * 2 + [Order.Card.DECLINED]


def place_orders(count: int, products: Sequence[Product]) -> Iterator[Order]:
    """Place random orders through the same function as the checkout view."""
    rng = random.Random()
    for _ in range(count):
        basket = rng.sample(products, k=rng.randint(1, min(3, len(products))))
        yield place_order(
            f"{rng.choice(NAMES.split())}@example.com",
            rng.choice(CARDS),
            [(product, rng.randint(1, 2)) for product in basket],
        )


def ask_for_refund(orders: Sequence[Order]) -> str:
    """Ask support to refund a shipped order, and return the id of the support run."""
    shipped = Order.objects.filter(pk__in=[order.pk for order in orders], state=Order.State.SHIPPED)
    question = "My print arrived torn. Can I have my money back?"
    return ask_support(shipped.first() or orders[0], question)
