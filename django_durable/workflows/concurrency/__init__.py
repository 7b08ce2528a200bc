"""Replays an async workflow, whose asyncio tasks make durable calls concurrently.

Tasks and sync workflows use nothing in this folder. To read it, begin with these modules:

* `body` calls the function, and `context` is what its durable calls see.
* `driver` takes one call from its step number to its result, and `steps` executes an async step.
* `result_order` delivers results and `timers` in the order in which they were first delivered.
* `asyncio_tasks` gives each task its own sequence of calls, and suspends the run once all are waiting.
* `event_loop` reports the function's timers and callbacks to the others.
"""
