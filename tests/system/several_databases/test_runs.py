"""Runs live in the database of their queue, and are found there."""

import json
from io import StringIO

import pytest
from asgiref.sync import async_to_sync
from django.core.management import CommandError, call_command
from django.db import transaction

import django_durable as durable
from django_durable import control, step, workflow
from django_durable.exceptions import InsideWorkflow, InvalidOption, WorkflowNotFound, WrongDatabase
from django_durable.models import DEFAULT_QUEUE, Limit, Message, Queue, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import assert_survives, drain, enqueued, shift
from django_durable.views import RunView
from tests.support.declarations import undeclare
from tests.system.several_databases.project import double, listener

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]
in_main = double.using(queue="mail")


def ids_in(alias):
    return set(WorkflowStatus.objects.using(alias).values_list("pk", flat=True))


def test_every_enqueue_method_stores_the_run_in_the_database_of_its_queue():
    near = in_main.enqueue(1)
    far = [double.enqueue(1), *double.enqueue_many([((1,), {})]), double.debounce("key", 600).enqueue(1)]
    with control.use_database("default"):
        far.append(async_to_sync(double.aenqueue)(1))
    assert (ids_in("default"), ids_in("second")) == ({near.id}, {run.id for run in far})
    assert len(enqueued(double)) == 5
    shift(600)
    assert drain() == 5


def test_an_enqueue_rolls_back_with_a_transaction_of_its_database():
    with transaction.atomic(using="second"):
        double.enqueue(1)
        transaction.set_rollback(True, using="second")
    assert enqueued() == []


def test_a_handle_queries_only_the_database_of_its_run(django_assert_num_queries):
    with django_assert_num_queries(0):
        run = listener.enqueue()
        durable.send(run, 1)
        durable.get_event(run, "state")
        control.cancel(run)
        assert run.status == "CANCELLED"


def test_getting_a_handle_needs_no_lookup_query_if_only_one_database_stores_runs(
    settings, django_assert_num_queries
):
    settings.DURABLE = {}
    with django_assert_num_queries(2):
        assert control.handle(in_main.enqueue(1).id).status == "ENQUEUED"


def test_a_run_is_found_by_id_in_any_database(rf):
    run_id = listener.enqueue().id
    assert control.why_waiting(run_id)
    durable.send(run_id, "tea")
    drain("bulk")
    assert durable.retrieve(run_id).result() == "tea"
    assert durable.get_event(run_id, "state") == control.events(run_id)["state"] == "listening"
    assert list(durable.read_stream(run_id, "log")) == ["hello"]
    assert control.steps(run_id)
    assert control.replay(run_id).fits
    assert RunView.as_view(may_see=lambda *_: True)(rf.get("/"), run_id=run_id).status_code == 200
    with pytest.raises(WorkflowNotFound):
        durable.retrieve("nobody\0")


def test_async_code_finds_a_run_by_its_id():
    async def view(run_id):
        await durable.asend(run_id, 1)
        await control.asteps(run_id)
        await control.handle(run_id).acancel()
        assert [value async for value in durable.aread_stream(run_id, "log")] == []
        return await control.handle(run_id).afork()

    assert async_to_sync(view)(double.enqueue(1).id).id in ids_in("second")


def add(one, other):
    return one + other


def test_a_task_result_is_found_in_any_database(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}
    monkeypatch.setitem(globals(), "add", task(queue_name="bulk")(add))
    result = add.enqueue(1, 2)
    drain()
    result.refresh()
    assert (result.return_value, ids_in("second")) == (3, {result.id})


@pytest.mark.parametrize("unique", [None, True])
def test_many_tasks_are_enqueued_in_the_database_of_their_queue(settings, monkeypatch, unique):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}
    monkeypatch.setitem(globals(), "add", task(queue_name="bulk", unique=unique, at_most_once=True)(add))
    with pytest.raises(TypeError):
        add.enqueue_many([((0, 0), {}), ((1, object()), {})])
    results = add.enqueue_many([((1, 2), {}), ((3, 4), {})])
    drain()
    assert [add.get_result(each.id).return_value for each in results] == [3, 7]
    assert (ids_in("default"), ids_in("second")) == (set(), {each.id for each in results})


def test_a_unique_task_is_deduplicated_even_while_use_database_selects_another_database(
    settings, monkeypatch
):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend", "QUEUES": []}}
    monkeypatch.setitem(globals(), "add", task(queue_name="bulk", unique=True)(add))
    with control.use_database("default"):
        assert add.enqueue(1, 2).id == add.enqueue(1, 2).id


def test_handles_with_the_same_id_in_different_databases_are_distinct():
    far = double.using(id="same").enqueue(1)
    drain()
    near = in_main.using(id="same").enqueue(2)
    drain()
    assert durable.gather(far, near, "same") == [2, 4, 4]


def test_wait_first_returns_the_run_that_finished_first_across_databases():
    near, far = in_main.enqueue(1), double.enqueue(1)
    drain("bulk")
    assert durable.wait_first(near.id, far.id) == far
    drain()
    assert durable.wait_first(near.id, far.id) == far


def test_cancel_and_resume_accept_runs_from_two_databases_and_return_only_the_changed_ids():
    near, far = in_main.enqueue(1), double.enqueue(1)
    near.cancel()
    assert control.cancel([near.id, far.id]) == [far.id]
    assert control.resume([near.id, far.id]) == [near.id, far.id]
    with pytest.raises(InvalidOption, match="single run"):
        control.fork([near, far], new_id="copy")
    with pytest.raises(WrongDatabase, match="cannot move"):
        far.resume(queue="mail")


def test_send_many_sends_nothing_in_any_database_if_one_target_run_is_missing():
    near, gone = in_main.enqueue(1), double.enqueue(1)
    gone.cancel()
    gone.delete()
    with pytest.raises(WorkflowNotFound):
        durable.send_many([near, gone], "tea")
    assert not Message.objects.exists()


def test_use_database_restricts_lists_lookups_and_limits_to_one_database():
    near, far = in_main.enqueue(1), double.enqueue(1)
    with control.use_database("second"):
        assert [run.pk for run in control.list_workflows()] == [far.id]
        Limit.objects.set("stripe", max_running=1)
        with pytest.raises(WorkflowNotFound):
            control.cancel(near.id)
    assert [run.pk for run in control.list_workflows()] == [near.id]
    assert not Limit.objects.exists()
    with pytest.raises(InvalidOption, match="Choose from default, second"):
        control.use_database("third")


def test_control_functions_find_a_queue_in_any_database():
    double.enqueue(1)
    assert control.pause(["bulk", "mail"]) == 2
    assert Queue.objects.using("second").get().paused_at
    assert "paused" in " ".join(map(str, control.why_queue_waits("bulk")))


@pytest.mark.parametrize(
    ("call", "error"),
    [
        (lambda other: in_main(1), WrongDatabase),
        (lambda other: in_main.enqueue_many([((1,), {})]), WrongDatabase),
        (lambda other: in_main.debounce("key", 1).enqueue(1), WrongDatabase),
        (lambda other: durable.send(other, 1), WorkflowNotFound),
        (lambda other: durable.get_event(other, "state"), WorkflowNotFound),
        (lambda other: control.handle(other).result(), WorkflowNotFound),
        (durable.retrieve, WorkflowNotFound),
        (control.cancel, WorkflowNotFound),
        (lambda other: control.use_database("default"), InsideWorkflow),
    ],
)
def test_a_workflow_that_uses_another_database_gets_an_error_that_suggests_a_step(call, error):
    @workflow(name="reaches", queue="bulk")
    def reaches(other):
        call(other)

    other = in_main.enqueue(1)
    run = reaches.enqueue(other.id)
    drain("bulk")
    with pytest.raises(error, match="a step"):
        run.result()
    assert (ids_in("default"), other.status) == ({other.id}, "ENQUEUED")


def test_a_step_enqueues_and_sends_to_another_database():
    @step
    def hand_over():
        listener.using(queue="mail", id="handed").enqueue()
        durable.send("handed", "tea")

    @workflow(name="hands_over", queue="bulk")
    def hands_over():
        hand_over()

    hands_over.enqueue()
    drain()
    assert (ids_in("default"), durable.retrieve("handed").result()) == ({"handed"}, "tea")


def test_unfinished_runs_are_replayed_in_all_databases_or_in_the_given_one():
    far, near = listener.enqueue(), listener.using(queue="mail").enqueue()
    drain()
    undeclare(listener.name)
    workflow(name=listener.name)(lambda: durable.recv())

    def mismatched(**options):
        out = StringIO()
        with pytest.raises(CommandError):
            call_command("durable_replay", unfinished=True, format="json", stdout=out, **options)
        return {tuple(group["ids"]) for group in json.loads(out.getvalue())["mismatches"]}

    assert mismatched() == {(near.id, far.id)}
    assert mismatched(database="second") == {(far.id,)}


def test_assert_survives_resets_all_databases_before_each_crash():
    def start():
        return [double.using(delay=60).enqueue(1), in_main.enqueue(2)]

    def check(runs):
        assert [ids_in("second"), ids_in("default")] == [{run.id} for run in runs]
        assert [run.result() for run in runs] == [2, 4]

    assert len(assert_survives(start, check=check)) == 2


def test_databases_lists_the_main_database_first():
    assert control.databases() == ["default", "second"]


def test_for_queue_queries_the_database_of_a_queue_unless_one_was_chosen():
    Queue.objects.set("bulk-mail", concurrency=2)
    assert Queue.objects.for_queue("bulk-mail").get(name="bulk-mail").concurrency == 2
    assert Queue.objects.for_queue(DEFAULT_QUEUE).db == "default"
    assert Queue.objects.using("default").for_queue("bulk-mail").db == "default"
