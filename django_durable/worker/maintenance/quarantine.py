"""Decides whether a run is what keeps killing its workers, so that it can be quarantined early.

After ALONE_AFTER crashes, a worker executes no other suspect beside a run. Recovery then stores a record
of each further crash in the run's activity. The run is quarantined once CRASHES_ALONE of these crashes have
no other explanation, and it has recorded no step between them.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import TypedDict
from uuid import UUID

from django.db.models import Max

from django_durable.core.conf import is_given
from django_durable.core.crashes import ALONE_AFTER, CRASHES_ALONE
from django_durable.core.headers import EXEMPT_CRASHES_HEADER, RESTARTS_HEADER
from django_durable.core.run import microseconds
from django_durable.core.states import Status
from django_durable.database import statements
from django_durable.database.statements import aware
from django_durable.models import Executor, StepOutput, WorkflowStatus
from django_durable.runs.reasons.suspects import select_suspects

MAX_BYSTANDERS = 100  # how many of the other runs of a crash are remembered
FRESH_STARTS = ("park", "resume", "retry", "rewind")  # events after which earlier records are void


class CrashRecord(TypedDict):
    executor: str  # the id of the worker that was lost
    progress: list[int | None]  # the run's restarts, and when it last recorded a step
    bystanders: list[str]  # the other runs of that worker


@dataclass(slots=True)
class Findings:
    records: dict[str, CrashRecord] = field(default_factory=dict)  # by run id
    quarantined: list[str] = field(default_factory=list)


def examine_crash(executor: UUID, using: str, *, is_simulated: bool = False) -> Findings:
    """Return what the loss of a worker says about its runs. Call this before they are requeued.

    A crash that a test has simulated hits only one run, so it has no bystanders.
    """
    findings = Findings()
    if is_given("MAX_RECOVERY_ATTEMPTS"):
        return findings
    runs = WorkflowStatus.objects.using(using)
    owned = runs.filter(executor=executor).order_by("-claims").values_list("pk", "claims", "status")
    singled_out = [pk for pk, claims, status in owned if claims > ALONE_AFTER and status == Status.PENDING]
    if not singled_out or _was_lost_with_database(executor, using):
        return findings
    for run in runs.filter(pk__in=singled_out).only("headers", "activity"):
        bystanders = [] if is_simulated else [pk for pk, _, _ in owned if pk != run.pk]
        latest = CrashRecord(
            executor=str(executor),
            progress=_read_progress(run, using),
            bystanders=bystanders[:MAX_BYSTANDERS],
        )
        findings.records[run.pk] = latest
        if _points_to(run, latest, using):
            earlier = _list_earlier_records(run, latest["progress"])
            if 1 + sum(_points_to(run, each, using) for each in earlier) >= CRASHES_ALONE:
                findings.quarantined.append(run.pk)
    return findings


def exempt_crash(workflow_id: str, executor: UUID, using: str) -> bool:
    """Record that the loss of this worker isn't the run's fault. Return False if the run is locked."""
    params = {"id": workflow_id, "executor": str(executor)}
    [(is_done,)] = statements.fetch("update_exempt_crashes", params, using)
    return bool(is_done)


def _was_lost_with_database(executor: UUID, using: str) -> bool:
    """Return whether the database has restarted since the worker's last heartbeat, or has lost its row."""
    heartbeat_at = Executor.objects.using(using).filter(pk=executor).values_list("heartbeat_at", flat=True)
    # This is the server's start time, or a small number if the role isn't allowed to read that.
    [(server_start,)] = statements.fetch("select_server_start", {}, using)
    return not heartbeat_at or server_start > microseconds(aware(heartbeat_at[0]))


def _read_progress(run: WorkflowStatus, using: str) -> list[int | None]:
    """Return a value that changes whenever the run records a step or calls continue_as_new()."""
    steps = StepOutput.objects.using(using).filter(workflow_id=run.pk)
    recorded_at = steps.aggregate(last=Max("completed_at"))["last"]
    return [run.headers.get(RESTARTS_HEADER), recorded_at and microseconds(aware(recorded_at))]


def _list_earlier_records(run: WorkflowStatus, progress: list[int | None]) -> Iterator[CrashRecord]:
    """Yield the crashes recorded since the run last made progress or was given a fresh start."""
    # An imported run may have any JSON value as its activity. It was resumed, so the search ends there.
    for entry in reversed(run.activity if isinstance(run.activity, list) else []):
        match entry:
            case {"event": event} if event in FRESH_STARTS:
                return
            case {"evidence": {"progress": earlier}} if earlier == progress:
                yield entry["evidence"]


def _points_to(run: WorkflowStatus, record: CrashRecord, using: str) -> bool:
    """Return whether the run is the only explanation for a crash."""
    exempt = run.headers.get(EXEMPT_CRASHES_HEADER)  # An imported run can have arbitrary headers.
    if isinstance(exempt, list) and record["executor"] in exempt:
        return False
    # A bystander that has become a suspect since then may be the real cause, until it ends by itself.
    return not select_suspects(record["bystanders"], using).exists()
