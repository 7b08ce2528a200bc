"""Handles what Celery would send to a broker: tasks, periodic tasks and remote commands."""
