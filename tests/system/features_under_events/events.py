"""The columns of the table. Each event happens while the runs of all features are at work.

To add one, suppose that every feature must survive Ctrl-C:

1. Write `def interrupt(world, ids)` and decorate it with `@event("Ctrl-C", repeats=1)`. It is called while
   the runs in `ids` are in the middle of their work. `repeats` is how often the event may repeat an effect
   that isn't atomic; the default is never.
2. Make the event happen: call `world.stop_workers(signal.SIGINT)`, then `world.start_worker()`. End with
   `world.check_bystanders()`, which checks that unrelated work still runs. The scenario then lets all runs
   finish.
3. Every run must succeed, unless you add its id to `world.may_fail`. If the event makes no sense for a
   feature, pass `skips={"batch": "the reason"}` to `@event`.
4. Run `python -m tests.system.features_under_events Ctrl-C 2> ../workers.log`, so that the long log doesn't
   bury the result. It prints a list of problems for each feature, and all should be empty. The slow stage
   finds the new event by itself: `pytest tests/system/features_under_events -k Ctrl-C`.
"""

import os
import re
import signal
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from html import unescape

import psutil
from cryptography.fernet import Fernet
from django.apps import apps
from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection, transaction
from django.db.migrations import Migration, RenameModel
from django.db.migrations.state import ProjectState
from django.test import Client, override_settings
from django.utils import timezone

from django_durable import Status, control, health, send
from django_durable.exceptions import TransitionRefused
from tests.system.features_under_events import ledger, workflows
from tests.system.features_under_events.features import FEATURES, Charge, EnqueuingTask
from tests.system.features_under_events.models import Order
from tests.system.features_under_events.world import PATIENCE, World, has_exited, manage, manage_deployed


@dataclass
class Event:
    happen: Callable
    start_worker: Callable = World.start_worker  # starts the first worker
    repeats: int = 0  # how often the event may repeat an effect that is not atomic
    options: dict = field(default_factory=dict)  # for the first runs
    skips: dict = field(default_factory=dict)  # why a cell makes no sense, by the name of its feature


EVENTS = {}
MAX_MEMORY = 300  # MB, far more than a worker needs
PARENTS = ("parent", "about a row")


def event(name, **attributes):
    def register(function):
        EVENTS[name] = Event(function, **attributes)

    return register


@event("cancel")
def cancel(world, ids):
    world.may_fail.update(ids)
    control.cancel(ids)
    world.check_bystanders()


@event("bulk cancel")
def bulk_cancel(world, ids):
    world.may_fail.update(run.id for run in world.get_runs())
    earlier_undos = [run.id for run in world.refresh() if run.name == "django_durable.undo"]
    control.cancel(earlier_undos)  # The replaced run already has one. Keep it from matching the filter.
    for queue in ("default", "scheduled"):
        manage("durable_runs", "cancel", f"--queue={queue}")
    control.resume(earlier_undos)
    world.may_fail.update(run.id for run in world.get_runs() if run.schedule_name)
    world.check_bystanders()


@event("timeout", options={"timeout": 8})
def timeout(world, ids):
    world.expect(lambda: all(world.seen[id].completed_at for id in ids if world.refresh()), "no timeout")
    world.check_bystanders()
    world.may_fail.update(ids, (run.id for run in world.get_runs() if run.schedule_name))


@event("paused name")
def paused_name(world, ids):
    """Running code finishes, but whatever would follow it has to wait."""
    names = {run.name for run in world.get_runs()}
    manage("durable_workflows", "pause", *names)
    world.check_bystanders()  # Meanwhile, the worker learns of the pause.
    paused_at = timezone.now()
    world.settle(lambda run: run.status != Status.PENDING)
    world.start_worker()
    world.check_bystanders()
    paused = [run for run in world.refresh() if run.name in names]
    for run in paused:
        if run.started_at and run.started_at > paused_at:
            world.problems.append(f"{run.name} {run.id} was claimed during its pause")
    if not {Status.ENQUEUED, Status.WAITING} <= {run.status for run in paused}:
        world.problems.append("the pause did not hold back both queued and waiting runs")
    manage("durable_workflows", "resume", *names)


@event("delete")
def delete(world, ids):
    world.may_fail.update(ids)
    control.cancel(ids)
    world.refresh()
    control.delete(ids)
    world.check_bystanders()


@event("delete of a row")
def delete_of_a_row(world, ids):
    runs = User.objects.get(username="row").runs
    doomed = {run.id for run in runs}
    world.may_fail.update(doomed)
    User.objects.all().delete()
    if {run.id for run in runs.filter(status=Status.CANCELLED)} != doomed:
        world.problems.append("the runs of the row were not all cancelled")
    world.check_bystanders()


@event("pruning")
def pruning(world, ids):
    def prune():
        world.refresh()
        manage("durable_prune", "--older-than=0s", "--noinput")

    world.may_fail.update(ids)
    control.cancel(ids)
    prune()
    world.check_bystanders()
    world.settle(meanwhile=prune)
    workflows.kept.enqueue(False).result(timeout=PATIENCE)
    prune()


def fail_all(world):
    """Let the work of all runs fail. Return the failed runs that have no parent."""
    ledger.FAILING.touch()
    world.settle()
    ledger.FAILING.unlink()
    world.may_fail.update(run.id for run in world.get_runs())
    return [run for run in world.get_runs() if run.status == Status.ERROR and not run.parent_id]


@event("retry")
def retry(world, ids):
    failed = fail_all(world)
    undone = {run for run, what, _ in ledger.read() if what == "undo"}
    for run in failed:
        with suppress(TransitionRefused):
            control.retry(run.id)
    world.may_fail -= {run.id for run in failed} - undone
    world.check_bystanders()


def start_over(world, action):
    failed = fail_all(world)
    for run in failed:
        action(run.id)
    started = [run for run in world.get_runs() if run.id not in world.may_fail and not run.parent_id]
    if len(started) != len(failed):
        world.problems.append(f"{len(started)} of {len(failed)} runs started over")
    world.check_bystanders()


@event("fork")
def fork(world, ids):
    start_over(world, control.fork)


@event("run again")
def run_again(world, ids):
    def submit_the_form(id):
        address = f"/admin/durable/workflowstatus/{id}/again/"
        page = client.get(address).content.decode()
        name, text = re.search(r'(?s)<textarea name="(\w+)".*?>(.*?)</textarea>', page).groups()
        client.post(address, {name: unescape(text)})

    client = Client()
    client.force_login(User.objects.create_superuser("admin"))
    start_over(world, submit_the_form)


@event("lost connection", repeats=1)
def lost_connection(world, ids):
    world.server.terminate_backends(1.0)
    world.reconnect()
    world.check_bystanders()


@event("wrapped outage", repeats=1)
def wrapped_outage(world, ids):
    ledger.WRAPPING.touch()
    world.server.terminate_backends(1.0)
    world.reconnect()
    world.check_bystanders()


@event("crash of the server", repeats=1)
def crash_of_the_server(world, ids):
    world.server.crash()
    world.server.bring_up()
    world.reconnect()
    world.check_bystanders()


@event("TERM to every process", repeats=1)
def term_to_every_process(world, ids):
    world.stop_workers(with_children=True)
    world.start_worker()
    world.check_bystanders()


@event("kill -9", repeats=1)
def kill(world, ids):
    descendants = psutil.Process(world.workers[0].pid).children(recursive=True)
    world.stop_workers(signal.SIGKILL)
    world.expect(lambda: all(map(has_exited, descendants)), "a process outlived its worker")
    world.start_worker()
    world.check_bystanders()


@event("killed task process")
def killed_task_process(world, ids):
    """Steps and Django tasks may fail with their process. A Celery task without a time limit runs again."""
    killed = {run: pid for run, pid in ledger.find("begin") if pid != world.workers[0].pid}
    celery_tasks = {run.id for run in world.get_runs() if run.name == "Celery task"}
    assert celery_tasks < killed.keys()
    for pid in killed.values():
        os.kill(pid, signal.SIGKILL)
    world.may_fail.update(killed.keys() - celery_tasks)
    workflows.with_reused_step.enqueue(True)
    world.check_bystanders()
    world.settle()
    world.check_no_restarts(apart_from=celery_tasks)


@event("recycling", start_worker=lambda world: world.start_worker(f"--max-memory={MAX_MEMORY}"))
def recycling(world, ids):
    """The worker outgrows its memory. It waits for its runs, even beyond its shutdown timeout."""
    (old,) = world.workers
    workflows.leak.enqueue(MAX_MEMORY)
    world.expect(lambda: "--max-memory" in (ledger.FOLDER / "log").read_text(), "the worker was not recycled")
    world.start_worker()
    for _ in range(2):  # Each check includes a timeout that is as long as the shutdown timeout.
        world.check_bystanders()
    world.settle()
    world.expect(lambda: old.poll() == 0, "the worker did not exit")
    world.check_no_restarts()


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)


def start_worker_with_own_role(world):
    """Limits on connections don't apply to a superuser."""
    owner = connection.settings_dict["USER"]
    execute(f"CREATE ROLE worker LOGIN IN ROLE {owner}")
    world.start_worker(DATABASE_URL=world.server.address.replace(f"//{owner}@", "//worker@"))


@event("shortage of connections", start_worker=start_worker_with_own_role)
def shortage_of_connections(world, ids):
    """The server refuses the connection that each run needs after its effect."""

    def count_refusals():
        return (world.server.data / "server.log").read_text().count("too many connections")

    at_gate = dict(ledger.find("begin")).keys()
    execute("ALTER ROLE worker CONNECTION LIMIT 0")
    ledger.RECONNECTING.touch()
    ledger.GATE.touch()
    world.expect(lambda: at_gate <= dict(ledger.find("effect")).keys(), "a run with a connection was held up")
    before = count_refusals()
    world.expect(lambda: count_refusals() > before + 4 * len(at_gate), "the runs stopped asking")
    execute("ALTER ROLE worker CONNECTION LIMIT -1")
    world.check_bystanders()
    world.settle()
    world.check_no_restarts()


@event("bad deploy and rollback", repeats=1)
def bad_deploy(world, ids):
    """No run may be undone. One without undos may fail, and then continues when it is retried."""
    world.stop_workers()
    world.start_worker(INCOMPATIBLE="1")
    world.check_bystanders()
    world.settle(lambda run: run.completed_at or run.status == Status.DELAYED or run.name in PARENTS)
    world.expect(lambda: manage("durable_health", "--deep") != "healthy\n", "stuck runs look healthy")
    world.stop_workers()
    world.start_worker()
    control.retry([run.id for run in world.get_runs() if run.status == Status.ERROR])


@event("two versions", repeats=1)
def two_versions(world, ids):
    """The runs of version 1 end on version 1, and so do the undos of those that are cancelled."""
    world.stop_workers()
    world.start_worker(APP_VERSION="2", INCOMPATIBLE="1")
    world.start_worker()  # This one knows from its start that version 2 is the latest.
    reserved = {run for run, what, _ in ledger.read() if what == "reserve"}
    world.may_fail.update(reserved)
    control.cancel(sorted(reserved))
    world.check_bystanders()


@event("key rotation", repeats=1)
def key_rotation(world, ids):
    """Everything in this scenario is encrypted. The runs continue with a new key, and some are undone."""
    world.stop_workers()
    os.environ["PAYLOAD_KEYS"] = f"{Fernet.generate_key().decode()},{os.environ['PAYLOAD_KEYS']}"
    world.start_worker()
    reserved = {run for run, what, _ in ledger.read() if what == "reserve"}
    world.may_fail.update(reserved, (world.seen[id].parent_id for id in reserved))
    control.cancel(sorted(reserved), reason="a secret")
    world.settle()
    if any('"args"' in run.input or "a secret" in (run.error or "") for run in world.refresh()):
        world.problems.append("a payload is stored in plain form")


@event("changed key and serializer", repeats=2)
def changed_key_and_serializer(world, ids):
    """Calls are attempted without a serializer, with one, and under a new SECRET_KEY. Then they fail."""
    features = [each for each in FEATURES if isinstance(each, Charge | EnqueuingTask)]

    def attempt_again(**environment):
        world.start_worker(**environment)
        wanted = {(run.id, world.workers[0].pid) for each in features for run in world.get_runs(each)}
        world.expect(lambda: wanted <= set(ledger.find("begin")), "a run was not attempted again")

    world.stop_workers()
    os.environ["PAYLOAD_KEYS"] = Fernet.generate_key().decode()
    with override_settings(
        DURABLE=settings.DURABLE | {"SERIALIZER": "tests.system.features_under_events.encryption.encrypted"}
    ):
        for feature in features:
            feature.start(True, {})  # These runs are encrypted from their start.
        attempt_again()
        world.stop_workers()
        attempt_again(NEW_SECRET_KEY="another key for tests")
        fail_all(world)


def cancel_some_undoable_runs(world):
    names = ("step", "async step with a thread", "step in a reused process", "undo with a handler")
    doomed = [run for run, _ in ledger.find("reserve") if world.seen[run].name in names]
    world.may_fail.update(doomed)
    control.cancel(doomed)


@event("renamed model", repeats=2)
def renamed_model(world, ids):
    """Runs and undos that hold a row wait until the project declares the model's old name."""
    about = Order.objects.get(Order.runs.exists())
    world.stop_workers()
    migration = Migration("0002_rename", "features_under_events")
    migration.operations = [RenameModel("Order", "Purchase")]
    with connection.schema_editor() as editor:
        migration.apply(ProjectState.from_apps(apps), editor)
    if not manage_deployed("durable_replay", "--unfinished", RENAMED="only").returncode:
        world.problems.append("the deploy check missed the rename")
    cancel_some_undoable_runs(world)
    world.start_worker(RENAMED="only")
    world.settle(lambda run: run.completed_at or run.status == Status.DELAYED or run.name in PARENTS)
    world.expect(lambda: manage("durable_health", "--deep") != "healthy\n", "stuck runs look healthy")
    world.stop_workers()
    options = f"--about=features_under_events.purchase:{about.pk}", "--format=json"
    if (
        about.runs.get().id
        not in manage_deployed("durable_runs", "list", *options, RENAMED="and declared").stdout
    ):
        world.problems.append("the row lost its run")
    world.start_worker(RENAMED="and declared")


@event("deleted row", repeats=1)
def deleted_row(world, ids):
    """The rows that the runs hold are deleted. Their replays and undos still read the primary keys."""
    world.stop_workers()
    world.may_fail.update(run.id for run in Order.objects.get(Order.runs.exists()).runs)
    Order.objects.all().delete()
    cancel_some_undoable_runs(world)
    world.start_worker()
    world.check_bystanders()


@event("open transaction")
def open_transaction(world, ids):
    """The application locks every run, and the runs then try to finish."""

    def lock_everything():
        with transaction.atomic():
            for id in ids:
                send(id, None, "go", idempotency_key="go")
            control.set_attributes(ids, {"imported": True})
            workflows.scheduled.using(deduplication_id="schedule False", on_duplicate="follow").enqueue(False)
            has_locked.set()
            may_commit.wait()
        connection.close()

    has_locked, may_commit = threading.Event(), threading.Event()
    application = threading.Thread(target=lock_everything)
    application.start()
    try:
        world.expect(has_locked.is_set, "the application was held up")
        ledger.GATE.touch()
        world.check_bystanders()
    finally:
        may_commit.set()
        application.join()


@event("refused write")
def refused_write(world, ids):
    """A trigger lacks a table when one of these runs stops executing. They wait with their results."""
    listed = ", ".join(f"'{id}'" for id in ids)
    execute(f"""
        CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM FROM audit; RETURN NULL; END';
        CREATE TRIGGER audit AFTER UPDATE ON durable_workflow_status FOR EACH ROW
        WHEN (NEW.id IN ({listed}) AND OLD.status = 'PENDING' AND NEW.status <> 'PENDING')
        EXECUTE FUNCTION audit()
    """)
    ledger.GATE.touch()
    world.expect(lambda: "refuses a write" in (ledger.FOLDER / "log").read_text(), "nothing was logged")
    world.check_bystanders()
    world.expect(lambda: any("refusing" in each for each in health.problems(1)), "stuck runs look healthy")
    execute("CREATE TABLE audit ()")
    world.settle()
    world.check_no_restarts()


@event("dump and restore", repeats=1)
def dump_and_restore(world, ids):
    """Restore the database, and migrate it as the manual says."""
    world.stop_workers()
    connection.close()
    world.server.dump_and_restore()
    manage("migrate")
    world.start_worker()
    world.check_bystanders()
