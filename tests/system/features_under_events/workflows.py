"""The code of the features. Each run prepares, does some work that waits at a gate, and ends.

With `undoable`, its preparation has an undo. Workers with INCOMPATIBLE in their environment have a later
version of this code, which adds a step at the start, renames the undo and lacks the tasks.
"""

import asyncio
import os
from contextlib import contextmanager, nullcontext
from datetime import timedelta

from celery import Celery
from django.contrib.auth.models import Group, User
from django.db import DatabaseError, connection, transaction

from django_durable import Runs, in_batches, recv, schedule, step, wait_first, workflow, workflow_id
from django_durable.tasks import task
from tests.system.features_under_events import ledger
from tests.system.features_under_events.models import Order

IS_INCOMPATIBLE = "INCOMPATIBLE" in os.environ

celery = Celery()
celery.config_from_object("django.conf:settings", namespace="CELERY")


User.add_to_class("runs", Runs(on_delete="cancel"))


@contextmanager
def wrapping_errors():
    try:
        yield
    except DatabaseError as error:
        if not ledger.WRAPPING.exists():
            raise
        raise LookupError("the stock is unknown") from ExceptionGroup("all warehouses failed", [error])


def work(run, *, key=None, item="", atomic=False):
    """Have one effect, after waiting at the gate with a transaction open."""
    with ledger.exclusively(run, run), ledger.exclusively(run, key) if key else nullcontext():
        with wrapping_errors(), transaction.atomic():
            Group.objects.exists()
            ledger.note(run, "begin", os.getpid())
            ledger.wait_at_gate()
            Group.objects.exists()
        if ledger.FAILING.exists():
            raise ValueError("the work is failing")
        ledger.note_in_transaction(run, item) if atomic else ledger.note(run, "effect", item)
        if ledger.RECONNECTING.exists() and not atomic:
            connection.close()
            Group.objects.exists()


@step(atomic=True)
def create_order():
    return Order.objects.create()


@step(name="return stock" if IS_INCOMPATIBLE else "release stock")
def give_back(run, order):
    assert order.pk
    with ledger.exclusively(run, run):
        ledger.note(run, "undo")


@step(undo=give_back)
def reserve(run, order):
    ledger.note(run, "reserve")


@step
def look_up(run, order):
    ledger.note(run, "look up")


@step
def audit():
    pass


def prepare(undoable, order=None):
    if IS_INCOMPATIBLE:
        audit()
    if order is None:
        order = create_order()
    (reserve if undoable else look_up)(workflow_id(), order)
    assert order.pk


@step
def plain_step(run, key=None):
    work(run, key=key)


@workflow(name="step")
def with_step(undoable):
    prepare(undoable)
    plain_step(workflow_id())


@step(atomic=True)
def atomic_step(run):
    work(run, atomic=True)


@workflow(name="atomic step")
def with_atomic_step(undoable):
    prepare(undoable)
    atomic_step(workflow_id())


@step
async def threaded_step(run):
    await asyncio.to_thread(work, run)


@workflow(name="async step with a thread")
async def with_threaded_step(undoable):
    if IS_INCOMPATIBLE:
        await audit.acall()
    await (reserve if undoable else look_up).acall(workflow_id(), await create_order.acall())
    await threaded_step(workflow_id())


@step(isolated=True)
def isolated_step(run):
    work(run)


@workflow(name="isolated step")
def with_isolated_step(undoable):
    prepare(undoable)
    isolated_step(workflow_id())


@step(isolated="reuse")
def warm_up(run):
    ledger.note(run, "warm up", os.getpid())


@step(isolated="reuse")
def reused_step(run):
    work(run)


@workflow(name="step in a reused process")
def with_reused_step(undoable):
    prepare(undoable)
    warm_up(workflow_id())
    reused_step(workflow_id())


@step
def refund(run):
    with ledger.exclusively(run, run):
        ledger.note(run, "refund")


@step(undo=refund)
def charge(run):
    work(run)


@workflow(name="unfinished step with an undo")
def with_charge(undoable):
    prepare(undoable)
    charge(workflow_id())


@step(atomic=True)
def delete_order(order):
    order.delete()


@workflow(name="run that deletes its row", about="order")
def deleting(undoable, order):
    prepare(undoable, order)
    plain_step(workflow_id())
    child = bystander.using(delay=1).enqueue()  # It is about the same row, and outlives it.
    delete_order(order)
    child.result()


if not IS_INCOMPATIBLE:

    @task(isolated="reuse")
    def reused_task():
        work(workflow_id())

    @task
    def enqueuing_task():
        ledger.note(workflow_id(), "enqueued", bystander.enqueue(waits=False).id)
        work(workflow_id())

    @task
    def plain_task():
        work(workflow_id())

    @celery.task(name="Celery task", bind=True, acks_late=True, reject_on_worker_lost=True)
    def celery_task(self):
        if not self.request.retries:
            ledger.note(workflow_id(), "look up")
            raise self.retry(countdown=0)
        work(workflow_id())


@step(atomic=True)
def batch_step(groups):
    (group,) = groups
    if group.name == "second":
        work(workflow_id(), item=group.name, atomic=True)
    else:
        ledger.note_in_transaction(workflow_id(), group.name)


@workflow(name="batch")
def with_batches(undoable):
    prepare(undoable)
    in_batches(Group.objects.all(), batch_step, size=1)


@workflow(name="child")
def child(undoable):
    prepare(undoable)
    plain_step(workflow_id())


@workflow(name="parent")
def parent(undoable):
    prepare(undoable)
    child(undoable)


@workflow(name="message")
def with_message(undoable):
    prepare(undoable)
    recv("go")
    plain_step(workflow_id())


@workflow(name="first of several")
def with_wait_first(undoable):
    prepare(undoable)
    recv(wait_first(topics=["stop", "go"], timeout=3600))
    plain_step(workflow_id())


@workflow(name="kept run", keep=timedelta(hours=1))
def kept(undoable):
    prepare(undoable)
    plain_step(workflow_id())


@workflow(name="child about a row")
def child_about_a_row(undoable):
    prepare(undoable)
    plain_step(workflow_id())


@workflow(name="about a row")
def about_a_row(undoable):
    prepare(undoable)
    child_about_a_row(undoable)


@step
def tell_staff(run):
    with ledger.exclusively(run, run):
        ledger.note(run, "handler")


@workflow(name="handler")
def handler(run):
    tell_staff(run.id)


@workflow(name="undo with a handler", on_failure=handler)
def with_handler(undoable):
    prepare(undoable)
    plain_step(workflow_id())


@workflow(name="ordered run", limit_key="ordered:{undoable}", ordered=True)
def ordered(undoable):
    prepare(undoable)
    plain_step(workflow_id(), f"ordered {undoable}")


@workflow(name="follow")
def following(undoable):
    prepare(undoable)
    plain_step(workflow_id(), f"follow {undoable}")


@workflow(name="replace")
def replacing(undoable):
    prepare(undoable)
    plain_step(workflow_id(), f"replace {undoable}")


@step(limit_key="api:{undoable}")
def use_up_the_rate(undoable):
    pass


@step(limit_key="api:{undoable}")
def limited_step(run, undoable):
    work(run)


@workflow(name="step limit")
def with_step_limit(undoable):
    prepare(undoable)
    use_up_the_rate(undoable)
    limited_step(workflow_id(), undoable)


@workflow(name="schedule", queue="scheduled", schedulable=True)
def scheduled(undoable):
    prepare(undoable)
    plain_step(workflow_id())


# These have nothing to do with the features, so nothing may hold them up.


@workflow(name="bystander")
def bystander(waits=False):
    if waits:
        recv("never")


leaked = []


@workflow(name="leaking bystander")
def leak(megabytes):
    leaked.append(b"x" * megabytes * 2**20)


@schedule(every=1)
@workflow(name="scheduled bystander", queue="scheduled")
def scheduled_bystander():
    pass
