"""Calls management commands and returns their output."""

from __future__ import annotations

import json
from io import StringIO

from django.core.management import call_command


def durable_limits(*arguments, stdout=None):
    out = stdout or StringIO()
    call_command("durable_limits", *arguments, stdout=out)
    return out.getvalue()


def command(*arguments):
    out = StringIO()
    call_command("durable_runs", *arguments, stdout=out, stderr=out)
    return out.getvalue()


def trends(*arguments):
    out = StringIO()
    call_command("durable_workflows", "trends", *arguments, stdout=out)
    return out.getvalue()


def read_trends(*arguments):
    return json.loads(trends("--format=json", *arguments))
