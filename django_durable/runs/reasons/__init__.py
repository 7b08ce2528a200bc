"""Explains why a run is waiting. Nothing here changes it."""
