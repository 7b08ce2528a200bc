"""Signals that other apps can connect to."""

from django.dispatch import Signal

from django_durable.core.run import Run as Run  # the sender of `transition` for a claim

#: Sent with `ids`, `name` and `queue` after runs have been inserted, except for undos and failure handlers.
#: The transaction may still be rolled back. An exception in a receiver is only logged.
workflow_enqueued = Signal()

#: Sent with `executor` and `successor` in the worker that recovers a lost worker's runs, where `successor` is
#: `None`, and in the lost worker if it comes back. An exception in a receiver is only logged.
executor_lost = Signal()

#: Sent with `run` and `verb` inside the transaction that changes a run's status, but not when a run is
#: created or deleted. `run` is an instance of the sender, which is `Run` for the verb `"claim"`, and
#: otherwise `WorkflowStatus`. When a run's function finishes, the verb is `"settle"`.
#:
#: If a receiver raises an exception, the change is rolled back. An explicit call such as `cancel()` then
#: raises `Refused`, whereas a worker tries again later, without blocking other runs. A worker stores several
#: outcomes in one transaction, so receivers are then called again for the other runs in it.
transition = Signal()

#: Sent when a worker, a command or the admin has imported the `workflows` and `tasks` modules of all apps,
#: possibly more than once. A receiver can declare workflows and schedules that come from elsewhere, such as
#: the settings. An exception in a receiver stops a worker or `migrate`.
code_loaded = Signal()

#: Sent when a worker or one of its isolated processes starts. The argument `isolated` is `True` if the
#: process exits after one call. An exception in a receiver is only logged.
process_started = Signal()

#: Sent like `process_started`, when the process is about to exit.
process_stopping = Signal()
