"""The state, threads and asyncio tasks with which a workflow function executes."""
