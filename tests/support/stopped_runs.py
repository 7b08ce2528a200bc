"""Creates runs that have stopped at changed arguments, or because their code breaks a rule."""

from django.contrib.auth.models import Group

from django_durable import Status, control, recv, send, step, workflow
from django_durable.testing import drain
from tests.support.declarations import undeclare


def deploy(function, name="order"):
    undeclare(name)
    return workflow(name=name)(function)


def change_code(before, after, *, name="order", count=1):
    """Start runs that call `before` and wait, deploy code that calls `after` instead, and wake them."""
    runs = deploy(lambda: [before(), recv()][0], name).enqueue_many([((), {})] * count)
    drain()
    deploy(lambda: [after(), recv()][0], name)
    for run in runs:
        send(run.id, None)
    drain()
    assert {run.status for run in runs} == {Status.DELAYED}
    return runs


def stop_at_changed_arguments(called="greet", **options):
    echo = step(name=called)(lambda text: text)
    return change_code(lambda: echo("Helo"), lambda: echo("Hello"), **options)


def declare_with_undo(function, name="order"):
    """Declare a workflow that calls `function` after a step with an undo, so that a refusal delays it."""
    reserve = step(name="reserve", undo=release)(lambda: None)
    return deploy(lambda: [reserve(), function()][1], name)


def refuse_step(name="order"):
    """Return a run whose step has been refused, a list of its attempts, and a function that repairs it."""
    attempts, repairs = [], []

    @step(name="rename", max_attempts=3)
    def rename(group):
        attempts.append(group.name)
        group.name += "!"
        if repairs:
            group.save()

    find = step(name="find")(lambda: Group.objects.create(name=name))
    run = declare_with_undo(lambda: rename(find()), name).enqueue()
    drain()
    assert run.status == Status.DELAYED
    return run, attempts, lambda: repairs.append(True)


@step
def release(*arguments):
    raise AssertionError("A refusal must not start an undo.")


def raise_mismatch(run):
    """Assert that a run waits for code that fits it, and raise the error with which a try stops it."""
    assert run.status == Status.DELAYED
    control.set_delay(run, delay=0)
    drain(raise_errors=True)
