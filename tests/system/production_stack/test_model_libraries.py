"""In a real worker, steps see the current rows of models that libraries have extended."""

import json
from contextlib import closing

import pytest

from tests.stages import only_if_thorough
from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

pytestmark = only_if_thorough

SETTINGS = """
LANGUAGE_CODE = "en"
PARLER_ENABLE_CACHING = False
"""
MODELS = """
from django.db import models
from django_fsm import ConcurrentTransitionMixin, FSMField, transition
from django_lifecycle import AFTER_UPDATE, LifecycleModel, hook
from djmoney.models.fields import MoneyField
from parler.models import TranslatableModel, TranslatedFields

class Wallet(models.Model):
    balance = MoneyField(max_digits=9, decimal_places=2, default_currency="EUR", default=100)

class Order(LifecycleModel):
    status = models.TextField(default="new")
    details = models.JSONField(default=dict)

    @hook(AFTER_UPDATE, when="status", changes_to="paid")
    def send_receipt(self):
        self.receipt_set.create()

class Receipt(models.Model):
    order = models.ForeignKey(Order, models.CASCADE)

class Parcel(ConcurrentTransitionMixin, models.Model):
    state = FSMField(default="new")

    @transition(state, "new", "sent")
    def send(self):
        pass

class Product(TranslatableModel):
    stock = models.IntegerField(default=0)
    translations = TranslatedFields(title=models.TextField())
"""
WORKFLOWS = """
from asgiref.sync import sync_to_async
from django.db.models import F

from app.models import Order, Parcel, Product, Wallet
from django_durable import step, step_context, workflow

@step
def plain(action, row):
    action(row)

@step(atomic=True, max_attempts=2, interval=0)
def retried(action, row):
    action(row)
    if step_context().attempt == 1:
        raise ConnectionError

@step
async def awaited(action, row):
    await sync_to_async(action)(row)

@step(isolated=True, timeout=120)
def isolated(action, row):
    action(row)

def save(row):
    row.save()

def read_balance(wallet):
    assert wallet.balance.amount == 100

def debit(wallet):
    Wallet.objects.filter(pk=wallet.pk).update(balance=F("balance") - 30)

def pay_through_another_instance(order):
    other = Order.objects.get(pk=order.pk)
    other.status = "paid"
    other.save()

def send(parcel):
    parcel.send()
    parcel.save()

def take_back(parcel):
    Parcel.objects.filter(pk=parcel.pk).update(state="new")

def restock(product):
    Product.objects.filter(pk=product.pk).update(stock=1)

def translate(product):
    product.set_current_language("de")
    product.title = "Stuhl"
    product.save()

def process(way, wallet, order, parcel, product):
    call = globals()[way]
    for row, actions in [
        (wallet, [read_balance, debit, save]),
        (order, [pay_through_another_instance, save]),
        (parcel, [send, take_back, send]),
        (product, [restock, translate]),
    ]:
        for action in actions:
            call(action, row)

@workflow
def with_arguments(way, wallet, order, parcel, product):
    process(way, wallet, order, parcel, product)

@step
def find(*rows):
    managers = [Wallet.objects, Order.objects, Parcel.objects, Product.objects]
    return [manager.get(pk=row.pk) for manager, row in zip(managers, rows)]

@workflow
def with_results(way, *rows):
    process(way, *find(*rows))
"""
SCRIPT = """
import json
from django_durable import retrieve
from app.workflows import *

wallet, order, parcel = Wallet.objects.create(), Order.objects.create(), Parcel.objects.create()
product = Product.objects.create(title="Chair")
retrieve({job}.enqueue({way!r}, wallet, order, parcel, product).id).result(timeout=120)
print(json.dumps(dict(
    balance=int(Wallet.objects.get(pk=wallet.pk).balance.amount),
    status=Order.objects.get(pk=order.pk).status,
    receipts=order.receipt_set.count(),
    state=Parcel.objects.get(pk=parcel.pk).state,
    stock=Product.objects.get(pk=product.pk).stock,
    titles=dict(product.translations.values_list("language_code", "title")),
)))
"""


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    folder = tmp_path_factory.mktemp("shop")
    with closing(Postgres()) as postgres, closing(Project(folder, postgres.create().url())) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", WORKFLOWS)
        project.manage("migrate", "--run-syncdb")
        project.worker()
        yield project


@pytest.fixture(scope="module", params=["with_arguments", "with_results"])
def job(request):
    return request.param


@pytest.fixture(scope="module", params=["plain", "retried", "awaited", "isolated"])
def stored(request, shop, job):
    """What the rows hold after a job has passed their instances from step to step."""
    return json.loads(shop.python(SCRIPT.format(job=job, way=request.param)).splitlines()[-1])


def test_a_money_field_that_was_read_does_not_undo_a_debit(stored):
    assert stored["balance"] == 70


def test_a_lifecycle_hook_fires_once_for_one_change(stored):
    assert (stored["status"], stored["receipts"]) == ("paid", 1)


def test_a_state_machine_continues_from_a_state_that_was_reset(stored):
    assert stored["state"] == "sent"


def test_a_translated_model_keeps_the_chosen_language(stored):
    assert (stored["stock"], stored["titles"]) == (1, {"en": "Chair", "de": "Stuhl"})
