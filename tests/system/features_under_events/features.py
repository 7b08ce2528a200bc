"""The rows of the table. To add one, write its workflow in workflows.py, and list it in FEATURES."""

from collections import Counter

from django.contrib.auth.models import Group, User

from django_durable import Status, schedules, send
from django_durable.models import Limit
from tests.system.features_under_events import ledger, workflows
from tests.system.features_under_events.models import Order


class Feature:
    """How to start the runs of a feature, and what they should do."""

    variants = (False, True)  # the values of `undoable`
    items = ("",)  # A successful run has one effect for each of these.
    is_atomic = False
    has_handler = False
    keeps_order = False
    stops_before_the_gate = False

    def __init__(self, name, function, **attributes):
        self.name = name
        self.function = function
        vars(self).update(attributes)

    def owns(self, run):
        return run.name == self.name

    def get_items(self, run):
        return self.items

    def start(self, undoable, options):
        self.function.using(**options).enqueue(undoable)

    def join(self, undoable, world):
        """Add the runs that have to wait for the first."""

    def unblock(self, runs):
        """Let the runs continue. This is called repeatedly once the gate is open."""

    def check(self, world, runs):
        """Return the problems that only this feature can have."""
        return ()


class Task(Feature):
    variants = (False,)

    def owns(self, run):
        return run.name == self.function.module_path

    def start(self, undoable, options):
        self.function.using(**options).enqueue()


class EnqueuingTask(Task):
    """A task that enqueues a workflow before its work. However often it runs, that is one workflow."""

    def check(self, world, runs):
        enqueues = Counter(run for run, _ in set(ledger.find("enqueued")))
        return [f"{run} enqueued {count} workflows" for run, count in enqueues.items() if count > 1]


class ReusedStep(Feature):
    def check(self, world, runs):
        warmed = [pid for _, pid in ledger.find("warm up")]
        if not {pid for _, pid in ledger.find("begin")} & set(warmed):
            yield "no process was reused"


class Charge(Feature):
    """The step at the gate has an undo. However often it is attempted, it is undone once."""

    variants = (True,)

    def check(self, world, runs):
        begun, refunds = dict(ledger.find("begin")), Counter(run for run, _ in ledger.find("refund"))
        for run in runs:
            if refunds[run.id] != (run.id in begun and run.status in (Status.ERROR, Status.CANCELLED)):
                yield f"{run.id} ({run.status}) was refunded {refunds[run.id]} times"


class Deleting(Feature):
    variants = (True,)

    def start(self, undoable, options):
        self.function.using(**options).enqueue(undoable, Order.objects.create())


class CeleryTask(Feature):
    """A task that does its work in its second attempt."""

    variants = (False,)

    def start(self, undoable, options):
        self.function.apply_async(time_limit=options.get("timeout"))


class Batch(Feature):
    items = ("first", "second", "third")
    is_atomic = True

    def start(self, undoable, options):
        for name in self.items:
            Group.objects.get_or_create(name=name)
        super().start(undoable, options)


class Child(Feature):
    def owns(self, run):
        return run.name in ("parent", "child")

    def get_items(self, run):
        return () if run.name == "parent" else self.items


class Message(Feature):
    stops_before_the_gate = True

    def unblock(self, runs):
        for run in runs:
            if run.status == Status.WAITING:
                send(run.id, None, "go", idempotency_key="go")


class AboutRow(Child):
    """A parent that is about a row, and its child. The event "delete of a row" deletes that row."""

    def owns(self, run):
        return run.name in (self.name, "child about a row")

    def get_items(self, run):
        return () if run.name == self.name else self.items

    def start(self, undoable, options):
        self.row, _ = User.objects.get_or_create(username="row")
        super().start(undoable, options | {"about": self.row})

    def check(self, world, runs):
        ids, found = {run.id for run in runs}, {run.id for run in self.row.runs}
        for run in world.refresh():
            if (run.id in ids or run.headers.get("follows") in ids) != (run.id in found):
                yield f"{run.name} {run.id} is {'wrongly' if run.id in found else 'not'} about the row"


class Kept(Feature):
    def check(self, world, runs):
        existing = {run.id for run in world.refresh()}
        return [
            f"{run.id} was pruned" for run in runs if run.status == Status.SUCCESS and run.id not in existing
        ]


class Ordered(Feature):
    keeps_order = True

    def join(self, undoable, world):
        for _ in range(2):
            self.start(undoable, {})


class Duplicate(Feature):
    """A run with a deduplication id, and a second call with `on_duplicate`."""

    def start(self, undoable, options):
        duplicate = {"deduplication_id": f"{self.name} {undoable}", "on_duplicate": self.name}
        super().start(undoable, options | duplicate)

    def join(self, undoable, world):
        if self.name == "replace":
            world.may_fail.update(run.id for run in world.get_runs(self) if run.status == Status.PENDING)
        self.start(undoable, {})


class StepLimit(Feature):
    stops_before_the_gate = True

    def start(self, undoable, options):
        Limit.objects.set(f"api:{undoable}", max_starts=1, per=3600)
        super().start(undoable, options)

    def unblock(self, runs):
        for limit in Limit.objects.filter(max_starts=1):
            Limit.objects.set(limit.key, max_starts=1000, per=1)


class Schedule(Feature):
    """A schedule that is due every second, and skips its occurrences while a run is unfinished."""

    def start(self, undoable, options):
        name = f"{self.name} {undoable}"
        schedules.set(name, self.function.using(deduplication_id=name, **options), every=1, args=[undoable])

    def unblock(self, runs):
        for undoable in self.variants:
            schedules.pause(f"{self.name} {undoable}")


FEATURES = [
    Feature("step", workflows.with_step),
    Feature("atomic step", workflows.with_atomic_step, is_atomic=True),
    Feature("async step with a thread", workflows.with_threaded_step),
    Feature("isolated step", workflows.with_isolated_step),
    Task("task", workflows.plain_task),
    ReusedStep("step in a reused process", workflows.with_reused_step),
    Task("task in a reused process", workflows.reused_task),
    EnqueuingTask("task that enqueues", workflows.enqueuing_task),
    Charge("unfinished step with an undo", workflows.with_charge),
    Deleting("run that deletes its row", workflows.deleting),
    CeleryTask("Celery task", workflows.celery_task),
    Batch("batch", workflows.with_batches),
    Child("child", workflows.parent),
    Message("message", workflows.with_message),
    Feature("undo with a handler", workflows.with_handler, variants=(True,), has_handler=True),
    Ordered("ordered run", workflows.ordered),
    Duplicate("follow", workflows.following),
    Duplicate("replace", workflows.replacing),
    StepLimit("step limit", workflows.with_step_limit),
    Schedule("schedule", workflows.scheduled),
    AboutRow("about a row", workflows.about_a_row),
    Message("first of several", workflows.with_wait_first),
    Kept("kept run", workflows.kept),
]
