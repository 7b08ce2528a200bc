"""A run that repeatedly replays a long history logs a warning that suggests continue_as_new()."""

import pytest

from django_durable import arecv, recv, send, step, workflow
from django_durable.testing import drain
from django_durable.workflows.runtime import guards
from tests.support.parents import WAYS, start_parent
from tests.support.sizes import size

pytestmark = [pytest.mark.django_db, pytest.mark.slow, pytest.mark.rotating]
LONG = size(50, thorough=guards.LONG_HISTORY)


@step
def work():
    pass


@workflow
def sync_loop(steps, waits):
    for _ in range(steps):
        work()
    for _ in range(waits):
        recv()


@workflow
async def async_loop(steps, waits):
    for _ in range(steps):
        await work.acall()
    for _ in range(waits):
        await arecv()


@pytest.mark.parametrize(
    ("loop", "steps", "waits", "expected"),
    [
        (sync_loop, LONG + 1, 4, 1),
        (async_loop, LONG + 1, 4, 1),
        (sync_loop, LONG + 1, 1, 0),
        (sync_loop, LONG - 10, 4, 0),
    ],
)
def test_only_a_long_history_that_is_replayed_repeatedly_gets_a_warning(
    caplog, monkeypatch, loop, steps, waits, expected
):
    monkeypatch.setattr(guards, "LONG_HISTORY", LONG)
    run = loop.enqueue(steps, waits)
    drain()
    for _ in range(waits):
        send(run, None)
        drain()
    assert run.status == "SUCCESS"
    assert sum(run.id in line and "continue_as_new()" in line for line in caplog.messages) == expected


def one_after_another(children):
    return [child() for child in children]


@pytest.mark.parametrize("way", [*WAYS, one_after_another])
def test_a_parent_gets_the_long_history_warning_only_if_it_starts_children_one_after_another(
    caplog, monkeypatch, way
):
    monkeypatch.setattr(guards, "LONG_HISTORY", 4)
    child = workflow(name="child")(lambda: recv("go"))
    parent, ids = start_parent(way, child, 6)
    for each in ids:
        send(each, None, "go")
        drain()
    assert parent.status == "SUCCESS"
    assert ("continue_as_new()" in caplog.text) == (way is one_after_another)
