"""Simultaneous results are delivered to an async workflow's branches one at a time."""

from __future__ import annotations

import asyncio

from django_durable.workflows.replay.branches import ITERATIONS_TO_REACT, ResultOrder
from django_durable.workflows.replay.numbering import Numbering


async def turns_of(deliveries: ResultOrder, calls: int) -> list[int]:
    """In which turn of the loop each of so many calls was given, all of which ended in the same one."""
    given: list[int] = []
    turn = 0

    async def call() -> None:
        await deliveries.wait_for_earlier()
        given.append(turn)

    tasks = [asyncio.create_task(call()) for _ in range(calls)]
    while not all(task.done() for task in tasks):
        await asyncio.sleep(0)
        turn += 1
    return given


def test_branches_have_time_to_act_on_one_result_before_the_next_arrives():
    numbering = Numbering("branching")
    numbering.is_concurrent = True
    first, second, third = asyncio.run(turns_of(ResultOrder({}, numbering), 3))
    assert first == 0
    assert second - first >= ITERATIONS_TO_REACT
    assert third - second >= ITERATIONS_TO_REACT


def test_a_step_result_is_delivered_immediately_if_no_other_result_is_pending():
    numbering = Numbering("branching")
    numbering.is_concurrent = True
    deliveries = ResultOrder({}, numbering)

    async def alone_each_time() -> list[list[int]]:
        return [await turns_of(deliveries, 1), await rested(), await turns_of(deliveries, 1)]

    async def rested() -> list[int]:
        for _ in range(ITERATIONS_TO_REACT + 2):
            await asyncio.sleep(0)
        return []

    assert asyncio.run(alone_each_time()) == [[0], [], [0]]


def test_a_workflow_without_asyncio_tasks_gets_step_results_without_yielding_to_the_event_loop():
    assert asyncio.run(turns_of(ResultOrder({}, Numbering("plain")), 3)) == [0, 0, 0]
