"""Runs a project's Celery tasks on `run_queues`, with PostgreSQL as the broker and the result backend.

Celery's own code still builds and routes the messages, and calls the tasks. This adapter has three packages:

* `sending` receives the messages that Celery publishes, and replaces `celery beat`.
* `executing` turns each message into a run, executes its task, and records the outcome of each attempt.
* `results` is the result backend, which `AsyncResult` reads.

The top-level modules set up the adapter (`apps`, `transport`, `gradual`, `worker`), check the project's setup
(`checks`, `support`), and hide or erase personal data (`privacy`). The rest hold shared code.

Two kinds of run are the adapter's own: `celery.beat` sends a periodic task, and `celery.report_ending`
reports a failure or a cancel to Celery.
"""
