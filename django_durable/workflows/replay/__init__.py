"""Matches the calls of a body with its recorded history."""
