"""Runs a project's Celery tasks on `run_queues`, with PostgreSQL as the broker and the result backend.

Celery still builds, routes and traces its messages. `channel` turns each one into a run, `runs` executes it
with a step for each attempt, and `outcomes` records how an attempt has ended before Celery acts on that.
`backend` stores what `AsyncResult` reads, `beat` declares the schedules, `remote` answers `ping()` and
`inspect()`, and `support` classifies Celery's features for the checks.
"""
