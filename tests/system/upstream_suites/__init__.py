"""Runs third-party tests for django.tasks backends against this one.

python -m tests.system.upstream_suites
"""
