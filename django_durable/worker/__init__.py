"""The `run_queues` process, which claims runs, executes them, and writes their results."""
