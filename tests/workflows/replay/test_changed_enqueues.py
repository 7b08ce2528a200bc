"""A deploy renames, adds or moves something that a waiting run has enqueued."""

import asyncio

import pytest

from django_durable import arecv, control, gather, recv, send, step, workflow
from django_durable.exceptions import UnexpectedStep
from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain
from tests.support.declarations import undeclare
from tests.support.stopped_runs import raise_mismatch

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

effects = []


@task
def confirm(order):
    effects.append("mail")
    return "sent"


@task
def confirm_v2(order):
    effects.append("new mail")


@pytest.fixture(autouse=True)
def _tasks(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    effects.clear()


def deploy(function):
    undeclare("fulfil")
    return workflow(name="fulfil")(function)


def begin(function):
    run = deploy(function).enqueue()
    drain(replay=False)
    assert run.status == "WAITING"
    return run


def wake(run):
    send(run, None)
    drain(replay=False)


def test_a_run_keeps_the_result_of_a_task_that_was_renamed_after_it_ended(monkeypatch):
    def build(current):
        @step
        def look_up(id):
            return current.get_result(id).return_value

        def fulfil():
            result = current.enqueue(1)
            recv()
            status = result.status
            return [status, *gather(result), look_up(result.id)]

        return fulfil

    run = begin(build(confirm))
    undeclare(confirm.module_path)
    monkeypatch.delitem(globals(), "confirm")
    deploy(build(confirm_v2))

    assert control.replay(run).fits
    wake(run)
    assert (run.result(), effects) == (["SUCCESSFUL", "sent", "sent"], ["mail"])


@task
def update_crm(order):
    effects.append("crm")


@workflow(name="changed_enqueues.confirm")
def confirm_workflow(order):
    effects.append("mail")


@workflow(name="changed_enqueues.confirm_v2")
def confirm_v2_workflow(order):
    effects.append("new mail")


@workflow(name="changed_enqueues.update_crm")
def update_crm_workflow(order):
    effects.append("crm")


@pytest.fixture(params=["task", "workflow", "enqueue_many", "async", "gather"])
def build(request):
    """Return a function that builds a workflow function, which enqueues the named functions and waits."""
    kind = request.param
    functions = {"confirm": confirm, "confirm_v2": confirm_v2, "crm": update_crm}
    if kind != "task":
        functions = {
            "confirm": confirm_workflow,
            "confirm_v2": confirm_v2_workflow,
            "crm": update_crm_workflow,
        }

    def build(*names, order=1):
        def body():
            for each in map(functions.get, names):
                each.enqueue_many([((order,), {})]) if kind == "enqueue_many" else each.enqueue(order)
            recv()

        async def async_body():
            if kind == "gather":
                await asyncio.gather(*[functions[name].aenqueue(order) for name in names])
            else:
                for name in names:
                    await functions[name].aenqueue(order)
            await arecv()

        return async_body if kind in ("async", "gather") else body

    return build


@pytest.fixture(params=["this release", "0.7.0"])
def begin_in_release(request):
    def begin_in_release(function):
        run = begin(function)
        if request.param == "0.7.0":  # It didn't record what was enqueued.
            run.record.steps.update(fingerprints=None, digest=None)
            WorkflowStatus.objects.update(rules=None, is_strict=False)
        return run

    return begin_in_release


@pytest.mark.parametrize(
    ("old", "new"),
    [(["confirm"], ["crm", "confirm"]), (["confirm", "crm"], ["crm", "confirm"])],
    ids=["added", "swapped"],
)
def test_a_run_stops_if_an_enqueue_takes_the_record_of_another_that_it_still_makes(
    build, begin_in_release, old, new
):
    run = begin_in_release(build(*old))
    before = effects.copy()
    deploy(build(*new))

    assert "confirm" in control.replay(run).divergence
    wake(run)
    with pytest.raises(UnexpectedStep):
        raise_mismatch(run)

    deploy(build(*old))
    control.set_delay(run, delay=0)
    drain()
    assert (run.status, effects) == ("SUCCESS", before)


def test_only_a_run_of_an_earlier_release_continues_if_the_function_was_replaced(build, begin_in_release):
    run = begin_in_release(build("confirm", "crm"))
    deploy(build("confirm_v2", "crm"))
    is_strict = run.record.is_strict

    assert control.replay(run).fits != is_strict
    wake(run)
    assert (run.status, sorted(effects)) == ("DELAYED" if is_strict else "SUCCESS", ["crm", "mail"])


def test_an_alias_is_not_another_function():
    def build(**options):
        child = workflow(**options)(lambda: None)

        def fulfil():
            child.enqueue()
            child.enqueue()
            recv()

        return fulfil

    run = begin(build(name="old"))
    undeclare("old")
    deploy(build(name="new", aliases=["old"]))
    wake(run)
    assert run.status == "SUCCESS"
