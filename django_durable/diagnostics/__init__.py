"""Explains the state of runs and queues. Nothing here changes them."""
