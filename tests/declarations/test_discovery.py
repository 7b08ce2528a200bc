"""The workflows and tasks modules of the apps are imported without stopping the project from starting."""

import sys
import traceback
from io import StringIO

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command
from django.core.management.sql import emit_post_migrate_signal

from django_durable import schedule, workflow
from django_durable.declarations import discovery
from django_durable.declarations.registry import workflows
from django_durable.models import Schedule
from django_durable.schedules.declare import declared
from django_durable.signals import code_loaded

USES_PACKAGE = "from django_durable import workflow\n"
DECLARES = "@workflow(name='bakery.bake')\ndef bake(): ...\n"


@pytest.mark.parametrize("module", ["workflows", "tasks"])
def test_modules_that_use_the_package_are_imported_at_startup(start, module):
    start(**{module: USES_PACKAGE})
    assert f"bakery.{module}" in sys.modules
    assert "bakery.urls" not in sys.modules


def test_the_tasks_module_of_another_task_library_is_not_imported_at_startup(start):
    start(tasks="import bakery.ovens", ovens="")
    call_command("check", tags=["durable"])
    assert "bakery.ovens" not in sys.modules


def test_a_workflow_in_a_module_that_tasks_py_imports_is_found_on_lookup(start):
    start(tasks="import bakery.flows", flows=USES_PACKAGE + DECLARES)
    assert workflows.get("bakery.bake").origin == "bakery.flows.bake"


def test_a_module_in_an_import_cycle_is_imported_after_the_urlconf(start):
    start(
        urls="import bakery.schema\nurlpatterns = []",
        schema="from bakery.filters import BY_PRICE",
        filters="from bakery import schema\nBY_PRICE = 1",
        tasks=USES_PACKAGE + "from bakery.filters import BY_PRICE\n" + DECLARES,
    )
    assert "bakery.bake" in {each.name for each in workflows}


def test_a_broken_module_of_another_task_library_is_logged_once(start, caplog):
    start(tasks="import a_queue_that_is_not_installed")
    discovery.import_all()
    discovery.import_all()
    assert ["bakery.tasks" in message for message in caplog.messages] == [True]


@pytest.mark.parametrize("code", [0, 1, "bye"])
def test_system_exit_during_import_raises_an_error_that_shows_the_module(start, code):
    start(workflows=f"{USES_PACKAGE}raise SystemExit({code!r})")
    with pytest.raises(ImproperlyConfigured, match=r"SystemExit\(") as raised:
        discovery.import_all()
    assert "workflows.py" in "".join(traceback.format_exception(raised.value))


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("import nowhere_at_all", ImportError),
        ("def (:", SyntaxError),
        ("raise ValueError", ValueError),
        ("call = lambda: call()\ncall()", RecursionError),
    ],
)
def test_the_checks_raise_the_error_of_a_broken_module(start, text, error):
    start(workflows=USES_PACKAGE + text)
    with pytest.raises(error):
        call_command("check", tags=["durable"])


@pytest.mark.django_db
def test_a_broken_workflows_module_fails_the_schedule_sync_after_migrate(start):
    start(workflows=USES_PACKAGE + "raise ValueError('broken')")
    with pytest.raises(ValueError, match="broken"):
        emit_post_migrate_signal(verbosity=0, interactive=False, db="default")


@pytest.mark.django_db
def test_migrate_stores_a_schedule_that_a_receiver_of_code_loaded_declares():
    bake = workflow(name="bakery.bake")(lambda: None)

    def declare(**_):
        code_loaded.disconnect(declare)
        schedule(name="mornings", cron="0 4 * * *")(bake)

    code_loaded.connect(declare)
    emit_post_migrate_signal(0, False, "default")
    assert Schedule.objects.filter(name="mornings").exists()


@pytest.mark.parametrize("module", ["tasks/reports", "tasks/daily/reports", "workflows/a/b/__init__"])
def test_the_submodules_of_a_package_are_imported(start, module):
    start(**{"tasks/__init__": "", module: USES_PACKAGE + DECLARES})
    assert f"bakery.{module}".replace("/", ".").removesuffix(".__init__") in sys.modules


def test_a_submodule_that_does_not_name_the_package_is_imported_for_a_worker(start):
    start(**{"tasks/base": USES_PACKAGE, "tasks/bread": f"from .base import workflow\n{DECLARES}"})
    discovery.import_all()
    assert "bakery.tasks.bread" in sys.modules


def test_a_package_keeps_a_lazy_import_that_has_the_name_of_its_submodule(start):
    source = f"{USES_PACKAGE}\n@workflow\ndef knead(): ..."
    start(**{"tasks/__init__": "lazy from .knead import knead", "tasks/knead": source})
    assert sys.modules["bakery.tasks"].knead.name == "bakery.tasks.knead.knead"


def test_the_tests_and_the_script_of_a_package_are_not_imported(start):
    skipped = dict.fromkeys(["tasks/__main__", "tasks/conftest", "tasks/tests/test_bread"], USES_PACKAGE)
    start(**{"tasks/__init__": "", **skipped})
    discovery.import_all()
    assert [name for name in sys.modules if name.startswith("bakery.tasks")] == ["bakery.tasks"]


@pytest.mark.django_db
def test_migrate_names_each_schedule_that_it_deletes():
    bake = workflow(name="bakery.bake")(lambda: None)
    for name in ("mornings", "evenings"):
        schedule(name=name, cron="0 4 * * *")(bake)
    emit_post_migrate_signal(0, False, "default")
    del declared["mornings"]
    emit_post_migrate_signal(1, False, "default", stdout=(output := StringIO()))
    assert "Deleted the schedule 'mornings'" in output.getvalue()
    assert "evenings" not in output.getvalue()
    assert not Schedule.objects.filter(name="mornings").exists()
