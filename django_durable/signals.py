"""Django signals that other apps connect to.

`workflow_enqueued` and `executor_lost` are sent after the fact with `send_robust`, so a receiver's error is
only logged. An enqueue may still be rolled back with its transaction.

`transition` is sent once for each change in `core.states.TRANSITIONS`, inside its transaction, with the
changed `run` and the `verb`. For a claim, the sender and the type of `run` are `core.run.Run`; otherwise they
are `WorkflowStatus`. The verb of an outcome is "settle". Creating or deleting a run changes no status and
sends nothing.

A receiver that raises rolls the change back. An explicit call such as `cancel()` then raises
`exceptions.Refused`; a claim, an outcome, a wait or a change by maintenance is retried later and blocks no
other run. While a receiver is connected, each outcome has its own transaction.
"""

from __future__ import annotations

from django.dispatch import Signal

workflow_enqueued = Signal()
executor_lost = Signal()

transition = Signal()
