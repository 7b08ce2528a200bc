"""Calls management commands and returns their output."""

import json
from argparse import _SubParsersAction
from io import StringIO

from django.core.management import call_command, get_commands, load_command_class


def list_commands():
    """Return the parser of each management command and subcommand, by its name."""
    parsers = {}
    for name in (name for name, app in get_commands().items() if app == "django_durable"):
        parser = load_command_class("django_durable", name).create_parser("manage.py", name)
        verbs = next((each.choices for each in parser._actions if isinstance(each, _SubParsersAction)), None)
        parsers |= {f"{name} {verb}": each for verb, each in verbs.items()} if verbs else {name: parser}
    return parsers


def call_confirmed(name, *arguments, **options):
    """Call a command, with --noinput if it may ask a question."""
    if name in ("durable_prune", "durable_runs", "durable_schedules"):
        options["interactive"] = False
    call_command(name, *arguments, **options)


def durable_limits(*arguments, stdout=None):
    out = stdout or StringIO()
    call_command("durable_limits", *arguments, stdout=out)
    return out.getvalue()


def command(*arguments, interactive=False):
    out = StringIO()
    call_command("durable_runs", *arguments, interactive=interactive, stdout=out, stderr=out)
    return out.getvalue()


def trends(*arguments):
    out = StringIO()
    call_command("durable_workflows", "trends", *arguments, stdout=out)
    return out.getvalue()


def read_trends(*arguments):
    return json.loads(trends("--format=json", *arguments))
