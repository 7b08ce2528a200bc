"""The process of `run_queues`: it claims runs, executes them, and writes their results."""
