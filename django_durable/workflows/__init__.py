"""Executes one run from its start to its outcome, including its steps, replays and waits."""
