"""`durable_replay --unfinished` checks all unfinished runs against new code, and groups the mismatches."""

import asyncio
import inspect
import json
from dataclasses import dataclass
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from django_durable import Fail, arecv, control, in_batches, patch, recv, sleep, step, workflow
from django_durable.inspection import dry_run
from django_durable.models import StepOutput, Undo, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain
from tests.factories import ExecutorFactory
from tests.support.declarations import undeclare
from tests.support.stopped_runs import declare_with_undo
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
ran: list[str] = []

charge = step(name="charge")(lambda: ran.append("charge"))
screen = step(name="screen")(lambda: ran.append("screen"))


@task(takes_context=True)
def notify(context, address):
    echo.enqueue(address)
    ran.append("notify")
    raise ConnectionError


def deploy(function, name="order", **options):
    undeclare(name)
    return workflow(name=name, **options)(function)


def waits(times=1):
    for _ in range(times):
        charge()
    recv("packed")


def check(*arguments):
    """Return the JSON report, having checked the exit code and that nothing was executed or written."""
    out, has_failed = StringIO(), False
    ran.clear()
    before = [list(table.objects.values()) for table in (WorkflowStatus, StepOutput)]
    try:
        call_command("durable_replay", "--unfinished", "--format=json", *arguments, stdout=out)
    except CommandError as error:
        has_failed = error.returncode == 1
    report = json.loads(out.getvalue())
    assert has_failed == bool(report["mismatches"])
    assert (ran, [list(table.objects.values()) for table in (WorkflowStatus, StepOutput)]) == ([], before)
    return report


def causes(*arguments):
    return [(group["runs"], group["cause"]) for group in check(*arguments)["mismatches"]]


def test_replay_ignores_finished_runs_and_reports_no_mismatch_for_unchanged_code():
    async def branches():
        await asyncio.gather(charge.acall(), arecv("packed"))

    order = deploy(waits)
    for each in (order, deploy(branches, "branches"), deploy(lambda: sleep(60), "sleeps"), echo):
        each.enqueue()
    drain()
    order.enqueue()
    assert check() == {"checked": 4, "skipped": 0, "mismatches": []}


def test_runs_with_the_same_mismatch_are_reported_together_even_if_it_is_at_different_steps(monkeypatch):
    monkeypatch.setattr(dry_run, "PAGE_SIZE", 2)
    order = deploy(waits)
    ids = [order.enqueue(times).id for times in (1, 2, 3, 1)]
    deploy(waits, "removed").enqueue()
    drain()
    undeclare("removed")
    deploy(lambda times: [*(charge() for _ in range(times - 1)), screen()])
    first, second = check()["mismatches"]
    assert (first["name"], first["runs"], first["ids"]) == ("order", 4, sorted(ids))
    assert first["cause"] == "the history has 'charge', but the code calls 'screen'"
    assert (second["name"], second["runs"], second["cause"]) == ("removed", 1, "no workflow has this name")

    out = StringIO()
    with pytest.raises(CommandError, match="5 of 5"):
        call_command("durable_replay", "--unfinished", stdout=out)
    assert all(part in out.getvalue() for part in ("order: 4 runs", first["cause"], min(ids), "and 1 more"))


@pytest.mark.parametrize(
    ("changed", "told"),
    [
        (lambda: charge(), "patch('new')"),
        (lambda: patch("new"), "continues with 'charge', but the code ends"),
        (lambda: [patch("new"), {}["key"]], "continues with 'charge', but the code raises KeyError"),
        (lambda: [patch("new"), charge(), {}["key"]], "waiting, but the code raises KeyError"),
        (
            lambda: [patch("new"), StepOutput.objects.update(attempts=2)],
            "queried the database outside a step",
        ),
        (lambda customer: None, "'customer'"),
    ],
)
def test_mismatches_are_grouped_by_kind(changed, told):
    order = deploy(lambda: [patch("new"), waits()])
    runs = [order.enqueue(), order.enqueue()]
    drain()
    deploy(changed)
    ((count, cause),) = causes()
    assert (count, told in cause) == (2, True)
    assert control.replay(runs[0].id).cause == cause


def test_changed_arguments_are_a_mismatch_that_names_the_step_and_the_line():
    greet = step(name="greet")(lambda text: None)
    order = deploy(lambda: [greet("Helo"), recv()])
    run, _other = order.enqueue(), order.enqueue()
    drain()
    changed = deploy(lambda: [greet("Hello"), recv()])
    line = f"{__file__}:{inspect.getsourcelines(changed)[1]}"
    assert causes() == [(2, f"the code calls 'greet' with other arguments ({line}): text")]
    with pytest.raises(CommandError, match=f"'greet' .{line}"):
        call_command("durable_replay", run.id, stdout=StringIO())


@pytest.mark.parametrize("is_added", [True, False], ids=["added", "removed"])
@pytest.mark.parametrize("rest", [lambda: recv(timeout=60), lambda: None], ids=["before a wait", "last"])
def test_an_added_or_removed_task_is_named(settings, is_added, rest):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    versions = [lambda: recv(timeout=60), lambda: [notify.enqueue("ada@example.org"), recv(timeout=60)]]
    deploy(versions[not is_added]).enqueue()
    drain()
    deploy(versions[1] if is_added else rest)
    assert any(repr(notify.module_path) in cause for _runs, cause in causes("--name", "order"))


def test_a_run_that_broke_a_rule_before_its_first_call_is_replayed():
    child = deploy(lambda: StepOutput.objects.count(), "child")
    declare_with_undo(lambda: child()).enqueue()
    drain()
    ((_runs, cause),) = causes()
    assert f"'child' queried the database outside a step ({__file__}:" in cause
    deploy(lambda: charge(), "child")
    assert causes() == []


def test_the_arguments_of_queued_runs_are_checked_without_calling_the_workflow():
    order = deploy(lambda number, note="": ran.append("body"))
    order.enqueue(1)
    order.enqueue(1, note="gift")
    WorkflowStatus.objects.filter(pk=order.enqueue(1).id).update(serialization="gone")
    deploy(lambda number: ran.append("body"))
    (_, unreadable), (_, arguments) = causes()
    assert "UnknownSerialization" in unreadable
    assert "'note'" in arguments


def test_a_task_without_steps_is_not_executed_but_its_arguments_are_checked(settings):
    settings.TASKS = {
        "default": {"BACKEND": "django_durable.tasks.DurableBackend", "OPTIONS": {"max_attempts": 2}}
    }
    result = notify.enqueue("ada@example.org")
    drain()
    assert control.handle(result.id).status == "DELAYED"
    assert causes() == []
    other = echo.enqueue()
    WorkflowStatus.objects.filter(pk=result.id).update(input=other.record.input)
    assert "'address'" in causes()[0][1]


def test_replaying_an_unfinished_backfill_executes_no_batch():
    Ledger.objects.bulk_create([Ledger(), Ledger()])
    fill, other = (step(name=name)(lambda rows: ran.append("batch")) for name in ("fill", "other"))
    deploy(lambda: in_batches(Ledger.objects.all(), fill, size=1, pause=60)).enqueue()
    drain()
    assert check() == {"checked": 1, "skipped": 0, "mismatches": []}
    deploy(lambda: in_batches(Ledger.objects.all(), other, size=1))
    assert "other" in causes()[0][1]


@step(max_attempts=2, interval=60)
def release():
    raise ConnectionError


@step
def release_order(order): ...


@step(undo=release)
def reserve(): ...


def holds():
    reserve()
    sleep(3600)


@pytest.mark.parametrize("is_cancelled", [False, True])
@pytest.mark.parametrize("name", ["removed", "release_order"])
def test_an_undo_that_the_current_code_cannot_call_is_reported_as_a_mismatch(name, is_cancelled):
    run = deploy(holds).enqueue()
    drain()
    if is_cancelled:
        run.cancel()
    assert causes() == []
    Undo.objects.update(name=f"{__name__}:{name}")
    ((_, cause),) = causes()
    assert name in cause
    (unfinished,) = WorkflowStatus.objects.active()
    assert control.replay(unfinished.id).cause == cause


@pytest.mark.parametrize("changed", ["close", "alert"])
@pytest.mark.parametrize("body", [None, lambda run, reason: None])
def test_a_failure_handler_that_the_current_code_cannot_call_is_reported_as_a_mismatch(changed, body):
    handler = deploy(lambda run: None, "close", on_failure=deploy(lambda run: None, "alert"))
    deploy(waits, on_failure=handler).enqueue()
    assert causes() == []
    deploy(body, changed) if body else undeclare(changed)
    ((_, cause),) = causes()
    assert f"{changed!r}" in cause


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_undos_of_an_old_app_version_are_checked_once_that_version_has_no_worker(settings, is_cancelled):
    run = deploy(holds).using(app_version="1").enqueue()
    drain()
    old = ExecutorFactory(app_version="1")
    if is_cancelled:
        run.cancel()
    settings.DURABLE = {"APP_VERSION": "2"}
    undeclare("order")
    Undo.objects.update(name=f"{__name__}:removed")
    assert check() == {"checked": 0, "skipped": 1, "mismatches": []}
    old.delete()
    ((_, cause),) = causes()
    assert "removed" in cause


def test_unchanged_undos_and_failure_handlers_cause_no_mismatch():
    def declined():
        reserve()
        raise Fail("declined")

    handler = deploy(lambda run: None, "close")
    deploy(declined, on_failure=handler).enqueue()
    deploy(waits, "cancelled", on_failure=handler).enqueue().cancel()
    assert (check()["checked"], causes()) == (2, [])
    drain()
    assert check()["checked"] > 0
    assert causes() == []


def test_the_name_option_includes_a_workflows_aliases_and_rejects_a_misspelt_name():
    deploy(waits, "old").enqueue()
    deploy(waits, "removed").enqueue()
    undeclare("old")
    undeclare("removed")
    deploy(waits, aliases=["old"])
    assert check("--name", "order") == {"checked": 1, "skipped": 0, "mismatches": []}
    assert check("--name", "order", "--name", "removed")["checked"] == 2
    with pytest.raises(CommandError, match="'order'"):
        call_command("durable_replay", "--unfinished", "--name", "ordre")


def test_runs_of_other_app_versions_are_skipped(settings):
    order = deploy(waits)
    for version in (None, "1", "2"):
        order.using(app_version=version).enqueue()
    assert check()["checked"] == 3
    settings.DURABLE = {"APP_VERSION": "2"}
    assert check() == {"checked": 2, "skipped": 1, "mismatches": []}


@pytest.mark.parametrize("arguments", [[], ["id", "--unfinished"], ["id", "--name", "order"]])
def test_a_run_id_cannot_be_combined_with_options_for_multiple_runs(arguments):
    with pytest.raises(CommandError, match="--unfinished"):
        call_command("durable_replay", *arguments)


@dataclass
class Parcel:
    weight: str


@dataclass
class RenamedField:
    grams: str


@dataclass(slots=True)
class RemovedField:
    pass


@pytest.mark.parametrize(("changed", "field"), [(RenamedField, "grams"), (RemovedField, "weight")])
@pytest.mark.parametrize("place", ["argument", "result"])
def test_a_value_that_cannot_be_read_is_reported_with_its_class_and_field(monkeypatch, place, changed, field):
    pack = step(name="pack")(lambda: Parcel("secret"))
    order = deploy(lambda parcel: [parcel or pack(), recv()])
    order.enqueue(Parcel("secret") if place == "argument" else None)
    drain()
    monkeypatch.setitem(globals(), "Parcel", changed)

    [(_, cause)] = causes()
    assert changed.__name__ in cause
    assert field in cause
    assert "secret" not in cause


def test_the_workflow_option_restricts_the_check_to_that_workflow():
    deploy(waits).enqueue()
    deploy(waits, "other").enqueue()
    assert (check()["checked"], check("--workflow", "order")["checked"]) == (2, 1)
