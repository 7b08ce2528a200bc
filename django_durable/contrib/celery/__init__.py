"""Runs a project's Celery tasks on `run_queues`, with PostgreSQL as the broker and the result backend.

Celery still builds, routes and traces its messages. `transport` turns each one into a run, `runs` executes it
with a step for each attempt, `results` stores what `AsyncResult` reads, and `beat` declares the schedules.
"""
