"""The shop's workflows and their steps. django_durable imports each app's `workflows` module automatically.

A workflow function is replayed from the top after a crash or a wait, so it only decides which steps to call.
Queries and other side effects belong in the steps, whose results are recorded.

A step's record keeps one run from repeating it. But staff can also resume or fork a run, so what must happen
only once for each order is guarded by the order's own row.
"""

import logging
from datetime import datetime, timedelta
from decimal import Decimal

from django.db.models import F, QuerySet
from django.utils import timezone

from django_durable import (
    Handle,
    Selection,
    Status,
    awrite_stream,
    continue_as_new,
    in_batches,
    patch,
    progress,
    schedule,
    schedules,
    step,
    workflow,
)
from shop import emails, gateway, imports, warehouse
from shop.models import CatalogueImport, Order, Product, Shipment
from shop.models.order import OrderDeclined
lazy from shop import orders  # It imports this module.

logger = logging.getLogger(__name__)


@workflow(name="shop.close_order", queue="orders")
def close_order(run: Handle[str]) -> None:
    """Decline an order whose run has failed, and tell the customer. This starts after the undos."""
    if run.status not in (Status.FAILED, Status.CANCELLED):
        return  # The run is quarantined, or someone has restarted it.
    order_id = run.arguments()["order_id"]
    if not order_exists(order_id):
        return
    try:
        run.result()
    except (warehouse.OutOfStock, gateway.CardDeclined) as error:
        decline(order_id, str(error))
    except Exception:
        decline(order_id, "we were unable to complete it")
    confirm(order_id)


@workflow(name="shop.fulfil", queue="orders", on_failure=close_order)
def fulfil(order_id: int) -> str:
    """Reserve, charge and ship an order. If a step fails, `refund` and `release` undo the work."""
    confirm_separately = patch("confirm separately")
    try:
        reserve(order_id)
    except OrderDeclined:  # Staff have started over, with a fork or a resume.
        return f"placed again as {place_again(order_id)}"
    payment_reference = charge(order_id)
    ship(order_id, payment_reference)
    if confirm_separately:
        # Shipping can't be undone, so this workflow ends here. If the email fails, only its own run fails.
        send_confirmation.enqueue(order_id)
    else:
        confirm(order_id)  # Only for runs that started before the patch.
    return Order.State.SHIPPED.value


@workflow(name="shop.send_confirmation", queue="orders", priority=1)
def send_confirmation(order_id: int) -> None:
    """Email the customer. The priority keeps the email from waiting behind a backlog of orders."""
    confirm(order_id)


@step(atomic=True)
def release(order_id: int) -> None:
    _prevent_shipping(order_id)
    # Deleting an order cancels its run, so an undo can't rely on loading the order.
    warehouse.release(Order(pk=order_id))


def _prevent_shipping(order_id: int) -> None:
    """Decline the order unless it has shipped, so that no other run ships what is being undone."""
    Order.objects.filter(pk=order_id, state=Order.State.PLACED).update(state=Order.State.DECLINED)


def _lock_open_order(order_id: int) -> Order:
    order = Order.objects.select_for_update().get(pk=order_id)
    order.check_open()
    return order


@step(atomic=True, undo=release)
def reserve(order_id: int) -> None:
    """Reserve the stock. An atomic step commits its writes with its record, so they happen exactly once."""
    warehouse.reserve(_lock_open_order(order_id))


@step(atomic=True)
def place_again(order_id: int) -> str:
    return orders.place_again(Order.objects.get(pk=order_id)).number


@step(max_attempts=5, limit_key="payments")
def refund(order_id: int) -> None:
    """Refund the order's charge, if there is one. Even a request that failed may have charged the card."""
    _prevent_shipping(order_id)
    payment = gateway.find_charge(Order(pk=order_id).number)
    # A run can be cancelled at any time, even between its last step and its end.
    if payment and not Shipment.objects.filter(order_id=order_id).exists():
        logger.info("Refunding payment %s", payment.reference)
        gateway.refund(payment)


@step(max_attempts=5, interval=0.5, retry_on=gateway.GatewayTimeout, limit_key="payments", undo=refund)
def charge(order_id: int, *, idempotency_key: str = "") -> str:
    """Charge the card. The provider can't join a transaction, so the key is what makes a retry safe."""
    # A fork gets new keys, so the order keeps the first one.
    Order.objects.filter(pk=order_id, payment_key="").update(payment_key=idempotency_key)
    order = Order.objects.get(pk=order_id)
    order.check_open()
    key = order.payment_key or order.number  # There is no key if the step is called outside a workflow.
    logger.info("Charging %s for order %s", order.total, order.number)
    return gateway.charge(order.number, order.total, order.card, idempotency_key=key)


@step(atomic=True)
def ship(order_id: int, payment_reference: str) -> str:
    return warehouse.ship(_lock_open_order(order_id), payment_reference).tracking_number


@step
def order_exists(order_id: int) -> bool:
    return Order.objects.filter(pk=order_id).exists()


@step(atomic=True, ignore_changes=["reason"])  # Rewording a reason doesn't stop a run.
def decline(order_id: int, reason: str) -> None:
    unshipped = Order.objects.filter(pk=order_id, note="").exclude(state=Order.State.SHIPPED)
    unshipped.update(state=Order.State.DECLINED, note=reason)


@step(max_attempts=5)
def confirm(order_id: int, *, idempotency_key: str = "") -> None:
    order = Order.objects.get(pk=order_id)
    if order.emailed_at is None:  # The failure handler is called again if a restarted run fails.
        emails.send_confirmation(order, idempotency_key or order.number)
        Order.objects.filter(pk=order_id).update(emailed_at=timezone.now())


@workflow(name="shop.import_catalogue", queue="imports")
def import_catalogue(import_id: int) -> int:
    """Import the catalogue with one step for each chunk, and return the number of rows."""
    if not patch("list chunks in a step"):
        continue_as_new(import_id)  # A run from before the patch restarts with its remaining chunks.
    for start, stop in list_remaining_chunks(import_id):
        import_chunk(import_id, start, stop)
    return close_import(import_id)


@step
def list_remaining_chunks(import_id: int) -> list[tuple[int, int]]:
    catalogue_import = CatalogueImport.objects.get(pk=import_id)
    rows_done = catalogue_import.rows_done
    return [(chunk.start, chunk.stop) for chunk in catalogue_import.chunks if chunk.start >= rows_done]


@step(atomic=True)
def import_chunk(import_id: int, start: int, stop: int) -> int:
    catalogue_import = CatalogueImport.objects.get(pk=import_id)
    rows = imports.import_rows(catalogue_import, range(start, stop))
    progress(stop / catalogue_import.rows_total)  # Updates the progress bar on the import's page.
    return rows


@step(atomic=True)
def close_import(import_id: int) -> int:
    catalogue_import = CatalogueImport.objects.get(pk=import_id)
    imports.finish(catalogue_import)
    return catalogue_import.rows_done


@workflow(name="shop.raise_prices", queue="imports")
def raise_prices(products: Selection) -> int:
    """Raise the prices of the products that were selected in the admin, each exactly once."""
    return in_batches(products, add_a_tenth)


@step(atomic=True)
def add_a_tenth(products: QuerySet[Product]) -> None:
    products.update(price=F("price") * Decimal("1.1"), updated_at=timezone.now())


@workflow(name="shop.support", queue="orders")
async def support(order_id: int, question: str) -> str:
    """Have the agent answer a customer. The run may wait for days until someone approves a refund."""
    from shop.support import agent  # Workers load this slow module at startup. See shop.receivers.

    await awrite_stream("support", {"question": question})
    result = await agent.run(question, deps=order_id)
    return result.output


@schedule(cron="0 7 * * *")
@workflow(name="shop.report", queue="orders", schedulable=True)
def report() -> int:
    """Email the number of orders each morning. Workers start scheduled runs themselves."""
    return mail_report(schedules.occurrence())


@step(max_attempts=5)
def mail_report(until: datetime | None, *, idempotency_key: str = "") -> int:
    until = until or timezone.now()  # A run that was started manually has no scheduled time.
    count = Order.objects.filter(created_at__gte=until - timedelta(days=1), created_at__lt=until).count()
    emails.send_report(until, count, idempotency_key or f"{until:%Y-%m-%d}")
    return count
