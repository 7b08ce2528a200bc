"""How the test helpers compare a run's arguments and validate their own."""

import pytest

from django_durable import Status, sleep, step_context, workflow
from django_durable.exceptions import InvalidOption, OutsideWorkflow
from django_durable.models import WorkflowStatus
from django_durable.testing import assert_enqueued, assert_not_enqueued, drain, shift

pytestmark = pytest.mark.django_db


@pytest.fixture
def pack():
    @workflow(name="testing.pack")
    def pack(item, /, size=1, *rest, wrap=False, **labels):
        return item

    return pack


CALLS = [
    (("cup", 2), {}),
    (("cup",), {"size": 2}),
    (("cup",), {"size": 2, "wrap": False}),
    (("cup", 2), {"wrap": False}),
]


@pytest.mark.parametrize(("args", "kwargs"), CALLS)
@pytest.mark.parametrize(("enqueued_args", "enqueued_kwargs"), CALLS)
def test_assert_enqueued_treats_positional_and_keyword_arguments_as_equal(
    pack, args, kwargs, enqueued_args, enqueued_kwargs
):
    run = pack.enqueue(*enqueued_args, **enqueued_kwargs)
    assert assert_enqueued(pack, *args, **kwargs).id == run.id
    assert assert_enqueued("testing.pack", *args, **kwargs).id == run.id


@pytest.mark.parametrize(
    ("args", "kwargs"),
    [
        (("cup",), {}),
        (("cup", 2, 3), {}),
        (("cup", 2), {"label": "fragile"}),
        (("cup", 2), {"wrap": True}),
        ((), {"item": "cup"}),
    ],
)
def test_assert_enqueued_fails_for_different_arguments(pack, args, kwargs):
    pack.enqueue("cup", 2)
    with pytest.raises(AssertionError, match="'cup', 2"):
        assert_enqueued(pack, *args, **kwargs)


def test_assert_enqueued_raises_assertion_error_for_an_unregistered_workflow_name():
    WorkflowStatus.objects.all().delete()
    with pytest.raises(AssertionError, match="none"):
        assert_enqueued("testing.elsewhere", 1)


def test_the_enqueue_assertions_find_the_runs_of_a_task(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp.jobs import add

    assert_not_enqueued(add)
    result = add.enqueue(7)
    assert assert_enqueued(add, 7).id == result.id
    with pytest.raises(AssertionError, match="No run"):
        assert_enqueued(add, 8)
    with pytest.raises(AssertionError, match="are enqueued"):
        assert_not_enqueued(add)


def test_shift_and_sleep_refuse_none_as_a_duration(pack):
    with pytest.raises(InvalidOption, match="timedelta"):
        shift(None)

    @workflow(name="testing.sleeps")
    def sleeps():
        sleep(None)

    run = sleeps.enqueue()
    drain()
    assert run.status == Status.ERROR
    with pytest.raises(InvalidOption, match=r"the delay of sleep\(\) must be"):
        run.result()


def test_step_context_raises_outside_of_a_step():
    with pytest.raises(OutsideWorkflow, match=r"step_context"):
        step_context()
