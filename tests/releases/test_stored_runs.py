"""A database from an earlier release is fully readable after `migrate`, and its runs continue."""

import io
import json
import logging
import re
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from functools import partial
from pathlib import Path
from unittest.mock import patch

import pytest
import requests
from django.core.management import call_command
from django.db import connection

from django_durable import control, get_event, read_stream, recv, retrieve, schedules, send, step, workflow
from django_durable.declarations.registry import workflows
from django_durable.exceptions import (
    NeedsWorkflow,
    TaskInterrupted,
    TooManyBranches,
    TransitionRefused,
    WorkflowCancelled,
    WorkflowParked,
)
from django_durable.health.invariants import violations
from django_durable.models import Limit, Queue, Schedule
from django_durable.schedules.declare import declared
from django_durable.testing import drain, shift
from tests.releases import (
    stored_asyncio,
    stored_backport,
    stored_children,
    stored_encrypted,
    stored_erasure,
    stored_errors,
    stored_kept_calls,
    stored_pauses,
    stored_pydantic,
    stored_reads,
    stored_repeats,
    stored_retries,
    stored_rows,
    stored_rules,
    stored_tasks,
    stored_waiting_tasks,
    stored_workers,
)
from tests.releases import stored_features as features
from tests.releases.celery_project.scenario import check_finished, play
from tests.releases.dumps import DUMPS, choose_dumps, new_database, restored
from tests.releases.fill import CENTURY, DAY, values
from tests.releases.stored_schedules import TASKS, asked, confirm, declare
from tests.releases.stored_workflows import HOUR, Declined, called, keeps
from tests.support.declarations import undeclare
from tests.testapp.models import Customer, Ledger, Order, Owner, Place, Restaurant, RushOrder

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("_no_warnings_about_replays")]

BEGUN = ["plain", "atomic", "retried", 404, True, "child"]
WAITING = {  # id: what it gets from its wait, and the steps that it still has to call
    "time": (None, ["last"]),
    "message": ("go on", ["last"]),
    "timeout": (None, ["last"]),
    "children": (["go on", 1], ["last"]),
    "event": ("go on", ["last"]),
    "retry": ("later", ["later", "last"]),
    "step": ("in flight", ["in flight", "last"]),
    "forked": (None, ["last"]),
}
STATUSES = dict.fromkeys(WAITING, "WAITING") | {"step": "PENDING", "forked": "ENQUEUED", "nothing": "SUCCESS"}
STATUSES |= {"branches": "WAITING", "child": "WAITING", "values": "SUCCESS", "fails": "ERROR"}
STATUSES |= {"parked": "MAX_RECOVERY_ATTEMPTS_EXCEEDED", "cancelled": "CANCELLED", "delayed": "DELAYED"}
STATUSES |= {"closed": "ENQUEUED", "limited 1": "SUCCESS", "limited 2": "ENQUEUED", "limited 3": "ENQUEUED"}
since_0_2 = pytest.mark.parametrize("migrated", choose_dumps("0.2.0"), indirect=True)
since_0_3 = pytest.mark.parametrize("migrated", choose_dumps("0.3.0"), indirect=True)
since_0_4 = pytest.mark.parametrize("migrated", choose_dumps("0.4.0"), indirect=True)
since_0_5 = pytest.mark.parametrize("migrated", choose_dumps("0.5.0"), indirect=True)
since_0_6 = pytest.mark.parametrize("migrated", choose_dumps("0.6.0"), indirect=True)
since_0_7 = pytest.mark.parametrize("migrated", choose_dumps("0.7.0"), indirect=True)
since_0_8 = pytest.mark.parametrize("migrated", choose_dumps("0.8.0"), indirect=True)
since_0_9 = pytest.mark.parametrize("migrated", choose_dumps("0.9.0"), indirect=True)
since_0_10 = pytest.mark.parametrize("migrated", choose_dumps("0.10.0"), indirect=True)
since_0_12 = pytest.mark.parametrize("migrated", choose_dumps("0.12.0"), indirect=True)
# Release 0.12.0 refuses tasks that have steps or waits, and workflow functions that use rows.
from_0_2_to_0_11 = pytest.mark.parametrize("migrated", choose_dumps("0.2.0", "0.11.0"), indirect=True)
from_0_3_to_0_11 = pytest.mark.parametrize("migrated", choose_dumps("0.3.0", "0.11.0"), indirect=True)
only_0_11 = pytest.mark.parametrize("migrated", choose_dumps("0.11.0", "0.11.0"), indirect=True)


@pytest.fixture(scope="module", params=choose_dumps("0.1.0"))
def migrated(request, django_db_blocker) -> Iterator[str]:
    with django_db_blocker.unblock(), restored(request.param) as name:
        with patch.dict(declared):  # migrate deletes the schedules that the code no longer declares
            report = declare()
            call_command("migrate", verbosity=0)
            workflows.remove(report.declaration)
        features.create_rows()
        stored_rows.create_rows()
        stored_reads.create_rows()
        connection.close()
        yield name


@pytest.fixture(autouse=True)
def _opened(migrated, django_db_blocker, settings, _only_the_declarations_of_the_project) -> Iterator[None]:
    settings.TASKS = TASKS
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}
    declare()
    with django_db_blocker.unblock(), new_database(template=migrated):
        yield


def test_stored_runs_keep_their_statuses_results_and_errors():
    found = {row.id: row.status for row in control.list_workflows(limit=None)}
    assert {id: found[id] for id in STATUSES} == STATUSES
    assert retrieve("nothing").result() == [*BEGUN, None, "last"]
    given, expected = retrieve("values").result(), values()
    assert given == expected
    assert {type(value) for value in given.values()} >= {type(value) for value in expected.values()} - {Queue}
    for id, kind in {"fails": Declined, "parked": WorkflowParked, "cancelled": WorkflowCancelled}.items():
        with pytest.raises(kind) as raised:
            retrieve(id).result()
        assert getattr(raised.value, "code", 404) == 404


def test_stored_runs_keep_their_events_streams_and_searchable_fields():
    assert (get_event("nothing", "stage"), get_event("time", "stage")) == ("ended", "begun")
    assert list(read_stream("nothing", "log")) == ["nothing"]
    assert [row.id for row in control.list_workflows(attributes={"tenant": "blue"})] == ["values"]
    assert [row.id for row in control.list_workflows(partition_key="p")] == ["closed"]
    assert len(control.list_workflows(is_debounced=True)) == len(control.list_workflows(is_fork=True)) == 1
    assert keeps.using(deduplication_id="held", on_duplicate="return_existing").enqueue(1) == retrieve(
        "delayed"
    )
    assert [control.replay(id).divergence for id in WAITING] == [""] * len(WAITING)


def test_stored_queues_and_limits_are_still_enforced():
    mail, closed = Queue.objects.get(name="mail"), Queue.objects.get(name="closed")
    assert (mail.concurrency, mail.rate_limit, mail.fair, closed.paused_at is None) == (2, 5, True, False)
    (limit,) = [each for each in Limit.objects.in_use() if each.key == "stripe"]
    assert (limit.max_running, limit.max_starts, limit.starts, limit.window) == (1, 2, 1, CENTURY)
    drain()
    assert [retrieve(id).status for id in ("limited 2", "limited 3", "closed")] == [
        "SUCCESS",
        "ENQUEUED",
        "ENQUEUED",
    ]


def test_a_worker_finishes_the_runs_of_an_earlier_release_without_repeating_steps():
    called.clear()
    for id in ("message", "child"):
        send(id, "go on", "go")
    send("branches", 2, "b")
    shift(HOUR)
    call_command("run_queues", "--burst", "--slots=4", "-v0")
    found = {id: retrieve(id).result_now for id in WAITING}
    assert found == {id: [*BEGUN, value, "last"] for id, (value, _) in WAITING.items()}
    assert retrieve("branches").result_now == [["a 1", 1, "a 2"], ["b 1", 2, "b 2"]]
    assert Counter(called) == Counter(["b 2", *(name for _, steps in WAITING.values() for name in steps)])


@since_0_2
def test_schedules_keep_their_times_arguments_and_pauses():
    of_workflows = Schedule.objects.exclude(name="statements")
    rows = {row.name: (row.code_owned, row.paused_at is not None, row.jitter) for row in of_workflows}
    assert rows == {
        "yearly": (True, True, None),
        "often": (False, False, None),
        "paused": (False, True, timedelta(minutes=1)),
    }
    assert f"{schedules.next_times('paused', 1)[0]:%a %H:%M %z}" == "Mon 02:30 +0900"
    assert schedules.resume("paused")
    runs = [schedules.run_now(name) for name in ("yearly", "paused")]
    shift(60), drain()
    assert [run.result()[0] for run in runs] == ["declared", DAY]


@since_0_2
def test_a_worker_fires_a_stored_schedule_again_and_repeats_no_occurrence():
    before = {row.id for row in control.list_workflows(schedule="often")}
    last = max(retrieve(id).result()[1] for id in before)
    assert schedules.backfill("often", last, last + timedelta(seconds=1)) == 0
    began = datetime.now(UTC).replace(microsecond=0)
    call_command("run_queues", "--burst", "-v0")
    new = [row for row in control.list_workflows(schedule="often", status="SUCCESS") if row.id not in before]
    results = [retrieve(row.id).result() for row in new]
    assert {(row.priority, value) for row, (value, _) in zip(new, results, strict=True)} == {
        (7, Decimal("1.10"))
    }
    assert min(occurrence for _, occurrence in results) >= began  # only the latest is made up for
    assert control.list_workflows(schedule="paused") == control.list_workflows(schedule="yearly") == []


@from_0_2_to_0_11
def test_stored_tasks_keep_their_results_and_unfinished_ones_continue():
    found = [confirm.get_result(row.id) for row in control.list_workflows(name=confirm.module_path)]
    results = {result.args[0]: result for result in found}
    statuses = {name: result.status for name, result in results.items()}
    assert statuses == {"ended": "SUCCESSFUL", "waiting": "RUNNING", "ready": "READY"}
    assert (results["ready"].task.priority, confirm.enqueue("ready").id) == (3, results["ready"].id)
    asked.clear()
    send(results["waiting"].id, "yes"), send(results["ready"].id, "yes"), drain()
    for name in ("ended", "waiting"):
        results[name].refresh()
        assert results[name].return_value == [name, "yes"]

    # This one hadn't begun, so it needs the upgrade step.
    ready = retrieve(results["ready"].id)
    with pytest.raises(NeedsWorkflow):
        ready.result()
    redeclare_as_workflow(confirm)
    ready.retry()
    drain()
    assert (ready.result_now, asked) == (["ready", "yes"], ["ready"])


def redeclare_as_workflow(task, **options):
    """Follow the upgrade step for a task that has steps or waits."""
    undeclare(task.module_path)
    workflow(name=task.module_path, **options)(task.func)


@from_0_2_to_0_11
def test_queued_and_waiting_tasks_continue_after_they_are_redeclared_as_workflows():
    runs = {row.status: retrieve(row.id) for row in control.list_workflows(name=confirm.module_path)}
    redeclare_as_workflow(confirm)
    asked.clear()
    send(runs["WAITING"], "yes"), send(runs["ENQUEUED"], "yes"), drain()
    assert (runs["WAITING"].result_now, runs["ENQUEUED"].result_now) == (["waiting", "yes"], ["ready", "yes"])
    assert asked == ["ready"]


@pytest.fixture
def effects(settings) -> list[str]:
    settings.DURABLE = features.DURABLE
    features.effects.clear()
    return features.effects


def work(*messages: str) -> None:
    """Send a message to each of these runs, and have a worker execute all that is ready in their queue."""
    for run in messages:
        send(run, None)
    call_command("run_queues", "--burst", "--no-scheduler", f"--queue={features.QUEUE}", "-v0")


def statuses(*runs: str) -> list[str]:
    return [retrieve(run).status for run in runs]


def about(effects: list[str], *subjects: str) -> list[str]:
    return [effect for effect in effects if effect.partition(" ")[2] in subjects]


def test_stored_runs_break_no_invariant_before_or_after_they_continue():
    assert violations("default") == []
    drain()
    assert violations("default") == []


def test_the_history_of_each_unfinished_run_matches_its_code(settings):
    queues = stored_repeats.DURABLE["QUEUES"] | stored_waiting_tasks.DURABLE["QUEUES"]
    settings.DURABLE = stored_encrypted.DURABLE | {"QUEUES": queues}
    rows = control.list_workflows(status=["WAITING", "DELAYED"], limit=None)
    other_projects = ("celery", "celery-payments", "tenants")
    # A task's enqueues of tasks aren't recorded, so a dry run can't get past one.
    unrecorded = stored_waiting_tasks.publish.run_name
    runs = {row.id for row in rows if row.queue not in other_projects and row.name != unrecorded}
    runs -= {"changed arguments"}  # This one had stopped before the upgrade.
    assert {run: divergence for run in runs if (divergence := control.replay(run).divergence)} == {}


@since_0_3
def test_stored_undos_and_handlers_are_executed_once_and_in_order(effects):
    def follow_ups(run):
        return [each.status for each in retrieve(run).follow_ups()]

    assert follow_ups("undone") == ["SUCCESS", "SUCCESS"]
    assert follow_ups("undo failed") == ["ERROR", "SUCCESS"]
    assert follow_ups("undo pending") == ["ENQUEUED", "DELAYED"]
    with pytest.raises(TransitionRefused):
        retrieve("undone").retry()

    retrieve("undo failed").follow_ups()[0].retry()
    retrieve("cancelled later").cancel()
    work("bought")
    drain(features.QUEUE)

    for order in ("undo pending", "cancelled later"):
        assert about(effects, order) == [f"refund {order}", f"release {order}", f"close {order}"]
    assert about(effects, "undo failed") == ["refund undo failed", "release undo failed"]
    assert about(effects, "bought", "undone") == ["ship bought"]
    assert follow_ups("bought") == []


@since_0_3
def test_stored_ordered_and_deduplicated_runs_keep_their_order(effects):
    drain(features.QUEUE)
    assert statuses("ordered 1", "ordered 2", "ordered 3") == ["WAITING", "DELAYED", "DELAYED"]
    assert statuses("followed", "follower") == ["WAITING", "DELAYED"]
    assert statuses("replaced", "replacement") == ["CANCELLED", "WAITING"]
    follow = features.hold_turn.using(
        queue=features.QUEUE, deduplication_id="followed", on_duplicate="follow"
    )
    assert follow.enqueue("third").id == "follower"

    for run in ("ordered 3", "ordered 2", "ordered 1", "follower", "followed", "replacement"):
        send(run, None)
    drain(features.QUEUE)

    assert about(effects, "1", "2", "3") == ["end 1", "begin 2", "end 2", "begin 3", "end 3"]
    assert about(effects, "first", "second", "third") == ["end first", "begin third", "end third"]
    assert about(effects, "old", "new") == ["begin new", "end new"]


@since_0_3
def test_limits_and_blocked_limit_keys_stored_by_an_earlier_release_are_still_enforced(effects):
    held_back = ("customer a 2", "held run", "held step", "over rate")
    work("customer b 1", "customer a 2", "held run")
    assert statuses("customer b 1", "within rate") == ["SUCCESS", "SUCCESS"]
    assert statuses(*held_back) == ["ENQUEUED", "ENQUEUED", "WAITING", "WAITING"]

    assert Limit.objects.lift("held")
    Limit.objects.clear("mail")
    send("customer a 1", None)
    drain(features.QUEUE)

    assert statuses(*held_back) == ["SUCCESS"] * 4
    assert about(effects, "a 1", "a 2") == ["end a 1", "begin a 2", "end a 2"]
    assert about(effects, "within rate", "over rate") == ["post over rate"]


@since_0_3
def test_in_batches_runs_stored_by_an_earlier_release_finish_and_change_each_row_once(effects):
    changed_before_the_dump = Ledger.objects.filter(pk__in=[1, 2, 11, 12])
    changed_before_the_dump.update(amount=1)
    retrieve("batch failed").retry()
    for _ in range(3):
        shift(HOUR)
        drain(features.QUEUE)
    runs = ("batch paused", "batch failed", "selected", "selected later")
    assert [retrieve(run).result_now for run in runs] == [5] * 4
    assert set(Ledger.objects.values_list("amount", flat=True)) == {1}


@since_0_3
def test_a_stored_async_run_and_a_stored_snoozed_step_finish_after_the_upgrade(effects):
    send("async", 2, "b")
    shift(HOUR)
    work()
    assert retrieve("async").result_now == ["quote first", [1, "quote a"], [2, "quote b"]]
    assert retrieve("snoozed").result_now == (True, "poll snoozed")
    assert sorted(about(effects, "first", "a", "b", "snoozed")) == ["poll snoozed", "quote b"]


@from_0_3_to_0_11
def test_tasks_keep_their_retries_and_failure_handlers_and_queued_duplicates_after_an_upgrade(effects):
    rows = control.list_workflows(name=features.export.module_path, newest_first=False)
    retrying, waiting, follower = (features.export.get_result(row.id) for row in rows)
    assert (len(retrying.errors), waiting.status, follower.status) == (1, "RUNNING", "READY")
    redeclare_as_workflow(features.export, on_failure=features.close)
    retrieve(waiting.id).cancel()
    for _ in range(2):
        shift(HOUR)
        drain(features.QUEUE)
    assert [retrieve(each.id).result_now for each in (retrying, follower)] == ["retrying", "waiting"]
    assert (retrieve(retrying.id).record.attempt, retrieve(waiting.id).status) == (1, "CANCELLED")
    assert about(effects, "waiting")[:2] == ["close waiting", "export waiting"]


@from_0_3_to_0_11
def test_a_stored_task_that_had_not_reached_its_wait_is_held_until_it_is_a_workflow(effects):
    rows = control.list_workflows(name=features.export.module_path, newest_first=False)
    retrying, waiting, _ = (retrieve(row.id) for row in rows)
    for _ in range(3):
        shift(HOUR)
        drain(features.QUEUE)
    assert (waiting.result_now, retrying.status, retrying.follow_ups()) == ("waiting", "DELAYED", [])
    assert "NeedsWorkflow" in retrying.record.error
    assert about(effects, "retrying") == ["export retrying"]

    redeclare_as_workflow(features.export)
    control.set_delay(retrying, delay=0)
    send(retrying, "exported")
    drain(features.QUEUE)
    assert retrying.result_now == "exported"


@since_0_4
def test_stored_runs_are_found_by_their_model_instance_and_can_load_it_as_an_argument(effects):
    assert Customer.objects.get().runs.count() == 4
    for model, pk in (Order, 1), (RushOrder, 2), (Place, 1), (Restaurant, 2):
        row, run = model.objects.get(pk=pk), retrieve(f"about {model.__name__}")
        assert [each.id for each in row.runs.active()] == [run.id]
        assert [each.id for each in control.list_workflows(about=row)] == [run.id]
        assert row in model.objects.filter(model.runs.exists(status="waiting"))
        send(run, None)
        drain(stored_rows.QUEUE)
        assert (run.result_now, run.result_now.__class__) == (row, model)
    assert effects == []


@since_0_4
def test_deleting_a_row_cancels_and_undoes_its_stored_runs(effects):
    Order.objects.filter(pk=2).delete()
    Restaurant.objects.get().delete()
    drain(stored_rows.QUEUE)
    assert statuses("about RushOrder", "about Restaurant") == ["CANCELLED", "CANCELLED"]
    assert statuses("about Order", "about Place") == ["WAITING", "WAITING"]
    assert sorted(effects) == ["refund Restaurant", "refund RushOrder"]


@since_0_4
def test_an_encrypted_step_that_is_retried_after_an_upgrade_is_undone_only_once(effects, settings):
    settings.DURABLE = stored_encrypted.DURABLE
    shift(HOUR)
    drain(stored_encrypted.QUEUE)
    for run, card in (retrieve("encrypted"), "first card"), (retrieve("encrypted row"), "second card"):
        assert (run.arguments()["card"], run.steps()[0].attempts) == (card, 2)
        run.cancel()
        drain(stored_encrypted.QUEUE)
        assert about(effects, card) == [f"charge {card}", f"refund {card}"]


@since_0_4
def test_stored_celery_retries_chains_and_chords_finish_and_repeat_no_task():
    check_finished(play("finish"))


@since_0_5
def test_an_erasure_started_by_an_earlier_release_finishes_after_the_upgrade(effects, settings):
    settings.DURABLE = stored_encrypted.DURABLE  # A run that the erasure can't read may need the row.
    person = stored_erasure.create_person()
    (job,) = control.list_workflows(queue=stored_erasure.QUEUE)
    assert (job.status, get_event(job.id, "report")["row_deleted"]) == ("WAITING", False)

    control.unpause(stored_erasure.PAUSED_QUEUE)
    drain(stored_erasure.PAUSED_QUEUE)
    drain(stored_erasure.QUEUE)

    assert retrieve(job.id).result_now == {"erased": 2, "kept": {}, "row_deleted": True}
    assert effects == ["unsubscribe 2"]
    assert not Customer.objects.filter(pk=person.pk).exists()
    assert control.list_workflows(queue=stored_erasure.PAUSED_QUEUE) == []


@since_0_5
def test_a_stored_celery_task_whose_process_was_killed_is_redelivered():
    assert retrieve("celery redelivered").status == "ENQUEUED"
    control.unpause("celery-redelivery")
    assert json.loads(play("redeliver")) == ["SUCCESS", ["survivor", True, 0]]


@since_0_5
def test_a_stored_async_parent_collects_its_remaining_children(effects):
    assert statuses("child b", "child d") == ["SUCCESS", "SUCCESS"]
    for name in "cea":
        assert retrieve("async parent").status == "WAITING"
        send(f"child {name}", None)
        drain(stored_children.QUEUE)
    assert retrieve("async parent").result_now == ["end a", "end b", "end c", ["end d", "end e"]]
    assert effects == ["end c", "end e", "end a"]


@since_0_6
def test_the_runs_of_a_workflow_that_an_earlier_release_paused_wait_until_it_is_resumed(effects):
    drain(stored_pauses.QUEUE)
    assert (statuses("paused woken", "paused new"), effects) == (["WAITING", "ENQUEUED"], [])

    assert control.unpause_workflows(stored_pauses.NAME)
    drain(stored_pauses.QUEUE)

    assert [retrieve(run).result_now for run in ("paused woken", "paused new")] == ["mail May", "mail June"]
    assert sorted(effects) == ["mail June", "mail May", "write June"]


@pytest.fixture(params=["drain", "worker"])
def continue_async(request, caplog):
    """Send a message to a waiting async run, and execute it. Its replay must not log a warning."""

    def continue_async(run, message, topic=None):
        assert retrieve(run).status == "WAITING"
        send(run, message, topic)
        if request.param == "drain":
            drain(stored_asyncio.QUEUE)
        else:
            call_command("run_queues", "--burst", "--no-scheduler", f"--queue={stored_asyncio.QUEUE}", "-v0")
        warnings = [each.getMessage() for each in caplog.records if each.levelno >= logging.WARNING]
        assert [warning for warning in warnings if run in warning] == []

    return continue_async


@since_0_6
@pytest.mark.parametrize(("run", "outcome"), [("timed out step", "fall back"), ("cancelled step", "give up")])
def test_a_step_that_asyncio_interrupted_in_a_stored_run_is_not_called_again(
    effects, continue_async, run, outcome
):
    continue_async(run, "yes")
    assert retrieve(run).result_now == [outcome, "answer yes"]
    assert effects == ["answer yes"]


@since_0_6
def test_a_stored_loop_over_done_tasks_keeps_the_order_in_which_they_finished(effects, continue_async):
    for order in "db":
        continue_async("one done", order, order)
    assert retrieve("one done").result_now == ["invoice c", "invoice a", "invoice d", "invoice b"]
    assert effects == ["invoice d", "invoice b"]


@since_0_6
def test_a_stored_loop_over_several_done_tasks_handles_each_once(effects, continue_async):
    for voter in "da":
        continue_async("several done", voter, voter)
    receipts = [f"receipt {number}" for number in range(1, 6)]
    assert retrieve("several done").result_now == [list("abcde"), receipts]
    assert effects == receipts[3:]


@since_0_6
def test_a_stored_celery_task_is_neither_repeated_if_it_runs_at_most_once_nor_started_while_on_hold():
    control.unpause("celery-payments")
    shift(HOUR)
    outcomes = [["FAILURE", "WorkerLostError"], ["SUCCESS", "not begun"]]
    assert json.loads(play("recover")) == {"outcomes": [*outcomes, ["PENDING", None]], "calls": ["not begun"]}

    assert Limit.objects.lift("celery:stored.remind")
    assert json.loads(play("recover")) == {"outcomes": [*outcomes, ["SUCCESS", "held"]], "calls": ["held"]}


@since_0_6
def test_stored_runs_of_tenants_continue_in_their_schemas_or_fail_if_those_are_gone():
    outcomes = json.loads(play("finish", project="tenant_project"))
    assert outcomes == {"acme": ["acme", "acme"], "gone": "TenantNotFound"}


@pytest.fixture(params=["drain", "worker"])
def execute_repeats(request, effects, settings):
    """Execute all that is ready in the queue of `stored_repeats`."""
    settings.DURABLE = stored_repeats.DURABLE
    if request.param == "drain":
        return partial(drain, stored_repeats.QUEUE)
    options = ["--burst", "--no-scheduler", f"--queue={stored_repeats.QUEUE}", "-v0"]
    return partial(call_command, "run_queues", *options)


@since_0_7
def test_the_retry_of_a_stored_step_gets_the_idempotency_key_of_its_first_attempt(effects, execute_repeats):
    run, first_key = retrieve("keyed step"), get_event("keyed step", "key")
    assert first_key
    assert run.status == "WAITING"
    shift(2 * HOUR)
    execute_repeats()
    assert (run.result_now, run.steps()[-1].attempts) == (first_key, 2)
    assert about(effects, "savings") == ["debit savings"]


@since_0_7
def test_a_stored_asyncio_timer_wakes_its_run_and_fires(effects, execute_repeats):
    shift(HOUR)
    execute_repeats()
    assert about(effects, "loan", "sale") == ["expire loan"]
    send("timer due", None, "archive")
    execute_repeats()
    assert retrieve("timer due").result_now == "expire loan"
    assert about(effects, "loan") == ["expire loan"]


@since_0_7
def test_a_stored_asyncio_timer_keeps_its_deadline_and_does_not_fire_before_it(effects, execute_repeats):
    run = retrieve("timer pending")
    shift(DAY)
    deadline, recorded = run.record.wake_at, len(run.steps())
    send(run, None, "buyer")
    execute_repeats()
    assert (run.status, len(run.steps())) == ("WAITING", recorded + 1)
    assert abs(run.record.wake_at - deadline) < timedelta(minutes=1)

    for topic in ("seller", "archive"):
        send(run, None, topic)
    execute_repeats()
    assert run.result_now == "sign sale"
    assert about(effects, "sale") == ["sign sale"]


@since_0_7
def test_an_asyncio_timer_that_fired_before_the_upgrade_still_wins_over_late_messages(
    effects, execute_repeats
):
    for topic in ("buyer", "seller", "archive"):
        send("timer fired", None, topic)
    execute_repeats()
    assert retrieve("timer fired").result_now == "expire lease"
    assert about(effects, "lease") == []


@since_0_7
def test_the_retry_of_a_stored_task_does_not_send_its_message_again(effects, execute_repeats):
    (row,) = control.list_workflows(name=stored_repeats.notify.module_path)
    result = stored_repeats.notify.get_result(row.id)
    assert (result.is_finished, len(result.errors)) == (False, 1)
    shift(2 * HOUR)
    execute_repeats()
    result.refresh()
    assert (result.return_value, about(effects, "letter")) == ("notify letter", ["notify letter"])

    send("listener", None)
    execute_repeats()
    assert retrieve("listener").result_now == ["letter"]


@since_0_7
def test_a_stored_workflow_does_not_enqueue_its_task_and_its_child_again(effects, execute_repeats):
    def run_ids(**filters):
        return [row.id for row in control.list_workflows(queue=stored_repeats.QUEUE, **filters)]

    before = run_ids()
    (task,) = run_ids(name=stored_repeats.pack.module_path)
    (child,) = run_ids(name=features.hold_turn.name)
    for run in ("dispatcher", child):
        assert retrieve("dispatcher").status == "WAITING"
        send(run, None)
        execute_repeats()
    assert retrieve("dispatcher").result_now == [task, child, "end box"]
    assert about(effects, "box") == ["end box"]
    assert sorted(run_ids()) == sorted(before)


@pytest.fixture(params=["drain", "worker"])
def execute_retries(request, effects, settings):
    """Execute all that is ready in the queue of `stored_retries`."""
    settings.DURABLE = stored_retries.DURABLE
    if request.param == "drain":
        return partial(drain, stored_retries.QUEUE)
    options = ["--burst", "--no-scheduler", f"--queue={stored_retries.QUEUE}", "-v0"]
    return partial(call_command, "run_queues", *options)


@since_0_8
def test_a_stored_task_does_not_repeat_the_calls_that_it_has_set_aside(effects, execute_retries):
    (row,) = control.list_workflows(name=stored_retries.invite.module_path)
    shift(2 * HOUR)
    execute_retries()
    assert (retrieve(row.id).result_now, effects) == ("invited", ["greet z"])

    guests = [retrieve(f"guest {name}") for name in "xyz"]
    for guest in guests:
        send(guest, None)
    execute_retries()
    assert [guest.result_now for guest in guests] == [["invitation"]] * 3


@since_0_8
def test_the_retry_of_a_stored_fan_out_repeats_only_the_child_that_failed_last(effects, execute_retries):
    run = retrieve("failed last")
    run.retry()
    execute_retries()
    assert run.result_now == ["bill a", "bill b", "bill c"]
    assert about(effects, "a", "b", "c") == ["bill b"]


@since_0_8
def test_a_stored_fan_out_that_failed_before_its_last_child_ended_can_be_retried(effects, execute_retries):
    run = retrieve("failed early")
    run.retry()
    execute_retries()
    assert run.result_now == ["bill a", "bill b", "bill c"]
    # Child c may be repeated, because 0.8.0 has stored its start among the records that a retry deletes.
    assert about(effects, "a", "b") == ["bill b"]


@since_0_8
def test_a_rewind_without_a_step_makes_a_stored_fan_out_safe_to_retry(effects, execute_retries):
    run = retrieve("failed early")
    run.rewind()
    execute_retries()
    run.retry()
    execute_retries()
    assert run.result_now == ["bill a", "bill b", "bill c"]
    assert about(effects, "a", "b", "c") == ["bill b"]


@since_0_8
def test_the_retry_of_a_stored_agather_after_asyncio_tasks_repeats_only_the_failed_child(
    effects, execute_retries
):
    run = retrieve("failed agather")
    run.retry()
    execute_retries()
    assert run.result_now == ["bill a", "bill b", "bill c"]
    assert about(effects, "prices", "customers", "a", "b", "c") == ["bill b"]


@since_0_8
@pytest.mark.parametrize("id", ["waiting after tasks", "waiting after blocks"])
def test_a_stored_run_that_waits_after_concurrent_steps_with_keys_finishes(effects, execute_retries, id):
    send(id, None)
    execute_retries()
    assert retrieve(id).result_now == ["book flight", "book hotel", "book taxi"]
    assert about(effects, "flight", "hotel", "taxi") == ["book taxi"]


@pytest.mark.parametrize("migrated", choose_dumps("0.8.0", "0.8.0"), indirect=True)
@pytest.mark.parametrize("id", ["woken after tasks", "woken after blocks"])
def test_a_retry_heals_a_run_that_release_0_8_failed_with_too_many_branches(effects, execute_retries, id):
    run = retrieve(id)
    with pytest.raises(TooManyBranches):
        run.result()
    run.retry()
    execute_retries()
    assert run.result_now == ["book flight", "book hotel", "book taxi"]
    assert about(effects, "flight", "hotel", "taxi") == ["book taxi"]


@pytest.fixture(params=["drain", "worker"])
def execute(request, effects, settings):
    """Execute all that is ready in the given queue."""
    settings.DURABLE = stored_pydantic.DURABLE
    if request.param == "drain":
        return drain
    return lambda queue: call_command("run_queues", "--burst", "--no-scheduler", f"--queue={queue}", "-v0")


def check_invoice_values(values, customer):
    expected = stored_pydantic.build_values(customer)
    assert values == expected  # This compares the extra fields and the private attributes too.
    assert [type(value) for value in values] == [type(value) for value in expected]
    assert values[0].model_dump_json(exclude_unset=True) == expected[0].model_dump_json(exclude_unset=True)


@since_0_9
def test_a_stored_run_and_a_stored_task_start_with_their_models_urls_and_paths(execute):
    (row,) = control.list_workflows(name=stored_pydantic.mail_invoice.module_path)
    run, result = retrieve("unstarted invoice"), stored_pydantic.mail_invoice.get_result(row.id)
    assert (run.status, result.status) == ("ENQUEUED", "READY")
    check_invoice_values(result.args, "Bea")
    execute(stored_pydantic.QUEUE)
    result.refresh()
    check_invoice_values(run.result_now, "Ann")
    check_invoice_values(result.return_value, "Bea")


@since_0_9
def test_a_stored_run_gets_back_the_models_of_its_step_its_event_and_its_message(effects, execute):
    run = retrieve("unpaid invoice")
    assert (run.status, get_event(run, "invoice")) == ("WAITING", stored_pydantic.build_invoice("Cem"))
    send(run, None, "paid")
    execute(stored_pydantic.QUEUE)
    issued, correction = run.result_now
    check_invoice_values(issued, "Cem")
    check_invoice_values(correction, "Dan")
    assert effects == []


@since_0_9
@pytest.mark.parametrize(
    ("shop", "status", "remaining"),
    [
        ("failed", "ERROR", ["milk", "shelve"]),
        ("retried", "ENQUEUED", ["milk", "shelve"]),
        ("replayed", "WAITING", ["shelve"]),
    ],
)
def test_the_retry_of_a_stored_async_run_keeps_the_calls_that_followed_its_failure(
    effects, execute, shop, status, remaining
):
    run = retrieve(f"restock {shop}")
    assert run.status == status
    if status == "ERROR":
        run.retry()
    execute(stored_kept_calls.QUEUE)
    send(run, None)
    execute(stored_kept_calls.QUEUE)
    assert run.result_now == [f"{each} {shop}" for each in ("milk", "tea", "rice", "shelve")]
    assert about(effects, shop) == [f"{each} {shop}" for each in remaining]


def show(run: str) -> str:
    call_command("durable_runs", "show", run, stdout=(output := io.StringIO()))
    return output.getvalue()


@since_0_9
def test_a_stored_run_keeps_its_log_and_its_replay_repeats_no_line(effects):
    lines = ["Received the piano", "The piano is too heavy", "Waiting for a courier", "Delivered the piano"]

    def read_log():
        return re.findall("|".join(lines), show("logged"))

    assert read_log() == lines[:3]
    send("logged", None)
    with stored_workers.storing_logs():
        call_command("run_queues", "--burst", "--no-scheduler", f"--queue={stored_workers.QUEUE}", "-v0")
    assert (retrieve("logged").result_now, read_log(), effects) == ("weigh piano", lines, [])


@since_0_9
def test_a_stored_task_that_was_recovered_keeps_its_result_and_shows_that_it_lost_a_worker(settings):
    settings.DURABLE = stored_workers.DURABLE
    (row,) = control.list_workflows(name=stored_workers.resize.module_path)
    result = stored_workers.resize.get_result(row.id)
    assert (result.status, result.return_value) == ("SUCCESSFUL", "resize portrait")
    assert "lost" in show(row.id).lower()
    assert row in control.list_workflows(was_interrupted=True)


@since_0_10
def test_a_stored_task_with_at_most_once_starts_again_only_on_request(effects, settings):
    settings.DURABLE = stored_tasks.DURABLE
    work = partial(call_command, "run_queues", "--burst", "--no-scheduler", "--queue=payouts", "-v0")
    interrupted = ["payout cut off", "payout failed"]
    assert statuses(*interrupted) == ["PENDING", "ERROR"]
    work()
    for id in interrupted:
        with pytest.raises(TaskInterrupted):
            retrieve(id).result(timeout=0)
    assert retrieve("payout queued").result_now == ["pay Cem", False]
    assert about(effects, "Ann", "Bea", "Cem") == ["pay Cem"]

    control.retry(interrupted)
    work()
    assert [retrieve(id).result_now for id in interrupted] == [["pay Bea", True], ["pay Ann", True]]


@since_0_10
def test_stored_ordered_tasks_keep_their_order_their_ids_and_their_attributes(effects, execute, settings):
    settings.DURABLE = stored_tasks.DURABLE
    stored_tasks.post.using(id="entry 3").enqueue(3)
    stored_tasks.post.enqueue(4)
    shift(2 * HOUR)
    for _ in range(4):
        execute(stored_tasks.QUEUE)
    assert about(effects, *"1234") == ["post 1", "post 2", "post 3", "post 4"]
    found = control.list_workflows(attributes={"year": 2026}, status="SUCCESS")
    assert sorted(row.id for row in found) == ["entry 1", "entry 2", "entry 3"]


@since_0_10
def test_a_worker_fires_the_stored_schedule_of_a_task_with_its_options_and_arguments(settings):
    settings.DURABLE = stored_tasks.DURABLE
    call_command("run_queues", "--burst", f"--queue={stored_tasks.SCHEDULE_QUEUE}", "-v0")
    row = control.list_workflows(schedule="statements", status="SUCCESS")[0]
    result = stored_tasks.file_statement.get_result(row.id)
    assert (result.return_value, result.task.priority) == (Path("statements/bank.example"), 4)


@since_0_10
def test_a_stored_error_keeps_its_masked_request(effects, execute):
    assert statuses("masked error", "masked step") == ["ERROR", "WAITING"]
    send("masked step", None)
    execute(stored_errors.QUEUE)
    for id in ("masked error", "masked step"):
        with pytest.raises(requests.ConnectionError, match="refused") as raised:
            retrieve(id).result(timeout=0)
        request = raised.value.request
        assert (request.url, request.headers["Partner-Key"]) == (stored_errors.URL, "********~masked~")
    assert effects == []


@pytest.mark.parametrize("migrated", choose_dumps("0.10.0", "0.11.0"), indirect=True)
def test_an_error_from_before_0_12_keeps_the_masked_body_of_its_request():
    with pytest.raises(requests.ConnectionError) as raised:
        retrieve("masked error").result(timeout=0)
    assert raised.value.request.body == "user=ann&password=********~masked~"


@pytest.mark.parametrize(
    ("migrated", "stored"),
    [pytest.param(DUMPS[9], 5_000, marks=pytest.mark.rotating("stored-0.10.0")), (DUMPS[11], 6_000)],
    indirect=["migrated"],
    scope="module",
    ids=["stored-0.10.0", "stored-0.12.0"],
)
def test_a_stored_error_keeps_what_was_stored_of_its_long_list(stored):
    with pytest.raises(stored_errors.RowsRejected) as raised:
        retrieve("cut list").result(timeout=0)
    assert raised.value.args == ("bad rows", list(range(stored)))


@only_0_11
def test_a_stored_task_that_has_slept_does_not_repeat_its_step(effects, execute, settings):
    settings.DURABLE = stored_waiting_tasks.DURABLE
    run = retrieve("task asleep")
    assert run.status == "WAITING"
    shift(2 * HOUR)
    execute(stored_waiting_tasks.QUEUE)
    assert (run.result_now, about(effects, "Eve")) == (["welcome Eve", "remind Eve"], ["remind Eve"])


@only_0_11
def test_stored_tasks_that_wait_for_their_parts_finish(effects, execute, settings):
    settings.DURABLE = stored_waiting_tasks.DURABLE
    assert statuses("task with part", "task with named part") == ["WAITING", "WAITING"]
    assert control.unpause_workflows(stored_waiting_tasks.render.run_name)
    execute(stored_waiting_tasks.QUEUE)
    assert retrieve("task with part").result_now == ["render home", "publish home"]
    assert retrieve("task with named part").result_now == ["render help", "publish help"]
    assert about(effects, "help") == ["render help", "publish help"]
    assert effects.count("publish home") == 1


@only_0_11
def test_stored_tasks_that_sleep_or_wait_for_parts_finish_as_workflows(effects, execute, settings):
    settings.DURABLE = stored_waiting_tasks.DURABLE
    redeclare_as_workflow(stored_waiting_tasks.welcome)
    redeclare_as_workflow(stored_waiting_tasks.publish)
    control.unpause_workflows(stored_waiting_tasks.render.run_name)
    shift(2 * HOUR)
    execute(stored_waiting_tasks.QUEUE)
    assert statuses("task asleep", "task with part", "task with named part") == ["SUCCESS"] * 3
    assert about(effects, "Eve") == ["remind Eve"]
    assert about(effects, "help") == ["render help", "publish help"]
    assert effects.count("publish home") == 1


@only_0_11
def test_a_stored_run_that_reads_its_argument_sees_what_its_step_has_saved(effects, execute):
    send("reads a field", None)
    execute(stored_reads.QUEUE)
    assert (retrieve("reads a field").result_now, effects) == ("Ada has 5", ["Ada has 5"])
    assert Owner.objects.get(pk=1).balance == 5


@only_0_11
def test_a_stored_run_that_has_assigned_a_field_waits_until_a_step_does_that(effects, execute):
    run = retrieve("assigns a field")
    send(run, None)
    execute(stored_reads.QUEUE)
    assert (run.status, Owner.objects.get(pk=2).name) == ("DELAYED", "Bo")
    assert all(part in run.record.error for part in ("NeedsStep", "Owner.name", "stored_reads.py"))

    @step
    def save_name(owner, name):
        owner.name = name
        owner.save()

    def rename(owner, name):
        features.record(f"ask {name}")
        recv()
        save_name(owner, name)

    shift(HOUR)
    undeclare("stored.rename")
    try:
        workflow(name="stored.rename")(rename)
        execute(stored_reads.QUEUE)
    finally:
        undeclare("stored.rename")
        workflows.add(stored_reads.rename.declaration)
    assert (run.status, Owner.objects.get(pk=2).name, effects) == ("SUCCESS", "Bob", [])


@only_0_11
def test_a_stored_run_that_loops_over_a_query_handles_each_row_once(effects, execute):
    for _ in range(2):
        send("queries", None)
    execute(stored_reads.QUEUE)
    assert (retrieve("queries").result_now, effects) == (["survey Ada", "survey Cy"], ["survey Cy"])


@since_0_12
@pytest.mark.parametrize("repair", ["accept", "roll back"])
def test_a_run_that_had_stopped_at_changed_arguments_waits_for_its_repair(
    effects, execute, monkeypatch, repair
):
    run = retrieve("changed arguments")
    shift(HOUR)
    execute(stored_rules.QUEUE)
    assert (run.status, effects) == ("DELAYED", [])
    assert "ArgumentsChanged" in run.record.error

    if repair == "accept":
        control.accept_arguments(run)
    else:
        monkeypatch.setattr(stored_rules, "PRICE", 10)
    shift(HOUR)
    execute(stored_rules.QUEUE)
    assert (run.result_now, effects) == (["charge Ann 10", "ship Ann"], ["ship Ann"])


@since_0_12
@pytest.mark.parametrize(
    ("id", "steps"),
    [
        ("reads the clock", ["stamp arrival", "stamp departure"]),
        ("sends a mail", ["open bea@example.com", "activate bea@example.com"]),
        ("changed list", ["add tea", "add rice"]),
    ],
)
def test_a_stored_run_finishes_under_the_rules_with_which_it_began(effects, execute, id, steps):
    send(id, None)
    execute(stored_rules.QUEUE)
    assert (retrieve(id).result_now, effects) == (steps, steps[1:])


@since_0_12
def test_stored_children_that_have_inherited_a_timeout_finish_in_time(effects, execute):
    for parent in ("waiting parent", "ended parent"):
        send(f"heir of {parent}", None)
    execute(stored_rules.QUEUE)
    assert retrieve("waiting parent").result_now == "end waiting parent"
    assert retrieve("heir of ended parent").result_now == "end ended parent"


@since_0_12
def test_stored_children_that_have_inherited_a_timeout_end_with_it(execute):
    shift(CENTURY / 2 + DAY)
    execute(stored_rules.QUEUE)
    assert statuses("waiting parent", "heir of waiting parent", "heir of ended parent") == ["CANCELLED"] * 3


@since_0_12
def test_the_stored_classes_of_the_backport_are_read_as_those_of_django(effects, execute, settings):
    settings.DURABLE = stored_backport.DURABLE
    send("audit", None)
    execute(stored_backport.QUEUE)
    status, outcome = retrieve("audit").result_now
    assert (status is stored_backport.TaskResultStatus.SUCCESSFUL, outcome, effects) == (
        True,
        "note missing",
        [],
    )
    assert stored_backport.describe.get_result("described").return_value is True
    (error,) = stored_backport.reject.get_result("rejected").errors
    assert error.exception_class is stored_backport.InvalidTask


@since_0_12
def test_a_run_for_whose_wait_for_python_3_11_has_started_tasks_finishes(effects, execute):
    send("nested wait_for", "yes")
    execute(stored_backport.QUEUE)
    assert retrieve("nested wait_for").result_now == [["make offer", "yes"], "close deal"]
    assert effects == ["close deal"]
