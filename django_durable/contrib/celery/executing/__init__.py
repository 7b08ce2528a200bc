"""Executes each Celery task as a run, with a step for each attempt."""
