"""Housekeeping that any worker can do: crash recovery, delays, deadlines and retention."""
