"""A script for the example project of an earlier release, which leaves runs at every stage of its workflows.

It runs a worker whose steps hang at chosen points, and then kills itself. The local part of each order's
email address is the state in which the order should end.
"""

import os
import signal
import threading
import time

import django

stops = {}  # The step and the chunk at which to hang, by run id.
reached = set()
failing = {}  # The step that raises an error, by run id.


def arrive(run_id, step, part=0):
    if stops.get(run_id) == (step, part):
        reached.add(run_id)
        threading.Event().wait()
    if failing.get(run_id) == step:
        from django_durable.exceptions import Fail

        raise Fail("out of service")


def stop_after(step, prefix):
    def call(pk, *args):
        try:
            result = step(pk, *args)
        except Exception:
            arrive(f"{prefix}-{pk}", "error")
            raise
        arrive(f"{prefix}-{pk}", f"after {step.__name__}")
        return result

    return call


def main():
    from django.contrib.auth.models import User
    from django.core.management import call_command
    from django.test import Client

    from django_durable.models import WorkflowStatus
    from shop import catalogue, counter, journal, post, shelving, workflows
    from shop.models import CatalogueImport

    call_command("migrate", verbosity=0)
    product, repriced, *_ = shelving.dress_window(100)
    has_undos, has_support = hasattr(workflows, "refund"), hasattr(workflows, "support")
    journal.began = arrive
    for name in ("charge", "confirm"):
        setattr(workflows, name, stop_after(getattr(workflows, name), "order"))
    for name in ("import_chunk", "close_import"):
        setattr(workflows, name, stop_after(getattr(workflows, name), "import"))

    def place_order(outcome, card, stop=None, *, fail=None, quantity=1):
        order = counter.place_order(f"{outcome}@example.com", card, [(product, quantity)])
        failing[order.workflow_id] = fail
        if stop:
            stops[order.workflow_id] = stop, 0

    def start_import(*stop, version=None):
        row = CatalogueImport.objects.create(
            version=version or catalogue.release(), rows_total=25, chunk_size=10
        )
        # The imports' own queue allows only two at a time.
        workflows.import_catalogue.using(id=row.workflow_id, queue="orders").enqueue(row.pk)
        stops[row.workflow_id] = stop

    place_order("refunded" if has_support else "shipped", "works")
    for stop in ("reserve", "charge", "ship", "confirm", "after confirm"):
        place_order("shipped", "flaky", stop)
    for stop in (
        "charge",
        "error",
        "refund",
        "release",
        "order_exists",
        "decline",
        "confirm",
        "after confirm",
    ):
        if stop in ("error", "after confirm") or hasattr(workflows, stop):
            place_order("declined", "declined", stop)
    place_order("declined", "works", "decline", quantity=1000)
    if has_undos:
        place_order("declined", "works", "refund", fail="ship")
        place_order("shipped", "works", "refund", fail="confirm")
    for stop in [("import_chunk", 0), ("import_chunk", 2), ("close_import", 0), ("after close_import", 0)]:
        start_import(*stop)
    start_import("error", 0, version="outdated")
    if has_support:
        workflows.support.using(id="question").enqueue(1, "It is torn")
        workflows.report.enqueue()
        stops["report"] = "mail_report", 0
        post.report = lambda *args: arrive("report", "mail_report")

    def kill_when_ready():
        from django.db import transaction

        waiting = WorkflowStatus.objects.filter(pk="question", status="WAITING")
        while reached != set(stops) or (has_support and not waiting.exists()):
            time.sleep(0.1)
        with transaction.atomic():  # These runs are left in their queues.
            place_order("shipped", "works")
            place_order("declined", "declined")
            start_import()
            if has_support:
                from shop.tasks import send_letter_again

                send_letter_again.enqueue(1)
            if hasattr(workflows, "raise_prices"):
                client = Client(SERVER_NAME="localhost")
                client.force_login(User.objects.create_superuser("admin"))
                form = {"action": "shop.raise_prices", "_selected_action": [repriced.pk]}
                client.post("/admin/shop/product/", form)
        os.kill(os.getpid(), signal.SIGKILL)

    threading.Thread(target=kill_when_ready, daemon=True).start()
    no_reload = ["--no-reload"] if has_support else []  # Both are new in 0.2.0.
    call_command("run_queues", *no_reload, "--slots=30", "--queue=orders")


if __name__ == "__main__":
    django.setup()
    main()
