"""The runs that hold pydantic models, URLs and paths, in the dumps from 0.9.0 on. Leave them as they are."""

from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path, PureWindowsPath

from django.test import override_settings
from pydantic import BaseModel, ConfigDict, Field, HttpUrl, PrivateAttr

from django_durable import recv, set_event, step, workflow
from django_durable.tasks import task
from tests.releases.stored_features import perform
from tests.releases.stored_schedules import TASKS

QUEUE = "pydantic"
DURABLE = {"QUEUES": {QUEUE: {}}}
URL = HttpUrl("https://example.com/invoices/7?copy=1")
PATH = Path("invoices/7.pdf")


class Item(BaseModel):
    price: Decimal
    quantity: int = 1


class Invoice(BaseModel):
    model_config = ConfigDict(extra="allow")

    customer: str = Field(alias="customerName")
    items: list[Item]
    issued_at: datetime
    url: HttpUrl
    file: Path
    _copies: int = PrivateAttr(0)


def build_invoice(customer):
    """Return a model with an alias, nested models, an unset default, an extra field and a private one."""
    invoice = Invoice(
        customerName=customer,
        items=[Item(price=Decimal("1.10")), Item(price=Decimal(2), quantity=3)],
        issued_at=datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC),
        url=URL,
        file=PATH,
        note="urgent",
    )
    invoice._copies = 2
    return invoice


def build_values(customer):
    return [build_invoice(customer), URL, PATH, PureWindowsPath("C:/invoices/7.pdf")]


@step
def issue(customer):
    perform(f"issue {customer}")
    return build_values(customer)


@workflow(name="stored.await_payment")
def await_payment(customer):
    values = issue(customer)
    set_event("invoice", values[0])
    recv("paid")
    return [values, recv("correction")]


@workflow(name="stored.file_invoice")
def file_invoice(*values):
    return list(values)


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE)
    def mail_invoice(*values):
        return list(values)
