"""Finds an asyncio task whose work would be lost because a workflow function has ended without it.

The function's end cancels the tasks that have made durable calls, as `asyncio.run()` would. That is right for
the loser of a race, and for a task that waits between its calls, such as a listener or a reminder. Any other
task would have finished by itself, so the function has to await it or cancel it.
"""

import asyncio

from django_durable.core import compat
from django_durable.workflows.concurrency.asyncio_tasks import count_races
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.state import AsyncState
from django_durable.workflows.replay.numbering import TaskScope
from django_durable.workflows.runtime.lines import DRIVERS, find_project_line, list_awaits

LAST_TURNS = 3  # of the event loop: enough to start a task within a task, or to close a generator


async def note_forgotten_task(context: AsyncState) -> None:
    """Set `branches.forgotten_at` if a task that has to finish is in a durable call."""
    branches = context.branches
    if not (context.rules.awaited_tasks and _list_needed(context)):
        return
    # A task that has just been cancelled must get its error only once, or its cleanup would be cut short.
    if not any(task.cancelling() for task in branches.tasks):
        await _take_last_turns(branches)
    for task, scope in _list_needed(context):
        frames = [frame for _, frame in list_awaits(task)]
        if frames and compat.get_module_name(frames[-1]) in DRIVERS:
            branches.forgotten_at = find_project_line(reversed(frames)) or scope.line
            return


async def _take_last_turns(branches: Branches) -> None:
    """Let tasks reach their next calls without making them, and let generators cancel their tasks."""
    branches.holds_calls = True
    try:
        for _turn in range(LAST_TURNS):
            await asyncio.sleep(0)
    finally:
        branches.holds_calls = False


def _list_needed(context: AsyncState) -> list[tuple[asyncio.Task[object], TaskScope]]:
    races = count_races(context)
    return [
        (task, scope)
        for task, scope in context.branches.tasks.items()
        if not any(_may_be_dropped(each, races) for each in scope.walk_up() if each.starter is not None)
    ]


def _may_be_dropped(scope: TaskScope, races: int) -> bool:
    """Return whether a task needn't finish. The same then goes for the tasks that it has started."""
    if scope.runs_in is None:
        return scope.branch.was_cancelled
    may_have_lost = races > scope.earlier_races or compat.is_in_as_completed(scope.runs_in)
    return may_have_lost or scope.may_be_dropped or scope.closes_generator
