"""Lists the cells of the table, and finds the verdict of one."""

import pytest

from django_durable.exceptions import InvalidOption, TransitionRefused, WorkflowIDInUse
from django_durable.models import Queue
from tests.support.context import TENANT_HOOK
from tests.system.options_under_operations.case import STAFF, Case, in_context
from tests.system.options_under_operations.exceptions import DROPPED, EXCEPTIONS, HOLDS, REFUSED, REPLACED
from tests.system.options_under_operations.operations import OPERATIONS
from tests.system.options_under_operations.options import ROWS

BACKEND = "django_durable.tasks.DurableBackend"


def list_rows(kind):
    # Some needs are alternatives, such as `unique` for a task and `deduplication_id` for a workflow.
    return [
        row
        for row in ROWS
        if kind.offers(row.option)
        and (not row.needs or any(map(kind.offers, row.needs)))
        and ("using" not in row.given or kind.spell(row.option) in kind.in_using)
    ]


def list_cells(kind):
    """Return (kind, row, operation) for each combination that a program can express."""
    return [
        (kind, row, operation)
        for row in list_rows(kind)
        for operation in OPERATIONS
        if kind.name in operation.kinds
        and (operation.only is None or row.option in operation.only)
        and (operation.accepts is None or kind.split(row.given)[1].keys() <= set(operation.accepts))
    ]


@pytest.fixture
def judge(db, settings, monkeypatch):
    """Return a function that executes a cell, and returns its verdict with the error that explains it."""
    from django.tasks.exceptions import InvalidTask

    from django_durable.tasks import execution

    settings.DURABLE = {"CONTEXT": [TENANT_HOOK], "SUSPEND_AFTER": 0}
    settings.TASKS = {
        "default": {"BACKEND": BACKEND, "QUEUES": []},
        "three_attempts": {"BACKEND": BACKEND, "QUEUES": [], "OPTIONS": {"max_attempts": 3}},
    }
    cases = []

    def call_here(target, args, kwargs):
        cases[0].processes.append(target.limits)
        return execution.bind_task(args, kwargs)()

    monkeypatch.setattr(execution, "runs_in_place", lambda: False)
    monkeypatch.setattr(execution, "call_in_process", call_here)

    def judge(kind, row, operation):
        case = Case(kind, row.given, operation.needs | row.needs, operation, monkeypatch)
        cases.append(case)
        for queue in {"default", (case.decorator | case.using).get("queue", "default")}:
            Queue.objects.get_or_create(name=queue)  # Each further queue would slow down every drain().
        try:
            case.declare()
            with in_context(**STAFF):
                case.run = operation.apply(case)
        except (InvalidOption, InvalidTask, TransitionRefused, WorkflowIDInUse) as refusal:
            return REFUSED, refusal
        for events in (case.starts, case.handled, case.undone, case.processes):
            events.clear()
        case.behaviour = lambda: None
        try:
            row.probe(case)
        except AssertionError as broken:
            return REPLACED if row.option in operation.sets else DROPPED, broken
        return HOLDS, None

    yield judge
    for case in cases:
        case.kind.forget(case.name)


def get_expected_verdict(kind, row, operation):
    if row.option in operation.sets:
        return REPLACED
    return next((each.verdict for each in EXCEPTIONS if each.covers(kind, row, operation)), HOLDS)


def check_cell(judge, kind, row, operation):
    verdict, error = judge(kind, row, operation)
    expected = get_expected_verdict(kind, row, operation)
    if verdict != expected:
        raise AssertionError(f"{row.name} under {operation.name}: {verdict}, not {expected}") from error


def check_probe(judge, kind, row):
    assert judge(kind, row._replace(given={}), OPERATIONS[0])[0] == DROPPED
