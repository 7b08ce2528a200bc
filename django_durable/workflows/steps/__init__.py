"""Calls, retries and records steps."""
