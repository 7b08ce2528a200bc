"""Make a dump of runs in every status, of schedules and of tasks, in the tables of a release.

In a worktree of the release, with this folder copied into its tests, and with the oldest PostgreSQL at hand:
DEVDB_BIN=system python -m tests.releases.fill tests/releases/stored-0.12.0.sql
"""

import os
import re
import signal
import subprocess
import sys
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from socket import gethostname
from typing import Any
from uuid import UUID

DAY = timedelta(days=1)
CENTURY = 36_500 * DAY
FERNET_TOKEN = re.compile(r"gAAAAA[\w=-]+")
NOISE = re.compile(
    r"^(--.*|\\.*|SET (?!check_function_bodies)\w+ = \S+;|)\n", re.MULTILINE
)  # comments, commands of psql, settings of a session


def values() -> dict[str, Any]:
    """One of each type that is stored."""
    from django_durable.models import Queue
    from tests.releases.stored_workflows import Colour, Parcel

    kept: dict[str, Any] = {"none": None, "int": 2**70, "float": 1.5, "text": "é\n", "list": [1, {"$": 2}]}
    kept |= {
        "keys": {1: "x"},
        "tuple": (1, (2,)),
        "set": {1, "a"},
        "frozenset": frozenset({3}),
        "bytes": b"\0",
    }
    kept |= {
        "datetime": datetime(2026, 1, 2, 3, 4, 5, 6, tzinfo=UTC),
        "date": date(2026, 1, 2),
        "length": DAY,
    }
    kept |= {
        "decimal": Decimal("1.10"),
        "uuid": UUID(int=7),
        "enum": Colour.RED,
        "dataclass": Parcel(Decimal(2)),
    }
    return kept | {"row": Queue.objects.get(name="default")}


def fill() -> None:
    from django.test import override_settings

    from django_durable import control, send
    from django_durable.models import Limit, Queue
    from django_durable.testing import crash_at, drain, freeze
    from tests.releases import stored_workflows as w

    leave_in_flight(w.everything.using(id="step").enqueue("step"))
    w.everything.using(id="parked").enqueue("nothing")
    with override_settings(DURABLE={"MAX_RECOVERY_ATTEMPTS": 1}), crash_at(w.work, times=2):
        drain()
    Queue.objects.set("mail", concurrency=2, rate_limit=5, rate_period=60, fair=True)
    Queue.objects.set("closed")
    control.pause("closed")
    Limit.objects.set("stripe", max_running=1, max_starts=2, per=CENTURY)
    for how in w.WAITS:
        if how != "step":
            w.everything.using(id=how).enqueue(how)
    w.branches.using(id="branches").enqueue()
    w.fails.using(id="fails").enqueue()
    w.keeps.using(id="values", priority=5, attributes={"tenant": "blue"}).enqueue(values())
    w.keeps.using(id="limited 1", limit_key="stripe").enqueue(1)
    with freeze():
        drain()
        send("branches", 1, "a")
        drain()
    control.fork("nothing", from_step=9, new_id="forked")
    w.keeps.using(id="cancelled").enqueue(1).cancel("not needed")
    w.keeps.debounce("key", period=CENTURY).enqueue(1)
    w.keeps.using(id="delayed", delay=CENTURY, deduplication_id="held").enqueue(1)
    w.keeps.using(id="closed", queue="closed", partition_key="p").enqueue(1)
    for number in (2, 3):
        w.keeps.using(id=f"limited {number}", limit_key="stripe").enqueue(number)
    send("time", "unread", "other", idempotency_key="once")


def fill_schedules() -> None:
    """Schedules of the code and of the database; one has fired, and is due again in each later test."""
    from django.core.management import call_command

    from django_durable import control, schedules
    from tests.releases.stored_schedules import declare

    report = declare()
    schedules.set("often", report.using(priority=7), every=1, args=[Decimal("1.10")])
    schedules.set(
        "paused", report, cron="30 2 * * mon", timezone="Asia/Tokyo", kwargs={"value": DAY}, jitter=60
    )
    schedules.pause("paused"), schedules.pause("yearly")
    while not control.list_workflows(schedule="often", status="SUCCESS"):
        call_command("run_queues", "--burst", "-v0")


def fill_features() -> None:
    """Follow-ups, turns, limits and batches, in a queue of their own so that no other run is executed."""
    from django_durable import retrieve, send
    from django_durable.admin import enqueue_selection
    from django_durable.models import Limit, Queue
    from django_durable.testing import drain, fail_step, freeze
    from tests.releases import stored_features as f
    from tests.testapp.models import Ledger

    def in_shop(workflow: Any, **options: Any) -> Any:
        return workflow.using(queue=f.QUEUE, **options)

    def execute() -> None:
        with freeze():
            drain(f.QUEUE)

    Queue.objects.set(f.QUEUE)
    f.OUT_OF_ORDER.update({"refund undo failed", "poll snoozed"})
    for order in ("undone", "undo failed"):
        in_shop(f.buy, id=order).enqueue(order, fails=True)
    for order in ("undo pending", "bought", "cancelled later"):
        in_shop(f.buy, id=order).enqueue(order)

    for number in (1, 2, 3):
        in_shop(f.hold_turn, id=f"ordered {number}", limit_key="account", ordered=True).enqueue(number)
    follow = in_shop(f.hold_turn, deduplication_id="followed", on_duplicate="follow")
    replace = in_shop(f.hold_turn, deduplication_id="replaced", on_duplicate="replace")
    follow.using(id="followed").enqueue("first")
    replace.using(id="replaced").enqueue("old")

    Limit.objects.set("customer:*", max_running=1, pattern=True)
    Limit.objects.set("mail", max_starts=1, per=CENTURY)
    Limit.objects.hold("held", CENTURY)
    for name in ("a 1", "a 2", "b 1"):
        in_shop(f.hold_turn, id=f"customer {name}", limit_key=f"customer:{name[0]}").enqueue(name)
    in_shop(f.hold_turn, id="held run", limit_key="held").enqueue("held")
    for name, key in (("within rate", "mail"), ("over rate", "mail"), ("held step", "held")):
        in_shop(f.announce, id=name).enqueue(name, key)
        execute()

    f.create_rows()
    in_shop(f.count_rows, id="batch failed").enqueue("failed")
    with fail_step(f.increment, ValueError("bad row")):
        execute()
    in_shop(f.count_rows, id="batch paused").enqueue("paused")
    enqueue_selection(in_shop(f.count_selection, id="selected"), Ledger.objects.filter(step="selected"))

    send(in_shop(f.compare, id="async").enqueue(), 1, "a")
    in_shop(f.watch, id="snoozed").enqueue()
    execute()

    follow.using(id="follower").enqueue("second")
    replace.using(id="replacement").enqueue("new")
    retrieve("undo pending").cancel()
    later = Ledger.objects.filter(step="selected later")
    enqueue_selection(in_shop(f.count_selection, id="selected later"), later)


def fill_rows() -> None:
    """Runs about rows of a plain model, a proxy, a parent and its child."""
    from django_durable.models import Queue
    from django_durable.testing import drain
    from tests.releases.stored_rows import QUEUE, create_rows, visit
    from tests.testapp.models import Customer, Order, Place, Restaurant, RushOrder

    Queue.objects.set(QUEUE)
    create_rows()
    for model, pk in (Order, 1), (RushOrder, 2), (Place, 1), (Restaurant, 2):
        name = model.__name__
        visit.using(queue=QUEUE, id=f"about {name}", about=Customer.objects.get()).enqueue(
            model.objects.get(pk=pk), name
        )
    drain(QUEUE)


def fill_encrypted() -> None:
    """Encrypted runs whose step has an undo, and is waiting for its second attempt."""
    from django.test import override_settings

    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_encrypted import DURABLE, QUEUE, pay
    from tests.releases.stored_features import OUT_OF_ORDER
    from tests.testapp.models import Restaurant

    Queue.objects.set(QUEUE)
    OUT_OF_ORDER.update({"charge first card", "charge second card"})
    with override_settings(DURABLE=DURABLE), freeze():
        pay.using(queue=QUEUE, id="encrypted").enqueue("first card")
        pay.using(queue=QUEUE, id="encrypted row").enqueue("second card", Restaurant.objects.get())
        drain(QUEUE)


def fill_erasure() -> None:
    """An erasure that waits for an undo, which needs the person's row."""
    from django_durable import control
    from django_durable.erasure import erase
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_erasure import PAUSED_QUEUE, QUEUE, create_person, join

    Queue.objects.set(QUEUE)
    Queue.objects.set(PAUSED_QUEUE)
    person = create_person()
    join.using(queue=PAUSED_QUEUE, id="member").enqueue(person)
    with freeze():
        drain(PAUSED_QUEUE)
        control.pause(PAUSED_QUEUE)
        erase(person, queue=QUEUE)
        drain(QUEUE)


def fill_children() -> None:
    """An async parent of five children, two of which have ended."""
    from django_durable import send
    from django_durable.models import Queue
    from django_durable.testing import drain
    from tests.releases.stored_children import QUEUE, collect

    Queue.objects.set(QUEUE)
    collect.using(queue=QUEUE, id="async parent").enqueue()
    drain(QUEUE)
    for name in "bd":
        send(f"child {name}", None)
    drain(QUEUE)


def fill_pauses() -> None:
    """A paused workflow, with one run whose message has arrived and one that has not begun."""
    from django_durable import control, send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_pauses import NAME, QUEUE, newsletter

    Queue.objects.set(QUEUE)
    newsletter.using(queue=QUEUE, id="paused woken").enqueue("May")
    with freeze():
        drain(QUEUE)
    control.pause_workflows(NAME)
    newsletter.using(queue=QUEUE, id="paused new").enqueue("June")
    for run in ("paused woken", "paused new"):
        send(run, None)


def fill_asyncio() -> None:
    """Waiting async runs whose histories have a timeout, a cancelled step and loops over `done`."""
    from django_durable import send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_asyncio import QUEUE, cancel_step, invoice, tally, time_out
    from tests.releases.stored_features import effects

    Queue.objects.set(QUEUE)
    time_out.using(queue=QUEUE, id="timed out step").enqueue()
    cancel_step.using(queue=QUEUE, id="cancelled step").enqueue()
    invoice.using(queue=QUEUE, id="one done").enqueue(list("abcd"))
    tally.using(queue=QUEUE, id="several done").enqueue(list("abcde"))
    for voter in "bce":
        send("several done", voter, voter)
    with freeze():
        for order in "ca":
            send("one done", order, order)
            drain(QUEUE)
    assert {"search timed out", "search cancelled"} <= set(effects)  # Both steps had begun.


def fill_repeats() -> None:
    """A step and a task that await their retries, runs with asyncio timers, and a run that has enqueued."""
    from django.test import override_settings

    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_repeats as r
    from tests.releases.stored_features import HOUR, OUT_OF_ORDER, effects
    from tests.releases.stored_schedules import TASKS

    Queue.objects.set(r.QUEUE)
    OUT_OF_ORDER.update({"debit savings", "notify letter"})
    with override_settings(TASKS=TASKS, DURABLE=r.DURABLE):
        # Shifting the time would also move the waits of all other runs, so this timer really runs out.
        fired = r.sign.using(queue=r.QUEUE, id="timer fired").enqueue("lease", 0.5)
        while "expire lease" not in effects:
            drain(r.QUEUE)
        assert fired.status == "WAITING"

        r.sign.using(queue=r.QUEUE, id="timer due").enqueue("loan", HOUR.total_seconds())
        r.sign.using(queue=r.QUEUE, id="timer pending").enqueue("sale", CENTURY.total_seconds())
        r.settle.using(queue=r.QUEUE, id="keyed step").enqueue("savings")
        r.notify.enqueue(r.listen.using(queue=r.QUEUE, id="listener").enqueue().id, "letter")
        r.dispatch.using(queue=r.QUEUE, id="dispatcher").enqueue("box")
        with freeze():
            drain(r.QUEUE)


def fill_retries() -> None:
    """Runs after concurrent steps with keys, failed fan-outs, and a task that has set calls aside."""
    from django.test import override_settings

    from django_durable import control, retrieve, send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_retries as r
    from tests.releases.stored_features import OUT_OF_ORDER
    from tests.releases.stored_repeats import listen
    from tests.releases.stored_schedules import TASKS

    def fail_fan_out(workflow: Any, id: str, order: str) -> None:
        parent = workflow.using(queue=r.QUEUE, id=id).enqueue("abc")
        drain(r.QUEUE)
        children = [retrieve(row.id) for row in control.list_workflows(parent=id)]
        for child in sorted(children, key=lambda child: order.index(child.arguments()["customer"])):
            send(child, None)
            drain(r.QUEUE)
        assert parent.status == "ERROR"
        assert sorted(child.status for child in children) == ["ERROR", "SUCCESS", "SUCCESS"]

    Queue.objects.set(r.QUEUE)
    OUT_OF_ORDER.update({"approvals", "bill b"})
    with override_settings(TASKS=TASKS, DURABLE=r.DURABLE), freeze():
        for name, workflow in ("tasks", r.book_in_tasks), ("blocks", r.book_in_blocks):
            for state in ("waiting", "woken"):
                workflow.using(queue=r.QUEUE, id=f"{state} after {name}").enqueue(["flight", "hotel"])
            drain(r.QUEUE)
            send(f"woken after {name}", None)  # On 0.8.0, its replay fails with TooManyBranches.

        fail_fan_out(r.bill_by_handles, "failed agather", order="acb")
        fail_fan_out(r.bill_by_calls, "failed last", order="acb")
        fail_fan_out(r.bill_by_calls, "failed early", order="abc")

        for guest in "xyz":
            listen.using(queue=r.QUEUE, id=f"guest {guest}").enqueue()
        r.invite.enqueue(["x", "y", "zyx"])
        drain(r.QUEUE)


def fill_workers() -> None:
    """A task that has succeeded after losing its worker, and a waiting run with a log.

    This comes first, because its worker would also recover the runs that are left in flight.
    """
    from django.core.management import call_command
    from django.db.models.functions import Now
    from django.test import override_settings

    from django_durable import retrieve
    from django_durable.models import Executor, Queue
    from tests.releases import stored_workers as w
    from tests.releases.stored_schedules import TASKS

    Queue.objects.set(w.QUEUE)
    with override_settings(TASKS=TASKS, DURABLE=w.DURABLE):
        lost = retrieve(w.resize.enqueue("portrait").id)
        interrupt(lost)
        Executor.objects.update(lease_expires_at=Now())
        logged = w.deliver.using(queue=w.QUEUE, id="logged").enqueue("piano")
        with w.storing_logs():
            call_command("run_queues", "--burst", "--no-scheduler", "-v0")
        assert (lost.status, logged.status) == ("SUCCESS", "WAITING")


def fill_pydantic() -> None:
    """Models, URLs and paths in a waiting run, and as arguments of a run and a task that have not begun."""
    from django.test import override_settings

    from django_durable import send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_pydantic as p
    from tests.releases.stored_schedules import TASKS

    Queue.objects.set(p.QUEUE)
    with override_settings(TASKS=TASKS, DURABLE=p.DURABLE), freeze():
        unpaid = p.await_payment.using(queue=p.QUEUE, id="unpaid invoice").enqueue("Cem")
        send(unpaid, p.build_values("Dan"), "correction")
        drain(p.QUEUE)
        p.file_invoice.using(queue=p.QUEUE, id="unstarted invoice").enqueue(*p.build_values("Ann"))
        p.mail_invoice.enqueue(*p.build_values("Bea"))


def fill_kept_calls() -> None:
    """Async runs with calls after their failure: before a retry, at its start, and waiting within it."""
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_features import OUT_OF_ORDER
    from tests.releases.stored_kept_calls import QUEUE, restock

    Queue.objects.set(QUEUE)
    shops = ("failed", "retried", "replayed")
    OUT_OF_ORDER.update(f"milk {shop}" for shop in shops)
    runs = {shop: restock.using(queue=QUEUE, id=f"restock {shop}").enqueue(shop) for shop in shops}
    with freeze():
        drain(QUEUE)
        OUT_OF_ORDER.remove("milk replayed")
        runs["replayed"].retry()
        drain(QUEUE)
        runs["retried"].retry()
    assert [run.status for run in runs.values()] == ["ERROR", "ENQUEUED", "WAITING"]


def fill_payouts() -> None:
    """Two interrupted tasks with `at_most_once`. One has failed, and the other hasn't been recovered yet.

    Like `fill_workers()`, this has to come before other runs are left in flight.
    """
    from django.core.management import call_command
    from django.db.models.functions import Now
    from django.test import override_settings

    from django_durable import retrieve
    from django_durable.models import Executor, Queue
    from tests.releases import stored_tasks as t

    Queue.objects.set(t.QUEUE)
    with override_settings(DURABLE=t.DURABLE):
        failed = retrieve(t.pay_out.using(id="payout failed").enqueue("Ann").id)
        interrupt(failed)
        Executor.objects.filter(pk=failed.record.executor_id).update(lease_expires_at=Now())
        call_command("run_queues", "--burst", "--no-scheduler", f"--queue={t.QUEUE}", "-v0")
        assert failed.status == "ERROR"
        interrupt(retrieve(t.pay_out.using(id="payout cut off").enqueue("Bea").id))


def fill_task_options() -> None:
    """Ordered tasks behind one that awaits its retry, a payout that has not begun, and a task's schedule."""
    from django.test import override_settings
    from pydantic import HttpUrl

    from django_durable import retrieve, schedules
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_tasks as t
    from tests.releases.stored_features import OUT_OF_ORDER
    from tests.releases.stored_schedules import TASKS

    Queue.objects.set(t.SCHEDULE_QUEUE)
    OUT_OF_ORDER.add("post 1")
    with override_settings(TASKS=TASKS, DURABLE=t.DURABLE), freeze():
        for number in (1, 2, 3):
            t.post.using(id=f"entry {number}", attributes={"year": 2026}).enqueue(number)
        drain(t.QUEUE)
        t.pay_out.using(id="payout queued").enqueue("Cem")
        arguments = [Path("statements"), HttpUrl("https://bank.example/")]
        schedules.set("statements", t.file_statement.using(priority=4), every=1, args=arguments)
    assert retrieve("payout cut off").status == "PENDING"


def fill_errors() -> None:
    """A failed and a waiting run whose errors have a masked request, and an error with a cut list."""
    from django_durable import send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases.stored_errors import QUEUE, import_rows, sign_in

    Queue.objects.set(QUEUE)
    send(sign_in.using(queue=QUEUE, id="masked error").enqueue(), None)
    sign_in.using(queue=QUEUE, id="masked step").enqueue()
    import_rows.using(queue=QUEUE, id="cut list").enqueue(6_000)
    with freeze():
        drain(QUEUE)


def fill_rules() -> None:
    """Waiting runs that use the clock, send a mail or change a list, and children with inherited timeouts.

    One more run has stopped at changed arguments.
    """
    from unittest.mock import patch

    from django.test import override_settings

    from django_durable import retrieve, send
    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_rules as r

    Queue.objects.set(r.QUEUE)
    sale = r.sell.using(queue=r.QUEUE, id="changed arguments").enqueue("Ann")
    runs = [
        r.clock_in.using(queue=r.QUEUE, id="reads the clock").enqueue(),
        r.sign_up.using(queue=r.QUEUE, id="sends a mail").enqueue("bea@example.com"),
        r.fill_basket.using(queue=r.QUEUE, id="changed list").enqueue(),
    ]
    for name, waits in ("waiting parent", True), ("ended parent", False):
        r.delegate.using(queue=r.QUEUE, id=name, timeout=CENTURY / 2).enqueue(name, waits=waits)
        runs.append(f"heir of {name}")
    mailers = {"default": {"BACKEND": "django.core.mail.backends.dummy.EmailBackend"}}
    with override_settings(MAILERS=mailers), freeze():
        with patch.object(r, "PRICE", 10):
            drain(r.QUEUE)
        send(sale, None)
        drain(r.QUEUE)
    assert (sale.status, "ArgumentsChanged" in sale.record.error) == ("DELAYED", True)
    assert [retrieve(run).status for run in runs] == ["WAITING"] * 5


def fill_backport() -> None:
    """Runs that hold the classes of `django.tasks`, and one that waits in nested `wait_for()` calls."""
    from django.test import override_settings

    from django_durable.models import Queue
    from django_durable.testing import drain, freeze
    from tests.releases import stored_backport as b
    from tests.releases.stored_schedules import TASKS

    Queue.objects.set(b.QUEUE)
    with override_settings(TASKS=TASKS, DURABLE=b.DURABLE), freeze():
        runs = [
            b.audit.using(queue=b.QUEUE, id="audit").enqueue(),
            b.negotiate.using(queue=b.QUEUE, id="nested wait_for").enqueue(CENTURY.total_seconds() / 2),
        ]
        b.reject.using(id="rejected").enqueue()
        drain(b.QUEUE)
        b.describe.using(id="described").enqueue(b.TaskResultStatus.FAILED)
    assert [run.status for run in runs] == ["WAITING"] * 2


def interrupt(run: Any) -> None:
    """Start a worker, which this run's task kills."""
    command = [sys.executable, "-m", "tests.releases.fill", "--worker"]
    killed = subprocess.run(command, env={**os.environ, "KILLS_WORKER": "1"}, check=False, timeout=120)
    assert (killed.returncode, run.status) == (-signal.SIGKILL, "PENDING")


def leave_in_flight(run: Any) -> None:
    """Kill the worker that runs it, in the middle of a step."""
    from django_durable import get_event
    from tests.releases.stored_workflows import called

    command = [sys.executable, "-m", "tests.releases.fill", "--worker"]
    with subprocess.Popen(command, env={**os.environ, "FILLS_DUMP": "1"}, stdout=subprocess.PIPE) as worker:
        assert worker.stdout is not None
        while worker.stdout.readline() != b"in flight\n":
            pass
        worker.send_signal(signal.SIGKILL)
    assert (run.status, get_event(run, "stage"), called) == ("PENDING", "begun", [])


def strip_folders(text: str) -> str:
    """Make the paths in tracebacks relative."""
    import django

    for path in Path(django.__file__).parents[1], Path(os.__file__).parent, Path.cwd():
        folder = f"{path}/"
        text = text.replace(folder, "").replace(folder.encode().hex(), "")  # bytea is dumped in hex
    return text


def dump() -> str:
    """The tables, functions and rows of the package alone."""
    from django.db import connection

    from tests.releases.stored_encrypted import Encrypted

    def scrub_encrypted(token: re.Match[str]) -> str:
        plain = Encrypted.cipher.decrypt(token[0]).decode()
        return Encrypted.cipher.encrypt(strip_folders(plain).encode()).decode()

    with connection.cursor() as cursor:
        cursor.execute("DELETE FROM django_migrations WHERE app NOT LIKE 'durable%'")
    tables = ("auth_*", "django_admin*", "django_content*", "django_session*", "testapp_*")
    options = [
        "--no-owner",
        "--no-privileges",
        "--rows-per-insert=100",
        *(f"--exclude-table={each}" for each in tables),
    ]
    command = ["pg_dump", *options, os.environ["DATABASE_URL"]]
    text = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    text = FERNET_TOKEN.sub(scrub_encrypted, strip_folders(text))
    # A short host name can also occur by chance inside an encrypted value.
    text = re.sub(rf"(?<![\w-]){re.escape(gethostname())}\b", "released", text)
    return NOISE.sub("", text)


def main(argument: str) -> None:
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    import django
    from django.core.management import call_command
    from django.test import override_settings

    django.setup()
    if argument == "--worker":
        # These modules declare the jobs.
        from tests.releases import stored_tasks, stored_workers, stored_workflows  # noqa: F401
        from tests.releases.stored_schedules import TASKS

        queues = stored_workers.DURABLE["QUEUES"] | stored_tasks.DURABLE["QUEUES"]
        with override_settings(TASKS=TASKS, DURABLE={"QUEUES": queues}):
            call_command("run_queues", "--no-scheduler", "-v0")
        return
    override_settings(DEBUG=True).enable()  # for the helpers of `django_durable.testing`
    call_command("migrate", verbosity=0)
    from tests.releases.stored_features import DURABLE
    from tests.releases.stored_schedules import TASKS

    fill_workers()
    with override_settings(TASKS=TASKS):
        fill_schedules()
        # These start workers, which would recover the run that fill() leaves in flight.
        killed = subprocess.run(
            [sys.executable, "-m", "tests.releases.celery_project", "cut_off"], check=False
        )
        assert killed.returncode == -signal.SIGKILL
        subprocess.run([sys.executable, "-m", "tests.releases.celery_project", "lose"], check=True)
        fill_payouts()
        fill()
    with override_settings(TASKS=TASKS, DURABLE=DURABLE):
        fill_features()
    fill_rows()
    fill_encrypted()
    fill_erasure()
    fill_children()
    fill_pauses()
    fill_asyncio()
    fill_repeats()
    fill_retries()
    fill_pydantic()
    fill_kept_calls()
    fill_errors()
    fill_task_options()
    fill_rules()
    fill_backport()
    subprocess.run([sys.executable, "-m", "tests.releases.tenant_project", "begin"], check=True)
    subprocess.run([sys.executable, "-m", "tests.releases.celery_project", "begin"], check=True)
    Path(argument).write_text(dump())


if __name__ == "__main__":
    main(*sys.argv[1:])
