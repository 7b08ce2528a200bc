"""The runs that only the screenshots need: Celery's tasks, workflows about rows, and two days of trends."""

import random
import time
from datetime import timedelta

from django.contrib.auth.models import User
from django.db.models.functions import Now

from django_durable import Status, gather, recv, step, workflow
from django_durable.models import Executor, Queue, WorkflowStatus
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


@workflow(name="shop.workflows.index_product", queue="celery")
def index_product(seconds):
    time.sleep(seconds)


@workflow(name="shop.workflows.import_prices", queue="celery")
def import_prices(seconds):
    time.sleep(seconds)


def work_for_two_days():
    """Execute the same work twice. On the second day, the search index is slow."""
    Queue.objects.get_or_create(name="celery")
    generator = random.Random(1)
    for hours, slowdown in ((30, 1), (6, 3)):
        runs = [index_product.enqueue(slowdown * generator.uniform(0.1, 0.4)) for _ in range(120)]
        runs.append(import_prices.enqueue(generator.uniform(20, 25)))
        scene.wait_for(Status.SUCCESS, *(run.id for run in runs))
        scene.move_back({run.id: hours * 60 * scene.MINUTE for run in runs})


def fill():
    user = User.objects.create(username="ada")
    with scene.worker("web-3", "celery", settings=celery_settings, LEASE="12"):
        workers = Executor.objects.filter(queues=["celery"])
        scene.wait_until(workers.exists)
        work_for_two_days()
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
