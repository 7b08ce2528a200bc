"""Helpers that create test data."""

from shop import imports
from shop.models import Order, OrderLine, Product


def create_products(minimum: int = 10) -> list[Product]:
    return imports.stock_featured(minimum)


def create_order(product: Product, quantity: int = 1, card: str = Order.Card.WORKS) -> Order:
    """Create an order without enqueueing its workflow."""
    order = Order.objects.create(email="ada@example.com", card=card, total=product.price * quantity)
    OrderLine.objects.create(order=order, product=product, quantity=quantity, unit_price=product.price)
    return order
