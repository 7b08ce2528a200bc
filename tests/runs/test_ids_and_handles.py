"""Commands and filters accept single values, handles and lists, and reject other types."""

import pytest
from asgiref.sync import async_to_sync

from django_durable import (
    Status,
    aread_stream,
    control,
    gather,
    get_event,
    read_stream,
    recv,
    retrieve,
    send,
    send_many,
    wait_first,
    workflow,
)
from django_durable.control import Filters
from django_durable.exceptions import InvalidIdentifier, InvalidOption, PayloadTooLarge
from django_durable.models import AppVersion, Message, Queue
from django_durable.workflows.calls.handle import Handle
from tests.factories import WorkflowFactory

pytestmark = pytest.mark.django_db

VERBS = {
    "cancel": (control.cancel, Status.ENQUEUED),
    "resume": (control.resume, Status.CANCELLED),
    "retry": (control.retry, Status.ERROR),
    "rewind": (lambda ids: control.rewind(ids, to_step=1), Status.SUCCESS),
    "fork": (control.fork, Status.SUCCESS),
    "delete": (control.delete, Status.SUCCESS),
    "set_delay": (lambda ids: control.set_delay(ids, delay=60), Status.ENQUEUED),
    "set_priority": (lambda ids: control.set_priority(ids, 3), Status.ENQUEUED),
    "set_attributes": (lambda ids: control.set_attributes(ids, {"a": 1}), Status.ENQUEUED),
}
NO_IDS = [None, 5, True, b"ab", [None], [1], ["a", 1], {"a": 1}.items(), [["a"]]]


@pytest.mark.parametrize(
    ("verb", "form"),
    [*(("cancel", form) for form in ("id", "ids", "handles")), *((verb, "handle") for verb in VERBS)],
)
def test_a_control_function_accepts_an_id_a_handle_or_a_list_of_either(verb, form):
    act, status = VERBS[verb]
    run = WorkflowFactory.create(status=status)
    one = run.id if form.startswith("id") else control.handle(run.id)
    changed = act([one] if form.endswith("s") else one)
    assert len(changed) == 1
    assert verb == "fork" or changed == [run.id]


@pytest.mark.parametrize(
    ("verb", "given"), [*(("cancel", given) for given in NO_IDS), *((verb, [5]) for verb in VERBS)], ids=repr
)
def test_a_control_function_refuses_an_id_of_the_wrong_type(verb, given):
    with pytest.raises(InvalidIdentifier, match="run id must be a"):
        VERBS[verb][0](given)


@pytest.mark.parametrize(
    "door",
    [
        retrieve,
        control.handle,
        control.replay,
        Handle,
        lambda given: send(given, 1),
        lambda given: send_many([given], 1),
        lambda given: get_event(given, "key"),
        lambda given: next(read_stream(given, "key")),
        lambda given: gather(given),
        lambda given: wait_first(given),
    ],
)
def test_functions_that_take_a_single_run_reject_a_list_of_ids(door):
    with pytest.raises(InvalidIdentifier, match="handle"):
        door(["a"])


@pytest.mark.parametrize("given", [None, 5, b"ab"])
def test_retrieve_rejects_an_id_that_is_neither_a_string_nor_a_handle(given):
    with pytest.raises(InvalidIdentifier, match="handle"):
        retrieve(given)


def test_functions_that_take_a_run_id_also_accept_a_handle(drain):
    @workflow(name="listens")
    def listens():
        return recv()

    run = listens.enqueue()
    assert retrieve(run) == control.handle(run) == run
    assert get_event(run, "key") is None
    send(run, 1)
    send_many(run, 2)
    send_many([run, run.id], 3)
    assert Message.objects.filter(workflow_id=run.id).count() == 3
    drain()
    assert list(read_stream(run, "key")) == []
    assert gather(run, run.id) == [1, 1]
    assert wait_first(run.id) == wait_first(run) == run
    assert control.replay(run).fits


@pytest.mark.parametrize("name", ["ids", "parent", "forked_from"])
def test_list_workflows_filters_accept_handles_as_well_as_run_ids(name):
    other = WorkflowFactory.create()
    run = WorkflowFactory.create(
        **{
            "ids": {},
            "parent": {"parent_id": other.id, "parent_step": 1},
            "forked_from": {"forked_from": other.id},
        }[name]
    )
    meant = control.handle(run.id if name == "ids" else other.id)
    for given in (meant, [meant], meant.id, [meant.id]):
        assert [row.id for row in control.list_workflows(**{name: given})] == [run.id]


@pytest.mark.parametrize(
    "filters",
    [
        {"name": 5},
        {"name": [5]},
        {"queue": [None]},
        {"parent": 5},
        {"ids": b"ab"},
        {"id_prefix": 5},
        {"status": 1},
    ],
    ids=repr,
)
def test_the_error_for_a_non_string_filter_includes_the_filter_name(filters):
    with pytest.raises(InvalidOption, match=next(iter(filters))):
        control.list_workflows(**filters)


@pytest.mark.parametrize("count", ["limit", "offset"])
def test_a_limit_or_offset_beyond_64_bits_is_refused(count):
    assert control.list_workflows(**{count: 10**18}) == []
    with pytest.raises(InvalidOption, match=count):
        control.list_workflows(**{count: 2**70})


def test_runs_can_be_counted_by_a_single_column_but_not_by_an_empty_list_of_columns():
    WorkflowFactory.create(status=Status.SUCCESS)
    assert control.counts(by="status") == control.counts(by=["status"]) == {Status.SUCCESS: 1}
    with pytest.raises(InvalidOption, match="what to count by"):
        control.counts(by=())


def test_pause_and_unpause_accept_a_single_queue_name():
    assert (control.pause("default"), control.pause(["default"])) == (1, 0)
    assert Queue.objects.get(name="default").paused_at is not None
    assert (control.unpause("default"), control.unpause("default")) == (1, 0)


@pytest.mark.parametrize("turn", [control.pause, control.unpause])
def test_pause_and_unpause_change_no_queue_if_one_of_the_names_is_unknown(turn):
    Queue.objects.create(name="paused")
    Queue.objects.filter(name="paused").pause()
    with pytest.raises(Queue.DoesNotExist, match="no queue 'nope'"):
        turn(["default", "paused", "nope"])
    assert Queue.objects.get(name="default").paused_at is None
    assert Queue.objects.get(name="paused").paused_at is not None


@pytest.mark.parametrize("given", [None, 5, [None], [5]])
def test_a_queue_name_of_the_wrong_type_is_refused(given):
    with pytest.raises(InvalidIdentifier, match="queue name"):
        control.pause(given)


def test_set_latest_version_rejects_an_unknown_or_invalid_version(drain):
    with pytest.raises(AppVersion.DoesNotExist, match="'zz'"):
        control.set_latest_version("zz")
    with pytest.raises(InvalidIdentifier, match="app version"):
        control.set_latest_version(5)


@pytest.mark.parametrize("turn", ["pause", "unpause"])
def test_a_pause_or_unpause_in_a_workflow_is_not_repeated_on_replay(drain, turn):
    Queue.objects.create(name="other")

    @workflow(name="turns")
    def turns():
        turned = getattr(control, turn)("other")
        recv()
        return turned

    if turn == "unpause":
        control.pause("other")
    run = turns.enqueue()
    drain("default")
    {"pause": control.unpause, "unpause": control.pause}[turn]("other")
    send(run, None)
    drain("default")
    assert run.result() == 1
    assert (Queue.objects.get(name="other").paused_at is None) == (turn == "pause")


async def first_of(stream):
    return await anext(stream)


@pytest.mark.parametrize("position", [-1, "x", None, 1.5, True, 2**63])
def test_a_stream_position_must_be_a_non_negative_integer(position):
    run = WorkflowFactory.create(status=Status.SUCCESS).id
    with pytest.raises(InvalidOption, match="position"):
        next(read_stream(run, "key", position))
    with pytest.raises(InvalidOption, match="position"):
        async_to_sync(first_of)(aread_stream(run, "key", position))
    assert list(read_stream(run, "key", 2**63 - 1)) == []


def test_set_attributes_enforces_the_maximum_payload_size(settings):
    settings.DURABLE = {"MAX_PAYLOAD": 1000}
    run = WorkflowFactory.create().id
    assert control.set_attributes(run, {"a": "x" * 900}) == [run]
    with pytest.raises(PayloadTooLarge, match="attributes"):
        control.set_attributes(run, {"a": "x" * 1000})


@pytest.mark.parametrize("find", [control.list_workflows, control.counts])
def test_filters_can_be_given_as_keyword_arguments_or_as_an_object_but_not_both(find):
    with pytest.raises(InvalidOption, match=r"Filters.*'default'"):
        find("default")
    with pytest.raises(InvalidOption, match=r"not both"):
        find(Filters(status="ERROR"), queue="default")
