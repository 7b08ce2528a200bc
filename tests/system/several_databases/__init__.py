"""Queues in two databases, behind a router."""
