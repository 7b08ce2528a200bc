"""Workflows that 0.12.0 accepts and that stricter rules might stop, in the dumps from 0.12.0 on.

Leave them as they are.
"""

from django.core.mail import send_mail
from django.utils import timezone

from django_durable import recv, step, workflow
from tests.releases.stored_features import hold_turn, perform, record

QUEUE = "rules"
PRICE = 99  # It was 10 when the stored run began.


@step
def charge(customer, price):
    return perform(f"charge {customer} {price}")


@workflow(name="stored.sell")
def sell(customer):
    charged = charge(customer, PRICE)
    recv()
    return [charged, record(f"ship {customer}")]


@step
def stamp(event, moment):
    return perform(f"stamp {event}")


@workflow(name="stored.clock_in")
def clock_in():
    arrival = stamp("arrival", timezone.now())
    recv()
    return [arrival, stamp("departure", timezone.now())]


@workflow(name="stored.sign_up")
def sign_up(address):
    account = record(f"open {address}")
    send_mail("Welcome", "Your account is ready.", "shop@example.com", [address])
    recv()
    return [account, record(f"activate {address}")]


@step
def add_item(basket, item):
    basket.append(item)
    return perform(f"add {item}")


@workflow(name="stored.fill_basket")
def fill_basket():
    basket = []
    first = add_item(basket, "tea")
    recv()
    return [first, add_item([], "rice")]


@workflow(name="stored.delegate")
def delegate(name, *, waits):
    """Start a child, which inherits this run's timeout."""
    child = hold_turn.using(queue=QUEUE, id=f"heir of {name}").enqueue(name)
    return child.result() if waits else None
