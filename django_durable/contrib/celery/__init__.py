"""Runs a project's Celery tasks on `run_queues`, with PostgreSQL as the broker and the result backend.

Celery still builds, routes and traces its messages. A task passes through three packages:

* `sending` takes the messages that Celery publishes, and declares the schedules of beat.
* `executing` turns each message into a run, and records how an attempt has ended before Celery acts on that.
* `results` stores what `AsyncResult` reads.

The modules beside them set up the adapter (`apps`, `transport`, `gradual`, `worker`), check the project's
setup (`checks`, `support`), hide and erase personal data (`privacy`), or are shared by the packages.
"""
