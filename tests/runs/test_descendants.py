"""A cancel or a timeout stops a run's descendants, a resume brings them back, and a success frees them."""

import pytest
from django.db import connection
from django.db.models.functions import Now

from django_durable import Cancel, Status, control, recv, send, sleep, step, workflow
from django_durable.core.states import FINAL
from django_durable.exceptions import TransitionRefused
from django_durable.models import WorkflowStatus
from django_durable.testing import advance, drain, fail_step, shift
from tests.factories import WorkflowFactory
from tests.support.commands import command
from tests.support.worker_jobs import enforce_deadlines

pytestmark = pytest.mark.django_db


def started_by(parent, status=Status.ENQUEUED):
    return WorkflowFactory.create(status=status, parent_id=parent.id)


def status_of(run):
    return WorkflowStatus.objects.get(pk=run.id).status


@pytest.mark.parametrize("ended", sorted(FINAL - {Status.SUCCEEDED}))
def test_a_cancel_reaches_the_children_of_a_child_that_has_ended_without_success(ended):
    root = WorkflowFactory.create(status=Status.PENDING)
    middle = started_by(root, ended)
    leaf = started_by(middle)
    assert set(control.cancel([root.id])) == {root.id, leaf.id}
    assert (status_of(middle), status_of(leaf)) == (ended, Status.CANCELLED)


@pytest.mark.slow
def test_a_second_cancel_reaches_the_children_that_the_first_has_spared():
    root = WorkflowFactory.create(status=Status.CANCELLED)
    child = started_by(root)
    assert control.cancel(root.id) == [child.id]
    assert status_of(child) == Status.CANCELLED
    with pytest.raises(TransitionRefused):
        control.cancel(root.id)


@pytest.mark.slow
def test_a_tree_of_a_thousand_levels_is_cancelled_with_a_few_queries(django_assert_max_num_queries):
    run = root = WorkflowFactory.create(status=Status.WAITING)
    runs = [root]
    for _ in range(1000):
        run = started_by(run, Status.WAITING)
        runs.append(run)
    with django_assert_max_num_queries(20):
        assert set(control.cancel(root.id)) == {each.id for each in runs}
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.CANCELLED}


@pytest.mark.slow
def test_a_tree_of_thousands_of_children_is_cancelled_with_a_few_queries(django_assert_max_num_queries):
    root = WorkflowFactory.create(status=Status.WAITING)
    WorkflowStatus.objects.bulk_create(
        WorkflowFactory.build(status=Status.DELAYED, parent_id=root.id, delay_until=root.created_at)
        for _ in range(3000)
    )
    with django_assert_max_num_queries(20):
        assert len(control.cancel(root.id)) == 3001
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.CANCELLED}


def test_a_cascading_cancel_from_invalid_or_unknown_ids_cancels_nothing():
    assert control.cancel(["a\0b", "nobody"]) == []


@step
def refund():
    pass


@step(undo=refund)
def charge():
    pass


@workflow
def pack(has_undo=False):
    if has_undo:
        charge()
    return recv("packed")


@workflow
def ship(has_undo=False):
    if has_undo:
        charge()
    return pack.using(id="pack")()


@workflow(timeout=60)
def order(has_undo=False):
    return ship.using(id="ship")(has_undo)


def statuses(*ids):
    return [control.handle(each).status for each in ids]


def cancel(run):
    run.cancel()


def time_out(run):
    advance(61)


def cancel_on_the_command_line(run):
    command("cancel", run.id, "--noinput")


@pytest.fixture(params=[cancel, time_out, cancel_on_the_command_line])
def stop(request):
    return request.param


@pytest.fixture
def run():
    handle = order.using(id="order").enqueue()
    drain()
    return handle


@pytest.mark.parametrize("restart", [control.resume, control.rewind])
def test_a_restart_brings_back_the_descendants_that_were_stopped(run, stop, restart):
    stop(run)
    assert statuses("order", "ship", "pack") == [Status.CANCELLED] * 3
    restart(run)
    send("pack", "parcel", "packed")
    drain()
    assert run.result() == "parcel"


def test_a_resumed_run_can_time_out_again(run):
    for _ in range(2):
        advance(61)
        assert statuses("order", "ship", "pack") == [Status.CANCELLED] * 3
        assert control.resume(run) == ["order", "ship", "pack"]
        drain()


@pytest.mark.slow
def test_a_resumed_child_brings_back_its_own_descendants(run, stop):
    stop(run)
    assert control.resume("ship") == ["ship", "pack"]
    drain()
    assert statuses("order", "ship", "pack") == [Status.CANCELLED, Status.WAITING, Status.WAITING]


def test_a_resume_leaves_a_child_that_had_its_own_cancel(run, stop):
    control.pause_workflows(order.name)
    control.cancel("ship")
    stop(run)
    assert control.resume(run) == ["order"]


def test_runs_that_were_cancelled_together_are_resumed_with_their_parent(run):
    control.cancel(["pack", "ship", "order"])
    assert control.resume(run) == ["order", "ship", "pack"]


@pytest.mark.slow
def test_a_filter_resumes_descendants_only_with_their_parent(run, stop):
    stop(run)
    assert "1 cancelled with their parent" in command("resume", "--name", ship.name, "--noinput")
    assert statuses("ship") == [Status.CANCELLED]
    assert command("resume", "--status", "cancelled", "--noinput") == "3 resumed\n"


def test_a_rewind_leaves_the_children_whose_start_it_deletes(run):
    run.cancel()
    assert "cannot be resumed" in command("rewind", "order", "--to-step=1", "--dry-run")
    run.rewind(to_step=1)
    assert statuses("ship", "pack") == [Status.CANCELLED] * 2


@pytest.mark.slow
@pytest.mark.parametrize("forks_first", [False, True])
def test_a_fork_keeps_the_children_of_its_cancelled_original(run, forks_first):
    if not forks_first:
        run.cancel()
    fork = run.fork(from_step=2)
    if forks_first:
        run.cancel()
    send("pack", "parcel", "packed")
    drain()
    assert fork.result() == "parcel"


@pytest.mark.slow
@pytest.mark.parametrize("forks_first", [False, True])
def test_a_fork_stops_and_resumes_the_children_that_it_has_kept(run, stop, forks_first):
    if not forks_first:
        run.cancel()
    fork = run.fork(from_step=2)
    if forks_first:
        run.cancel()
    drain()
    stop(fork)
    assert statuses("ship", "pack") == [Status.CANCELLED] * 2
    assert control.resume(fork) == [fork.id, "ship", "pack"]


def test_a_cancelled_fork_leaves_the_children_to_an_original_that_continues(run):
    assert len(control.cancel(run.fork(from_step=2))) == 1


def test_a_child_whose_own_timeout_came_later_is_resumed_with_its_parent():
    parent = workflow(name="parent", timeout=60)(lambda: order.using(id="order")())
    run = parent.enqueue()
    drain()
    shift(61)
    drain()
    assert statuses(run.id, "order", "ship", "pack") == [Status.CANCELLED] * 4
    assert "1 cancelled with their parent" in command("resume", "--name", order.name)
    assert control.resume(run) == [run.id, "order", "ship", "pack"]


def test_a_retry_brings_back_the_children_that_were_cancelled_after_the_failure():
    @workflow
    def parent():
        pack.using(id="pack").enqueue()
        refund()

    with fail_step(refund, ConnectionError()):
        run = parent.enqueue()
        drain()
    assert control.cancel(run) == ["pack"]
    run.retry()
    drain()
    assert statuses(run.id, "pack") == [Status.SUCCEEDED, Status.WAITING]


def test_a_child_that_has_absorbed_another_call_is_spared():
    shared = pack.using(deduplication_id="pack", on_duplicate="return_existing")
    run = workflow(name="parent")(lambda: shared()).enqueue()
    drain()
    other = shared.enqueue()
    run.cancel()
    assert other.status == Status.WAITING


def test_the_caller_can_spare_the_descendants(run):
    assert control.cancel(run, cascade=False) == ["order"]
    run.resume()
    command("cancel", "order", "--no-cascade", "--noinput")
    drain()
    assert statuses("order", "ship", "pack") == [Status.CANCELLED, Status.WAITING, Status.WAITING]


def test_the_question_says_that_an_undone_child_is_not_resumed(admin_client, caplog):
    run = order.using(id="order").enqueue(has_undo=True)
    drain()
    run.cancel()
    drain()
    warning = "1 cancelled descendant cannot be resumed"
    assert warning in command("resume", "order", "--dry-run")
    assert warning in admin_client.post("/admin/durable/workflowstatus/order/do/resume/").text
    assert run.status == Status.CANCELLED
    assert control.resume(run) == ["order"]
    assert "could not be resumed, such as 'ship'" in caplog.text


@workflow(timeout=60)
def sign_up(waits):
    pack.using(id="subscription").enqueue()
    pack.using(id="later", delay=3600).enqueue()
    pack.using(id="independent", timeout=None).enqueue()
    if waits:
        from tests.tasks.jobs import bill

        bill.using(id="bill").enqueue(7)
        sleep(3600)


@workflow(timeout=60)
def onboard():
    sign_up(waits=False)
    sleep(3600)


CHILDREN = ("subscription", "later", "independent", "bill")


def test_a_timeout_stops_every_child_that_has_not_opted_out(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    sign_up.enqueue(waits=True)
    control.pause_workflows("tests.tasks.jobs.bill")
    drain()
    advance(61)
    assert statuses(*CHILDREN) == [Status.CANCELLED, Status.CANCELLED, Status.WAITING, Status.CANCELLED]


def test_a_success_frees_the_children_from_all_ancestors(stop):
    run = onboard.enqueue()
    drain()
    stop(run)
    assert run.status == Status.CANCELLED
    assert statuses("subscription", "later") == [Status.WAITING, Status.DELAYED]
    with pytest.raises(TransitionRefused):
        control.cancel(control.handle("subscription").record.parent_id)


@workflow
def withdraw(cascade):
    pack.using(id="pack").enqueue()
    raise Cancel("withdrawn", cascade=cascade)


@pytest.mark.parametrize(("cascade", "status"), [(True, Status.CANCELLED), (False, Status.WAITING)])
def test_a_run_that_cancels_itself_stops_its_children(cascade, status):
    withdraw.enqueue(cascade)
    drain()
    assert statuses("pack") == [status]


def test_a_replaced_run_takes_its_descendants_with_it():
    replacing = order.using(deduplication_id="order", on_duplicate="replace")
    replacing.enqueue()
    drain()
    replacing.enqueue()
    assert statuses("ship", "pack") == [Status.CANCELLED] * 2


def test_a_timeout_that_another_release_has_enforced_reaches_the_descendants(run):
    ended = {"deadline": Now(), "completed_at": Now(), "claim_seq": None}
    WorkflowStatus.objects.filter(pk="order").update(status=Status.CANCELLED, **ended)
    drain()
    assert statuses("ship", "pack") == [Status.CANCELLED] * 2


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_timeout_comes_back_for_a_locked_child(run):
    WorkflowStatus.objects.filter(pk="order").update(deadline=Now())
    with connection.get_new_connection(connection.get_connection_params()) as other:
        other.execute("SELECT FROM durable_workflow_status WHERE id = 'ship' FOR UPDATE")
        assert enforce_deadlines() == ("order",)
        assert statuses("ship", "pack") == [Status.WAITING] * 2
    drain()
    assert statuses("ship", "pack") == [Status.CANCELLED] * 2
