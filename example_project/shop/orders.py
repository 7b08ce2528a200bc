"""Starts the shop's work: an order, a catalogue import, a support question or another copy of an email.

Each function acts once for each `submission`, which identifies a submitted form. A unique column or the id of
the run enforces that, even if two requests arrive together.
"""

from collections.abc import Sequence
from decimal import Decimal
from uuid import NAMESPACE_URL, UUID, uuid4, uuid5

from django.db import transaction

from shop import catalogue, tasks
from shop.models import CatalogueImport, Order, OrderLine, Product
from shop.workflows import fulfil, import_catalogue, support


@transaction.atomic
def place_order(
    email: str, card: str, basket: Sequence[tuple[Product, int]], submission: UUID | None = None
) -> Order:
    """Create an order and enqueue its workflow. Both are committed together or not at all."""
    total = sum((product.price * quantity for product, quantity in basket), Decimal(0))
    order, is_new = Order.objects.get_or_create(
        submission=submission or uuid4(), defaults={"email": email, "card": card, "total": total}
    )
    if is_new:
        OrderLine.objects.bulk_create(
            OrderLine(order=order, product=product, quantity=quantity, unit_price=product.price)
            for product, quantity in basket
        )
        fulfil.using(id=order.workflow_id, **order.run_options).enqueue(order.pk)
    return order


def place_again(declined: Order) -> Order:
    """Place a copy of a declined order, at its old prices. Further calls return the same copy."""
    basket = [
        (Product(pk=line.product_id, price=line.unit_price), line.quantity) for line in declined.lines.all()
    ]
    return place_order(
        declined.email, declined.card, basket, uuid5(NAMESPACE_URL, declined.get_absolute_url())
    )


@transaction.atomic
def start_import(rows: int | None = None, submission: UUID | None = None) -> CatalogueImport:
    """Start importing the first `rows` rows of the catalogue, or all of them by default."""
    available = len(catalogue.rows())
    catalogue_import, is_new = CatalogueImport.objects.get_or_create(
        submission=submission or uuid4(),
        defaults={"version": catalogue.release(), "rows_total": min(rows or available, available)},
    )
    if is_new:
        import_catalogue.using(id=catalogue_import.workflow_id).enqueue(catalogue_import.pk)
    return catalogue_import


def ask_support(order: Order, question: str, submission: UUID | None = None) -> str:
    """Enqueue a customer's question for the support agent, and return the run's id."""
    run_id = f"question-{order.pk}-{(submission or uuid4()).hex[:12]}"
    return support.using(id=run_id, **order.run_options).enqueue(order.pk, question).id


def resend_confirmation(order: Order, submission: UUID) -> None:
    """Enqueue another copy of the email that says how the order has ended."""
    run_id = f"email-{order.pk}-{submission.hex[:12]}"
    tasks.resend_confirmation.using(id=run_id, **order.run_options).enqueue(order.pk)
