"""The shop's workflows. Its carrier and its mail server are down, and some of its work never finishes."""

import asyncio
import logging
import os
import threading
import time
from datetime import timedelta
from decimal import Decimal
from importlib import import_module
from smtplib import SMTPRecipientsRefused

from django.contrib.auth.models import Permission

from django_durable import gather, in_batches, recv, set_event, sleep, step, step_context, workflow
from django_durable.models import Limit

LARGE_IMPORT = 140  # rows; the last but five is damaged

logger = logging.getLogger("shop")


def hang():
    threading.Event().wait()


@workflow(name="orders.fulfil", queue="orders")
def fulfil(order, *, total):
    reserve_stock(order)
    charge_card(order, total)
    recv("packed", timeout=timedelta(days=1))
    label = print_label(order)
    sleep(timedelta(days=3))
    ask_for_review(order)
    return label


@step(name="reserve_stock")
def reserve_stock(order):
    time.sleep(0.15)
    logger.info("Reserved 2 items in Leipzig")
    return {"warehouse": "Leipzig", "items": 2}


@step(name="charge_card", max_attempts=5, interval=0.2)
def charge_card(order, total):
    time.sleep(0.2)
    if step_context().attempt == 1:
        logger.warning("The payment provider did not answer")
        raise TimeoutError("payments.example did not answer")
    logger.info("Charged %s EUR", total)
    return {"payment": f"pay_{order}", "amount": total}


@workflow(name="shipping.print_label", queue="orders")
def print_label(order):
    time.sleep(0.3)
    return f"LBL-{order}"


@step(name="ask_for_review")
def ask_for_review(order):
    logger.info("Asking for a review of order %s", order)
    time.sleep(0.2)
    return "sent"


@workflow(name="shipping.book", queue="orders")
def book(order, *, weight=Decimal("1.25")):
    weigh_parcel(order, weight)
    return call_carrier(order)


@step(name="weigh_parcel")
def weigh_parcel(order, weight):
    return {"kg": weight, "size": "M"}


@step(name="call_carrier", max_attempts=8, interval=1800, backoff=1)
def call_carrier(order):
    raise ConnectionError("api.carrier.example:443: connection refused")


@workflow(name="mail.send", queue="mail")
def send_mail(customer, template="receipt"):
    return deliver(customer, render(customer, template))


@step(name="render")
def render(customer, template):
    return {"subject": f"Your {template}", "bytes": 18_234}


@step(name="deliver", max_attempts=3, interval=0)
def deliver(customer, message):
    if customer >= 9000:
        raise SMTPRecipientsRefused({f"customer{customer}@example.org": (550, "No such user")})
    if customer >= 8000:
        raise ConnectionError("smtp.example.org:587: connection refused")
    return "accepted"


@workflow(name="billing.run", queue="billing")
def bill_customers(customers):
    return len(gather(*write_invoice.enqueue_many([((customer,), {}) for customer in range(customers)])))


@workflow(name="billing.invoice", queue="billing")
def write_invoice(customer):
    if customer % 7 == 6:
        raise ValueError(f"customer {customer} has no VAT number")
    return Decimal(customer) + Decimal("19.90")


@workflow(name="billing.export", queue="billing")
def export_invoice(invoice):
    load_invoice(invoice)
    upload_invoice(invoice)


@step(name="load_invoice")
def load_invoice(invoice):
    return {"invoice": invoice, "pages": 412}


@step(name="upload_invoice")
def upload_invoice(invoice):
    if invoice == "large" or "DOOMED" in os.environ:
        hang()


@workflow(name="catalogue.thumbnails", queue="images")
def make_thumbnails(product):
    download_image(product)
    hang()


@step(name="download_image")
def download_image(product):
    return {"width": 48_000, "height": 32_000}


@workflow(name="catalogue.import")
def import_catalogue(file):
    for row in range(1, LARGE_IMPORT + 1):
        import_row(row)


@step(name="import_row")
def import_row(row):
    if row == LARGE_IMPORT - 5:
        raise KeyError("price")
    return row


@workflow(name="orders.confirm", queue="orders")
def confirm_order(order):
    set_event("state", "waiting for the customer")
    return recv("confirmation")


@workflow(name="crm.sync", queue="crm")
def sync_contact(contact):
    return "synced"


@workflow(name="reports.build", queue="reports")
def build_report(customer):
    return "built"


@workflow(name="reports.nightly", schedulable=True)
def send_nightly_report():
    raise PermissionError("the bucket 'reports' is read-only")


@step(name="release_seat")
def release_seat(sale):
    return "released"


@step(name="reserve_seat", undo=release_seat)
def reserve_seat(sale):
    return {"row": 7, "seat": sale}


@step(name="refund_payment", max_attempts=3, interval=0)
def refund_payment(sale):
    if sale == 13:
        raise ConnectionError("payments.example:443: connection reset")
    return "refunded"


@step(name="take_payment", undo=refund_payment)
def take_payment(sale):
    return f"pay_{sale}"


@step(name="issue_ticket")
def issue_ticket(sale):
    raise LookupError("the concert has been called off")


@workflow(name="tickets.apologize", queue="orders")
def apologize(run):
    return "sent"


@workflow(name="tickets.sell", queue="orders", on_failure=apologize)
def sell_ticket(sale):
    reserve_seat(sale)
    take_payment(sale)
    issue_ticket(sale)


@step(name="check_permissions", atomic=True)
def check_permissions(permissions):
    time.sleep(0.2)


@workflow(name="accounts.audit")
def audit_permissions():
    return in_batches(Permission.objects.all(), check_permissions, size=10, pause=timedelta(hours=1))


@workflow(name="accounts.post", limit_key="account:{account}", ordered=True)
def post_entry(account, amount):
    return recv("countersigned")


@step(name="send_text", limit_key="sms", max_attempts=5, interval=0)
def send_text(customer):
    if customer == 1 and step_context().attempt == 1:
        Limit.objects.hold("sms", until=timedelta(hours=2))
        raise ConnectionError("sms.example: 429 Too Many Requests")
    return "delivered"


@workflow(name="sms.notify")
def notify_by_text(customer):
    return send_text(customer)


@workflow(name="support.answer", queue="orders")
async def answer_customer(question):
    module = await asyncio.to_thread(import_module, "tests.admin.incident.agent")  # It is slow to import.
    return (await module.agent.run(question)).output
