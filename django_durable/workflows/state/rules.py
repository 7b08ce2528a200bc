"""Lists the rules that an execution may be exempt from.

A run keeps the rules of the release that began it (`workflows.earlier`), and a dry run checks some things in
its own way (`inspection.divergences`). The code that enforces a rule asks only whether it applies.
"""

from collections.abc import Callable
from typing import NamedTuple


class Rules(NamedTuple):
    """Whether each rule applies to an execution."""

    # What the code may do. See `runtime.refusals`.
    needs_steps: bool = True  # A workflow function can't query, build a step's instances, or snooze late.
    no_effects: bool = True  # Nor can it or its threads have other effects, or use the clock or chance.
    needs_workflow: bool = True  # Only a workflow function can wait, or call a step that needs its record.
    own_thread: bool = True  # The threads of a workflow function can't make durable calls.
    awaited_calls: bool = True  # It awaits every coroutine of a durable call.
    awaited_tasks: bool = True  # Nor does it return or restart while an asyncio task is still at work.
    recorded_calls: bool = True  # Its enqueues of tasks are recorded, and it can't call what isn't.
    unchanged_arguments: bool = True  # A step returns each list, dict or dataclass that it changes.
    saved_results: bool = True  # It saves its changes to the rows that it has queried and returns.
    confirm_unsaved: Callable[..., list[str]] | None = None  # excuses some of its other unsaved changes
    fails_if_refused: bool = True  # Otherwise a refused run waits for other code.
    warnings: bool = True  # See `runtime.guards`.

    # What the code must have in common with the stored run
    valid_start: bool = True  # The run's arguments fit the function, and its tenant's schema exists.
    same_arguments: bool = True  # Each call has the arguments that it has recorded.
    whole_arguments: bool = True  # A new call records each of them whole, rather than an outline of all.
    same_enqueues: bool = True  # An enqueue can take the record of another function only after a rename.
    no_skipped_calls: bool = True  # The function makes all recorded calls before it ends.
    own_undos: bool = True  # The record of a step with an undo isn't a copy of another run's.
    complete_undos: bool = True  # A recorded step that has got an undo since then stores it.


ALL_RULES = Rules()
