"""Every kind of payload against every page, command, log line and table.

To add a row, give a payload a `mark()` in payloads.py. Pages, commands, their flags and formats, and tables
are read from the code. The exceptions below are those that the manual states. Celery's payloads have similar
tests in tests/contrib/celery/test_privacy.py.
"""

import logging
from collections import defaultdict
from importlib import import_module, reload
from io import StringIO

import pytest
from cryptography.fernet import Fernet
from django.apps import apps
from django.contrib import admin
from django.core.management import CommandError
from django.db import connection, transaction
from django.urls import reverse

from django_durable.admin.runs.actions import COMMANDS
from django_durable.erasure import erase
from django_durable.models import WorkflowStatus
from django_durable.run_logs import RunLogHandler
from tests.support.commands import call_confirmed, list_commands
from tests.support.context import TENANT_HOOK
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

METADATA = {"id", "key", "attribute", "context"}
NOT_REDACTED = METADATA
NOT_ENCRYPTED = {*METADATA, "argument from sql", "reason from the admin"}
NOT_ERASED = {"argument of a schedule"}

RUN = object()  # stands for the id of each run
# The arguments that a command needs. Each command is also called with each of its switches and formats.
ARGUMENTS = {
    "durable_enqueue": [
        ["tests.system.options_under_operations.payloads.pay", "iban=x", "--id=paid", "--wait"],
        ["tests.system.options_under_operations.payloads.remind", "iban=x", "--id=reminded", "--wait"],
        ["tests.system.options_under_operations.payloads.decline", "--id=decline", "--wait"],
        ["tests.system.options_under_operations.payloads.give_up", "--id=give_up", "--wait"],
        ["tests.system.options_under_operations.payloads.echo", "value=x", "--id=cancelled", "--wait"],
    ],
    "durable_limits set": [["key", "--concurrency=1"]],
    "durable_limits hold": [["key", "1h"]],
    **{f"durable_limits {verb}": [["key"]] for verb in ("clear", "lift")},
    "durable_prune": [["--older-than=0s"]],
    **{f"durable_queues {verb}": [["default"]] for verb in ("pause", "resume")},
    "durable_replay": [[RUN], ["--unfinished"]],
    "durable_runs show": [[RUN]],
    "durable_runs rewind": [["--to-step=1", "paid", "decline"]],
    **{
        f"durable_runs {verb}": [["paid"], ["decline"], ["cancelled"], ["--queue=default"]]
        for verb in ("cancel", "resume", "retry", "fork", "delete", "accept")
    },
    "durable_schedules backfill": [["task", "--since=2d"]],
    **{
        f"durable_schedules {verb}": [["task"], ["workflow"]]
        for verb in ("next", "run", "pause", "resume", "delete")
    },
    **{
        f"durable_workflows {verb}": [["tests.system.options_under_operations.payloads.pay"]]
        for verb in ("pause", "resume")
    },
}
NOT_CALLED = {
    "durable_runs export": "An export has to hold the real values.",
    "durable_runs import": "It reads an export.",
    "durable_schedules import-beat": "It reads the tables of django-celery-beat.",
    "run_queues": "It creates the runs, and its output is the log.",
}


@pytest.fixture
def create(settings, admin_client, caplog):
    """Return a function that creates the runs with these settings, and returns their module and person."""
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    payloads = reload(
        import_module("tests.system.options_under_operations.payloads")
    )  # Each test forgets its declarations.
    caplog.set_level(logging.DEBUG, "django_durable")
    payloads.logger.addHandler(handler := RunLogHandler())

    def create(**durable):
        settings.DURABLE = {"CONTEXT": [TENANT_HOOK], **durable}
        person = Customer.objects.create()
        payloads.create_runs(admin_client, person)
        return payloads, person

    yield create
    payloads.logger.removeHandler(handler)


def read_pages(client):
    """Yield the address and the text of each page of the package's admin, for each of its objects."""
    addresses = [reverse("admin:index"), reverse("admin:app_list", args=["durable"])]
    for model in filter(admin.site.is_registered, apps.get_app_config("durable").get_models()):
        for route in admin.site.get_model_admin(model).get_urls():
            names = list(route.pattern.converters)
            keys = model.objects.values_list("pk", flat=True) if names else [None]
            calls = [[key, name][: len(names)] for key in keys for name in COMMANDS] if route.name else []
            addresses += [reverse(f"admin:{route.name}", args=call) for call in calls]
    runs = reverse("admin:durable_workflowstatus_changelist")
    addresses += [f"{runs}?{query}" for query in ("status=failed", "status=retrying", "q=iban")]
    for address in dict.fromkeys(addresses):
        response = client.get(address)
        assert response.status_code < 500
        yield address, response.content.decode()


def read_commands():
    """Yield each command line and its output. The command's changes are rolled back."""
    ids = list(WorkflowStatus.objects.values_list("pk", flat=True))
    for name, parser in list_commands().items():
        if name in NOT_CALLED:
            continue
        own = [
            each for each in parser._actions if each.option_strings and each.dest not in ("help", "version")
        ]
        flags = [[each.option_strings[-1]] for each in own if each.nargs == 0 and "color" not in each.dest]
        flags += [[f"--format={choice}"] for each in own if each.dest == "format" for choice in each.choices]
        always = ["--noinput"] if any(each.dest == "interactive" for each in own) else []
        for given in ARGUMENTS.get(name, [[]]):
            for arguments in [[run_id] for run_id in ids] if given == [RUN] else [given]:
                for flag in ([], *flags):
                    line = [*name.split(), *arguments, *flag, *always]
                    yield " ".join(line), call(line)


def call(line):
    output = StringIO()
    with transaction.atomic():
        try:
            call_confirmed(*line, stdout=output, stderr=output, verbosity=3)
        except CommandError as error:
            if str(error).startswith("Error: "):  # The parser has rejected the line, so extend ARGUMENTS.
                raise
            output.write(str(error))
        except SystemExit:  # The health check has found a problem.
            pass
        transaction.set_rollback(True)
    return output.getvalue()


def read_displays(client, caplog):
    yield from read_pages(client)
    yield from read_commands()
    for record in caplog.records:
        if record.name.startswith("django_durable"):
            yield f"log of {record.name}", f"{logging.Formatter().format(record)} {vars(record)}"


def read_tables():
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names():
            cursor.execute(f"SELECT string_agg(t::text, ' ') FROM {table} AS t")
            yield table, cursor.fetchone()[0] or ""


def find_leaks(payloads, places):
    """Return the places that hold each kind of payload."""
    leaks = defaultdict(list)
    for place, text in places:
        for kind in payloads.find_marks(text):
            leaks[kind].append(place)
    return leaks


def check_leaks(leaks, exceptions):
    assert {kind: places[:3] for kind, places in leaks.items() if kind not in exceptions} == {}
    assert leaks.keys() == exceptions


def test_without_protection_every_payload_is_stored_and_shown(create, admin_client, caplog):
    payloads, _person = create()
    assert find_leaks(payloads, read_tables()).keys() == payloads.marked
    assert find_leaks(payloads, read_displays(admin_client, caplog)).keys() == payloads.marked


def test_no_page_command_or_log_line_shows_a_redacted_value(create, admin_client, caplog):
    payloads, _person = create(REDACT="tests.system.options_under_operations.payloads.redact")
    check_leaks(find_leaks(payloads, read_displays(admin_client, caplog)), NOT_REDACTED)


def test_no_table_holds_an_encrypted_value(create, monkeypatch):
    monkeypatch.setenv("PAYLOAD_KEYS", Fernet.generate_key().decode())
    payloads, _person = create(SERIALIZER="tests.system.features_under_events.encryption.encrypted")
    check_leaks(find_leaks(payloads, read_tables()), NOT_ENCRYPTED)


def test_no_table_holds_an_erased_value(create):
    payloads, person = create()
    cleanup = erase(person, runs=["sql"])
    payloads.work()
    assert cleanup.result(timeout=0)["kept"] == {}
    check_leaks(find_leaks(payloads, read_tables()), NOT_ERASED)
