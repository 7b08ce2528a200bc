"""The package can be imported without settings or the admin, and starts without the worker."""

import os
import subprocess
import sys
from inspect import isfunction
from pkgutil import resolve_name

import pytest
from django.db import connection

import django_durable
from django_durable import control
from django_durable.admin.runs import bulk

pytestmark = pytest.mark.rotating


@pytest.mark.parametrize("module", ["django_durable", "django_durable.testing.plugin"])
def test_the_package_and_its_pytest_plugin_can_be_imported_without_settings(module):
    environ = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    done = subprocess.run(
        [sys.executable, "-W", "error", "-c", f"from {module} import *"],
        env=environ,
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize(
    ("path", "module"),
    [
        ("BackgroundWorker", "worker.in_web_server"),
        ("Handle", "workflows.calls.handle"),
        ("Step", "decorators"),
        ("StepContext", "workflows.runtime.context"),
        ("Workflow", "decorators"),
        ("control.Replay", "inspection.dry_run"),
        ("json_serializer", "payloads.serializer"),
        ("register_codec", "payloads.supported_types"),
        ("signals.Run", "core.run"),
        ("with_worker", "worker.in_web_server"),
    ],
)
def test_an_exported_name_keeps_the_path_under_which_it_is_stored(path, module):
    exported = resolve_name(f"django_durable.{path}")
    assert exported is resolve_name(f"django_durable.{module}:{path.rpartition('.')[2]}")
    assert exported.__module__ == f"django_durable.{module}"


MINIMAL_PROJECT = """
import django
from django.conf import settings
from django.template import engines

templates = [{"BACKEND": "django.template.backends.django.DjangoTemplates"}]
settings.configure(INSTALLED_APPS=%r, TEMPLATES=templates)
django.setup()
engines.all()
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    "setup",
    ["", MINIMAL_PROJECT % [], MINIMAL_PROJECT % ["django_durable"]],
    ids=["without settings", "without the app", "without other apps"],
)
def test_freezegun_can_resolve_the_lazy_imports_in_any_process(setup):
    environ = {name: value for name, value in os.environ.items() if name != "DJANGO_SETTINGS_MODULE"}
    program = f"""{setup}
import django_durable.testing.plugin
from freezegun import freeze_time

for _ in range(3):  # Each round finds the modules that the one before has imported.
    with freeze_time("2030-01-01"):
        pass
"""
    done = subprocess.run([sys.executable, "-c", program], env=environ, capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.slow
def test_inspect_can_read_the_signature_of_every_public_function_and_method():
    program = """
import inspect, pkgutil
import django
from django.conf import settings

admin = ["django.contrib.admin", "django.contrib.auth", "django.contrib.contenttypes"]
settings.configure(INSTALLED_APPS=[*admin, "django_durable", "django_durable.contrib.celery"])
django.setup()

def check(owner, module):
    for name in vars(owner).copy():
        value = getattr(owner, name, None)
        if (name == "__init__" or name[0] != "_") and getattr(value, "__module__", "") == module:
            if inspect.isfunction(value) or inspect.ismethod(value):
                print(name, inspect.signature(value))
            elif inspect.isclass(value) and value is not owner:
                check(value, module)

for each in pkgutil.walk_packages(pkgutil.resolve_name("django_durable").__path__, "django_durable."):
    if ".migrations" not in each.name:
        check(pkgutil.resolve_name(each.name), each.name)
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert (done.returncode, done.stderr) == (0, "")
    assert {"send", "workflow", "enqueue_many"} <= {line.split()[0] for line in done.stdout.splitlines()}


def test_importing_the_package_does_not_import_its_models():
    program = "import django_durable, sys; print('django_durable.models' in sys.modules)"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert (done.stdout, done.stderr) == ("False\n", "")


def test_an_unknown_name_is_not_imported_lazily():
    assert not hasattr(django_durable, "Handel")


def test_control_exports_all_its_functions():
    own = {name for name, value in vars(control).items() if isfunction(value) and name[0] != "_"}
    assert {name for name in own if vars(control)[name].__module__ == control.__name__} < set(control.__all__)


def test_every_public_test_helper_can_be_imported():
    from django_durable import testing

    for name in testing.__all__:
        assert getattr(testing, name)


def test_templates_work_in_a_project_without_the_admin():
    program = """
import django
from django.conf import settings
from django.template import engines

settings.configure(
    INSTALLED_APPS=["django_durable"],
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates"}],
)
django.setup()
print(engines["django"].from_string("{% load durable %}rendered").render())
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert done.stdout == "rendered\n", done.stderr


DECLARING_PROJECT = """
import sys
import django
from django.conf import settings
from django.core.checks import run_checks

admin = ["django.contrib.admin", "django.contrib.auth", "django.contrib.contenttypes"]
settings.configure(
    DATABASES={"default": %r},
    INSTALLED_APPS=[*admin, "django_durable"],
    TASKS={"default": {"BACKEND": "django_durable.tasks.DurableBackend"}},
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates"}],
)
django.setup()

from django_durable import step, workflow

@step
def charge(): ...

@workflow(name="fulfil")
def fulfil(): ...
"""
ENQUEUE_BOTH = """
from django.db import transaction
from django_durable.tasks import task

@task
def notify(): ...

run_checks()
with transaction.atomic():
    fulfil.enqueue()
    notify.enqueue()
    transaction.set_rollback(True)
"""


def list_imported(program=""):
    """Return the package's modules that a project has imported after declaring a workflow, and `program`."""
    database = {name: connection.settings_dict[name] for name in ("NAME", "USER", "PASSWORD", "HOST", "PORT")}
    setup = DECLARING_PROJECT % {"ENGINE": "django.db.backends.postgresql", **database}
    done = subprocess.run(
        [sys.executable, "-c", f"{setup}{program}\nprint(*sys.modules)"], capture_output=True, text=True
    )
    assert done.returncode == 0, done.stderr
    return {name.partition(".")[2] for name in done.stdout.split() if name.startswith("django_durable")}


@pytest.mark.slow
def test_declaring_a_workflow_imports_few_modules():
    imported = list_imported()
    assert "admin" in imported
    assert len(imported) <= 110


@pytest.mark.slow
@pytest.mark.django_db
def test_checks_and_enqueues_import_neither_the_worker_nor_the_code_that_executes_runs():
    imported = list_imported(ENQUEUE_BOTH)
    assert "runs.enqueue" in imported
    assert not imported & {
        "admin.overview",
        "admin.runs.detail",
        "claims.limited",
        "control",
        "runs.commands",
        "tasks.execution",
        "worker",
        "workflows.bodies",
        "workflows.concurrency",
        "workflows.earlier",
        "workflows.processes",
        "workflows.runner",
        "workflows.state.journal",
        "workflows.steps",
    }


@pytest.mark.slow
def test_a_project_can_replace_a_built_in_registration_of_an_exception():
    program = """
from django_durable import register_exception

register_exception("multidict._multidict:CIMultiDictProxy", repr, eval)

from django_durable.payloads import error_state, errors

assert error_state.REGISTERED["multidict._multidict:CIMultiDictProxy"].dump is repr
"""
    assert "payloads.third_party" in list_imported(program)


@pytest.mark.slow
def test_the_admins_bulk_action_workflow_is_registered_without_serving_an_admin_page():
    program = f"""
import django
from django.conf import settings
from django_durable.declarations.registry import workflows

admin = ["django.contrib.admin", "django.contrib.auth", "django.contrib.contenttypes"]
settings.configure(INSTALLED_APPS=[*admin, "django_durable"])
django.setup()
print(workflows.knows({bulk.BULK_WORKFLOW!r}))
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert done.stdout == "True\n", done.stderr
