"""Reserves, releases and ships stock.

Call these functions inside a transaction. They lock rows in product order, so that concurrent orders for the
same products can't deadlock.
"""

from collections import Counter
from collections.abc import Iterable

from django.db.models import F

from shop.models import Order, Product, Shipment, Stock, StockMovement

Reason = StockMovement.Reason


class OutOfStock(Exception):
    """There isn't enough stock for an order."""


def reserve(order: Order) -> None:
    """Reserve the stock for an order, or raise `OutOfStock`."""
    if order.movements.exists():  # Another run of this order has reserved it.
        return
    wanted = Counter[int]()
    for line in order.lines.all():
        wanted[line.product_id] += line.quantity
    on_hand = _lock_stock(wanted)
    for product_id, quantity in sorted(wanted.items()):
        if product_id in on_hand and on_hand[product_id] < quantity:
            raise OutOfStock(
                f"only {on_hand[product_id]} of {_get_product_code(product_id)} left, {quantity} ordered"
            )
    for product_id, quantity in sorted(wanted.items()):
        _record_movement(order, product_id, -quantity, Reason.RESERVATION, product_id in on_hand)


def release(order: Order) -> None:
    """Release the stock that is reserved for an order and is still in the warehouse."""
    if order.shipments.exists() or order.movements.filter(reason=Reason.RELEASE).exists():
        return
    reservations = list(order.movements.filter(reason=Reason.RESERVATION).order_by("product_id"))
    _lock_stock(movement.product_id for movement in reservations)
    for movement in reservations:
        _record_movement(order, movement.product_id, -movement.quantity, Reason.RELEASE, movement.from_shelf)


def ship(order: Order, payment_reference: str) -> Shipment:
    """Mark the order as shipped, and create its shipment."""
    Order.objects.filter(pk=order.pk).update(state=Order.State.SHIPPED)
    return Shipment.objects.create(order=order, payment_reference=payment_reference)


def receive(product: Product, quantity: int) -> None:
    """Add a delivery to a product's stock."""
    Stock.objects.get_or_create(product=product)
    Stock.objects.filter(product=product).update(on_hand=F("on_hand") + quantity)
    StockMovement.objects.create(product=product, quantity=quantity, reason=Reason.DELIVERY)


def _lock_stock(product_ids: Iterable[int]) -> dict[int, int]:
    rows = Stock.objects.select_for_update().filter(pk__in=list(product_ids)).order_by("pk")
    return dict(rows.values_list("pk", "on_hand"))


def _record_movement(order: Order, product_id: int, quantity: int, reason: str, from_shelf: bool) -> None:
    if from_shelf:
        Stock.objects.filter(pk=product_id).update(on_hand=F("on_hand") + quantity)
    StockMovement.objects.create(
        order=order, product_id=product_id, quantity=quantity, reason=reason, from_shelf=from_shelf
    )


def _get_product_code(product_id: int) -> str:
    return Product.objects.get(pk=product_id).code
