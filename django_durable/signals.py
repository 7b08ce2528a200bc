"""Signals that other apps can connect to.

`workflow_enqueued` and `executor_lost` are sent after the fact with `send_robust()`, so an error in a
receiver is only logged. An enqueue may still be rolled back with its transaction after the signal was sent.

`transition` is sent once for each status change in `core.states.TRANSITIONS`, inside the transaction that
makes the change. Its arguments are the changed `run` and the `verb`. For a claim, the sender is
`core.run.Run`; otherwise it is `WorkflowStatus`. In both cases, `run` is an instance of the sender. The verb
for an outcome is "settle". Creating or deleting a run is not a status change and does not send this signal.

If a receiver of `transition` raises an exception, the change is rolled back. An explicit call such as
`cancel()` then raises `exceptions.Refused`. A claim, an outcome, a wait or a change made by maintenance is
retried later, without blocking other runs. Outcomes share a transaction, so after a rejection, receivers are
called again for the other runs in it.

`process_started` and `process_stopping` are sent with `send_robust()` in a worker, and in each of its task
processes. Their argument `isolated` is True if the process exits after one call, as with `isolated=True`.

`code_loaded` is sent when a worker, a command or the admin has imported the `workflows` and `tasks` modules
of all apps. A receiver can declare workflows and schedules that come from elsewhere, such as the settings or
another library's registry. It may be called more than once. Its exception stops a worker or `migrate`.
"""

from __future__ import annotations

from django.dispatch import Signal

workflow_enqueued = Signal()
executor_lost = Signal()

transition = Signal()

code_loaded = Signal()
process_started = Signal()
process_stopping = Signal()
