"""Starts the shop's workflows: for an order, a catalogue import or a support question."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from uuid import uuid4

from django.db import transaction

from shop import catalogue
from shop.models import CatalogueImport, Order, OrderLine, Product
from shop.workflows import fulfil, import_catalogue, support


@transaction.atomic
def place_order(email: str, card: str, basket: Sequence[tuple[Product, int]]) -> Order:
    """Create an order and enqueue its workflow. Both are committed together or not at all."""
    total = sum((product.price * quantity for product, quantity in basket), Decimal(0))
    order = Order.objects.create(email=email, card=card, total=total)
    OrderLine.objects.bulk_create(
        OrderLine(order=order, product=product, quantity=quantity, unit_price=product.price)
        for product, quantity in basket
    )
    fulfil.using(id=order.workflow_id, about=order).enqueue(order.pk)
    return order


@transaction.atomic
def start_import(rows: int | None = None) -> CatalogueImport:
    """Start importing the first `rows` rows of the catalogue, or all of them by default."""
    available = len(catalogue.rows())
    catalogue_import = CatalogueImport.objects.create(
        version=catalogue.release(), rows_total=min(rows or available, available)
    )
    import_catalogue.using(id=catalogue_import.workflow_id).enqueue(catalogue_import.pk)
    return catalogue_import


def ask_support(order: Order, question: str) -> str:
    """Enqueue a customer's question for the support agent, and return the run's id."""
    run_id = f"question-{order.pk}-{uuid4().hex[:12]}"
    return support.using(id=run_id, about=order).enqueue(order.pk, question).id
