"""The data that a soak run collects for its checks. Times are Unix seconds on a shared clock."""

import json
import time
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from django.db import InterfaceError, OperationalError, connection

from django_durable import control
from django_durable.models import Executor, Message, StepOutput, WorkflowStatus
from tests.system.stress.soak import task_bodies
from tests.system.stress.soak.managed import PREFIX
from tests.system.stress.soak.plan import Run
from tests.testapp.models import Ledger

STEP_NAMES = ("plain", "awaited", "atomic", "isolated")
# A run that frees a place is logged before its commit, and the claim that takes the place after that commit.
# So the log shows no overlap where there was none.
LOG_CHANGES = """
CREATE TABLE soak_change (
    id bigserial, run text, at timestamptz, old text, new text, queue text, partition text, key text,
    executor text, pid int, started_at timestamptz, is_given_back bool
);
CREATE FUNCTION soak_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO soak_change VALUES (
        DEFAULT, NEW.id, clock_timestamp(), OLD.status, NEW.status, NEW.queue, NEW.partition_key,
        NEW.limit_key, NEW.executor_id, (SELECT pid FROM durable_executor WHERE id = NEW.executor_id),
        NEW.started_at, NEW.status = 'ENQUEUED' AND NEW.claims < OLD.claims
    );
    RETURN NULL;
END $$;
CREATE TRIGGER soak_log AFTER UPDATE ON durable_workflow_status FOR EACH ROW
WHEN ((OLD.status, OLD.claim_token, OLD.completed_at, OLD.output, OLD.error)
    IS DISTINCT FROM (NEW.status, NEW.claim_token, NEW.completed_at, NEW.output, NEW.error))
EXECUTE FUNCTION soak_log();

CREATE TABLE soak_mark (run text, at timestamptz, pid int);
CREATE FUNCTION soak_log_mark() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO soak_mark
    VALUES (NEW.id, clock_timestamp(), (SELECT pid FROM durable_executor WHERE id = NEW.executor_id));
    RETURN NULL;
END $$;
CREATE TRIGGER soak_log_mark AFTER UPDATE ON durable_workflow_status FOR EACH ROW
WHEN (OLD.headers -> 'begun' IS DISTINCT FROM NEW.headers -> 'begun')
EXECUTE FUNCTION soak_log_mark()
"""
READ_CHANGES = """
SELECT run, extract(epoch FROM at)::float8, old, new, queue, partition, key, executor, pid,
    extract(epoch FROM started_at)::float8, is_given_back
FROM soak_change ORDER BY at, id
"""


class Change(NamedTuple):
    """A committed change of the status, owner or outcome of a run."""

    run: str
    at: float
    old: str
    new: str
    queue: str = "default"
    partition: str | None = None
    key: str | None = None
    executor: str | None = None
    pid: int | None = None
    started_at: float | None = None
    is_given_back: bool = False


class Call(NamedTuple):
    """A step began `at`, in a body that worker `pid` began at `since` and whose last step gave `before`."""

    value: str
    pid: int
    since: float
    before: str
    at: float

    @property
    def run(self) -> str:
        return self.value.partition("/")[0]


class Record(NamedTuple):
    value: str
    at: float


@dataclass
class Evidence:
    planned: dict[str, Run]
    outcomes: dict[str, tuple[str, Any]] = field(default_factory=dict)  # status, and result or error
    changes: list[Change] = field(default_factory=list)
    calls: list[Call] = field(default_factory=list)
    records: dict[str, Record] = field(default_factory=dict)  # by label
    ledger: list[str] = field(default_factory=list)  # the rows of atomic steps, written like their values
    messages: list[tuple[str, int | None]] = field(default_factory=list)  # run, and step that received it
    unleased: Counter[tuple[str, Any]] = field(default_factory=Counter)  # seconds, by run and claim

    def changes_by_run(self) -> dict[str, list[Change]]:
        by_run = defaultdict(list)
        for change in self.changes:
            by_run[change.run].append(change)
        return by_run


class LeaseWatch:
    """Counts, once a second, the claims without a live lease while a live worker could recover them."""

    def __init__(self) -> None:
        self.seconds: Counter[tuple[str, Any]] = Counter()
        self._due = 0.0

    def look(self) -> None:
        if time.monotonic() < self._due:
            return
        self._due = time.monotonic() + 1
        running = WorkflowStatus.objects.filter(status="PENDING", executor__isnull=False)
        unleased = running.exclude(executor__in=Executor.objects.alive())
        try:
            if Executor.objects.alive().exists():
                self.seconds.update(unleased.values_list("id", "claim_token"))
        except InterfaceError, OperationalError:
            connection.close()


def label_of(value: str) -> str:
    return value.partition("=")[0]


def log_changes() -> None:
    with connection.cursor() as cursor:
        cursor.execute(LOG_CHANGES)


def read_changes() -> list[Change]:
    with connection.cursor() as cursor:
        cursor.execute(READ_CHANGES)
        return [Change(*row) for row in cursor.fetchall()]


def collect(planned: dict[str, Run], calls: Path, watch: LeaseWatch) -> Evidence:
    found = Evidence(planned, unleased=watch.seconds)
    # Read in bulk: handles take a query for each value, which is minutes on a busy machine.
    runs = WorkflowStatus.objects.exclude(name__startswith=PREFIX)  # the operator checks those
    runs = runs.exclude(name__startswith=task_bodies.__name__)  # and `task_checks.py` these
    for id, status, output in runs.values_list("id", "status", "output"):
        found.outcomes[id] = status, _error(id) if status == "ERROR" else json.loads(output or "null")
    steps = StepOutput.objects.filter(name__in=STEP_NAMES, step__gt=0, output__isnull=False)
    for output, at in steps.order_by("completed_at").values_list("output", "completed_at"):
        value = json.loads(output)
        found.records.setdefault(label_of(value), Record(value, at.timestamp()))
    found.changes = read_changes()
    lines = [line.split() for line in calls.read_text().splitlines()]
    workers = {since: int(pid) for kind, pid, since, _ in lines if kind == "execution"}
    for value, since, before, at in lines:
        if value != "execution":
            found.calls.append(Call(value, workers[since], float(since), before, float(at)))
    rows = Ledger.objects.exclude(run_id__startswith=PREFIX).values_list("step", "amount")
    found.ledger = [f"{label}={number}" for label, number in rows]
    found.messages = list(Message.objects.values_list("workflow_id", "consumed_step"))
    return found


def _error(id: str) -> Any:
    try:
        return control.handle(id).result()
    except Exception as error:
        return f"{type(error).__name__}: {error}"
