"""Matches the calls that a workflow function makes with those recorded in its run's history."""
