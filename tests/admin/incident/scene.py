"""Fills the database with an incident. Worker processes execute every run.

The only thing that is simulated is the passage of time: `move_back` shifts what the workers have recorded.
At the end the workers are killed, and their leases are extended, which freezes the scene.
"""

import os
import random
import subprocess
import sys
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from decimal import Decimal
from functools import partial
from pathlib import Path
from tempfile import TemporaryFile
from urllib.parse import urlsplit

from django.db import connection
from django.db.models import Q
from django.db.models.functions import Now
from django.test import override_settings
from django.utils import timezone

from django_durable import Options, Status, control, enqueue_by_name, schedules, send
from django_durable.models import Executor, Limit, Queue, StepOutput, StreamEntry, WorkflowStatus
from django_durable.worker.maintenance.recovery import Recovery
from django_durable.worker.maintenance.timers import cancel_overdue
from tests.admin.incident import settings, workflows
from tests.support.waiting import until

ROOT = Path(__file__).resolve().parents[3]
PATIENCE = 100  # seconds
wait_until = partial(until, seconds=PATIENCE, interval=0.1)
MINUTE = 60
MOVE_BACK = """
WITH moved AS (
    SELECT w.id, given.seconds, make_interval(secs => given.seconds) AS time
    FROM unnest(%(ids)s::text[], %(seconds)s::float8[]) AS given (id, seconds)
    JOIN durable_workflow_status AS w ON given.id IN (w.id, w.parent_id)
), steps AS (
    UPDATE durable_step_output
    SET started_at = started_at - time, completed_at = completed_at - time, output = CASE
        WHEN name = 'durable.sleep' OR name LIKE 'durable.%%.timer' THEN (output::float8 - seconds)::text
        WHEN step < 0 AND (output::jsonb -> 'until')::float8 > 0
        THEN jsonb_set(output::jsonb, '{until}', to_jsonb((output::jsonb->'until')::float8 - seconds))::text
        ELSE output
    END
    FROM moved WHERE workflow_id = moved.id
), messages AS (
    UPDATE durable_message SET sent_at = sent_at - time FROM moved WHERE workflow_id = moved.id
), log_lines AS (
    UPDATE durable_stream_entry SET written_at = written_at - time FROM moved WHERE workflow_id = moved.id
), events AS (
    UPDATE durable_event SET updated_at = updated_at - time FROM moved WHERE workflow_id = moved.id
)
UPDATE durable_workflow_status AS w
SET created_at = created_at - time, updated_at = updated_at - time, started_at = started_at - time,
    completed_at = completed_at - time, wake_at = wake_at - time, deadline = deadline - time
FROM moved WHERE w.id = moved.id
"""


def fill():
    """Fill the current database, which must be migrated and have no runs."""
    with override_settings(DURABLE=settings.DURABLE), ExitStack() as workers:
        create_queues()
        crash_workers()
        workers.enter_context(worker("web-1", "default", "orders", "billing", "images", LEASE="12"))
        workers.enter_context(worker("web-2", "mail", "crm", "reports"))
        wait_until(lambda: Executor.objects.count() == 2)
        fulfil_orders()
        work_for_an_hour()
        undo_sales()
        wait_for_turns_and_holds()
        leave_runs_waiting()
    freeze_workers()


def create_queues():
    for name in ("default", "orders", "billing", "images", "videos", "reports"):
        Queue.objects.get_or_create(name=name)
    Queue.objects.create(name="mail", concurrency=8)
    Queue.objects.create(name="crm", rate_limit=10, rate_period=timedelta(hours=1))
    Limit.objects.create(key="archive", max_running=1)
    Limit.objects.set("sms", max_starts=100, per=MINUTE)


def crash_workers():
    """Kill two workers. The next worker parks the run that lost both, and finishes the one that lost one."""
    runs = [
        workflows.make_thumbnails.using(id="thumbnails-88").enqueue(88).id,
        workflows.export_invoice.using(id="export-recovered").enqueue("R-2041").id,
    ]
    for queues in (["images", "billing"], ["images"]):
        with worker("batch-1", *queues, DOOMED="yes"):
            running = WorkflowStatus.objects.filter(pk__in=runs, status=Status.PENDING, steps__step=1)
            wait_until(lambda running=running: running.count() == len(runs))
        Executor.objects.update(lease_expires_at=Now())
        Recovery("default", lease=0).run_once()
        del runs[1:]


def fulfil_orders():
    """Leave one order finished after its three-day sleep, and another in the middle of it."""
    orders = [
        workflows.fulfil.using(id=f"order-{order}", attributes={"order": order})
        .enqueue(order, total=total)
        .id
        for order, total in ((4711, Decimal("84.50")), (4712, Decimal("19.90")))
    ]
    runs = WorkflowStatus.objects.filter(pk__in=orders, status=Status.WAITING)
    wait_until(lambda: runs.filter(wait_topic="message packed").count() == 2)
    wait_until(lambda: StreamEntry.objects.filter(workflow__in=orders).count() == 6)  # their log lines
    move_back(dict.fromkeys(orders, 47 * MINUTE))
    for order in orders:
        send(order, {"by": "station 3"}, "packed")
    wait_until(lambda: runs.filter(wait_topic=None, steps__name="durable.sleep").count() == 2)
    move_back({orders[0]: timedelta(days=3).total_seconds() - 1, orders[1]: 26 * 60 * MINUTE})
    wait_for(Status.SUCCESS, orders[0])


def work_for_an_hour():
    """Execute runs and spread them over the last hour. The mail server went down 20 minutes ago."""
    ages = random.Random(0)
    moves = {}
    for customers, oldest in ((range(1000, 1200), 59), (range(8000, 8024), 20), (range(9000, 9006), 58)):
        runs = workflows.send_mail.enqueue_many([((customer,), {}) for customer in customers])
        moves |= {run.id: ages.uniform(0, oldest * MINUTE) for run in runs}
    moves[workflows.bill_customers.using(id="billing-december").enqueue(120).id] = 95 * MINUTE
    moves[workflows.import_catalogue.using(id="import-spring").enqueue("spring.csv").id] = 12 * MINUTE
    cron = "0 5 * * *" if timezone.now().hour == 2 else "0 3 * * *"  # It must not fire during the scene.
    schedules.set("nightly-report", workflows.send_nightly_report, cron=cron, timezone="UTC")
    schedules.backfill("nightly-report", timezone.now() - timedelta(days=3), timezone.now())
    wait_until(lambda: not WorkflowStatus.objects.active().exclude(pk="order-4712").exists())
    move_back(moves)


def undo_sales():
    """Three sales fail after their payment. Two are refunded, and the refund of the third fails."""
    for sale in (11, 12, 13):
        workflows.sell_ticket.using(id=f"sale-{sale}").enqueue(sale)
    handlers = WorkflowStatus.objects.filter(name="tickets.apologize", status=Status.SUCCESS)
    wait_until(lambda: handlers.count() == 3)
    runs = WorkflowStatus.objects.filter(Q(pk__startswith="sale-") | Q(headers__follows__startswith="sale-"))
    move_back(dict.fromkeys(runs.values_list("pk", flat=True), 5 * MINUTE))


def wait_for_turns_and_holds():
    """Leave a run between two batches, two runs behind another of their key, and a key on hold."""
    audit = workflows.audit_permissions.using(id="audit-1").enqueue()
    for entry in (1, 2, 3):
        workflows.post_entry.using(id=f"entry-{entry}").enqueue(7, Decimal(entry * 250))
    wait_for(Status.WAITING, workflows.notify_by_text.using(id="text-1").enqueue(1).id)
    texts = [workflows.notify_by_text.using(id=f"text-{each}").enqueue(each).id for each in (2, 3, 4)]
    wait_for(Status.WAITING, audit.id, "entry-1", *texts)
    workflows.notify_by_text.using(id="text-5", limit_key="sms").enqueue(5)


def leave_runs_waiting():
    question = workflows.answer_customer.using(id="question-1").enqueue("My print arrived torn.")
    wait_for(Status.WAITING, question.id)
    control.pause("reports")
    reports = workflows.build_report.enqueue_many([((customer,), {}) for customer in range(150)])
    workflows.sync_contact.enqueue_many([((contact,), {}) for contact in range(13)])
    workflows.sync_contact.using(id="contact-13").enqueue(13)
    unserved = workflows.make_thumbnails.using(id="thumbnails-89", queue="videos").enqueue(89)
    workflows.send_mail.using(id="reminder-1", delay=timedelta(hours=2)).enqueue(1001, template="reminder")
    enqueue_by_name("legacy.cleanup", options=Options(id="cleanup-1"))
    exports = workflows.export_invoice.using(limit_key="archive")
    running, blocked = (
        exports.using(id="export-large").enqueue("large"),
        exports.using(id="export-next").enqueue("R-2042"),
    )
    bookings = [workflows.book.using(id=f"booking-{order}").enqueue(order).id for order in range(4713, 4721)]
    late = workflows.confirm_order.using(id="confirm-late", timeout=timedelta(minutes=30)).enqueue(4730)
    waiting = workflows.confirm_order.using(id="confirm-4731").enqueue(4731)
    wait_for(Status.WAITING, *bookings, late.id, waiting.id)
    wait_until(StepOutput.objects.filter(workflow_id=running.id).exists)
    wait_until(lambda: WorkflowStatus.objects.filter(queue="crm", status=Status.SUCCESS).count() == 10)

    move_back(dict.fromkeys([*bookings, late.id], 30 * MINUTE))
    cancel_overdue("default")
    wait_until(lambda: StepOutput.objects.filter(workflow_id__in=bookings, step=-2, attempts=2).count() == 8)
    wait_for(Status.WAITING, *bookings)
    moves = {**dict.fromkeys(bookings, 4 * MINUTE), running.id: 22 * MINUTE, blocked.id: 21 * MINUTE}
    moves |= {run.id: 41 * MINUTE for run in reports} | {waiting.id: 8 * MINUTE, question.id: 6 * MINUTE}
    move_back(moves | {unserved.id: 17 * MINUTE})
    wait_until(Executor.objects.filter(steps__has_key=running.id).exists)


def freeze_workers():
    """Extend the leases, and move the step in progress back as far as its run."""
    Executor.objects.update(lease_expires_at=Now() + timedelta(seconds=settings.DURABLE["LEASE"]))
    reporter = Executor.objects.get(steps__has_key="export-large")
    reporter.steps["export-large"][0][2] += 22 * MINUTE
    reporter.save(update_fields=["steps"])


@contextmanager
def worker(name, *queues, settings=settings, **environ):
    """Run a worker process for the duration of the block, and then kill it."""
    url = urlsplit(os.environ["DATABASE_URL"])
    url = f"{url.scheme}://{url.netloc}/{connection.settings_dict['NAME']}?{url.query}".rstrip("?")
    command = [sys.executable, "-m", "django", "run_queues", "--worker-id", name, "--poll-interval", "0.2"]
    with (
        TemporaryFile() as log,
        subprocess.Popen(
            [
                *command,
                "--skip-checks",
                "--settings",
                settings.__name__,
                *(f"--queue={each}" for each in queues),
            ],
            cwd=ROOT,
            env={**os.environ, "DATABASE_URL": url, **environ},
            stdout=subprocess.DEVNULL,
            stderr=log,
        ) as process,
    ):
        try:
            yield
        except Exception as error:
            log.seek(0)
            error.add_note(f"The log of {name} ends with:\n{log.read()[-3000:].decode(errors='replace')}")
            raise
        finally:
            process.kill()


def move_back(seconds_by_id):
    """Move everything that is recorded about these runs and their children into the past."""
    with connection.cursor() as cursor:
        cursor.execute(
            MOVE_BACK, {"ids": list(seconds_by_id), "seconds": [*map(float, seconds_by_id.values())]}
        )


def wait_for(status, *ids):
    runs = WorkflowStatus.objects.filter(pk__in=ids)

    def have_arrived():
        errors = list(runs.filter(status=Status.ERROR).exclude(status=status).values_list("error"))
        assert not errors, errors
        return runs.filter(status=status).count() == len(ids)

    wait_until(have_arrived)
