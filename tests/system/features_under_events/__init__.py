"""Tests every feature, such as a batch or an undo, under every event, such as a cancel or a bad deploy.

One scenario plays an event for all features at once, with real workers and a server of its own. Each cell of
the table checks that effects happened as often as the guarantees allow and were undone if they had to be,
that nothing overlapped, and that the run ended without holding up others.

This runs the whole table:

    pytest tests/system/features_under_events

This prints the workers' log and the problems of each feature under one event:

    python -m tests.system.features_under_events "bulk cancel"

All of the table belongs to the slow stage. Set `WORKER_POOL` to `prefork` or `threads` to choose how the
Celery tasks run.

To add a feature, write its workflow in `workflows.py` and list it in `FEATURES` in `features.py`.
To add an event, see `events.py`.
"""
