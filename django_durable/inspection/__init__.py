"""Looks at runs from outside: finds them, reads their history for display, and replays them in dry runs."""
