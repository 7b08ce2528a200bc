"""The newest runs in the screenshot of the list: Celery's tasks, and workflows about rows."""

from __future__ import annotations

from datetime import timedelta

from django.contrib.auth.models import User
from django.db.models.functions import Now

from django_durable import gather, recv, step, workflow
from django_durable.models import Executor, WorkflowStatus
from tests.admin.incident import celery_settings, scene
from tests.admin.incident.workflows import hang

task = celery_settings.app.task


@task(name="shop.tasks.send_receipt")
def send_receipt(order_id, language="en"):
    pass


@task(name="shop.tasks.sync_stock")
def sync_stock(sku):
    raise ConnectionError("warehouse is down")


@task(name="shop.tasks.call_webhook", autoretry_for=[TimeoutError], default_retry_delay=900)
def call_webhook(order_id):
    raise TimeoutError


@workflow(name="shop.workflows.pack", queue="celery")
def pack(parcel):
    pass


@workflow(name="shop.workflows.send_gift", queue="celery", about="user")
def send_gift(user):
    gather(pack.enqueue(1), pack.enqueue(2))
    recv("delivered")


@workflow(name="shop.workflows.export_order_history", queue="celery")
def export_order_history():
    step(name="write_archive")(hang)()


def fill():
    user = User.objects.create(username="ada")
    with scene.worker("web-3", "celery", settings=celery_settings, LEASE="12"):
        workers = Executor.objects.filter(queues=["celery"])
        scene.wait_until(workers.exists)
        for order_id in range(4705, 4711):
            send_receipt.delay(order_id)
        sync_stock.delay("A-17")
        send_receipt.apply_async([4711], {"language": "de"}, priority=5)
        call_webhook.delay(4711)
        export = export_order_history.using(about=user).enqueue()
        send_gift.enqueue(user)
        busy = WorkflowStatus.objects.filter(queue="celery", status__in=["ENQUEUED", "PENDING"])
        scene.wait_until(lambda: busy.count() == 1 and workers.filter(steps__has_key=export.id).exists())
    workers.update(lease_expires_at=Now() + timedelta(days=1))
