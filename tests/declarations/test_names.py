"""A name means one function, and no run skips one of its decorators."""

import importlib
import sys
from textwrap import dedent
from unittest import mock

import pytest
from django.apps import apps
from django.core.management import call_command

from django_durable import schedules, step, workflow
from django_durable.declarations import discovery
from django_durable.exceptions import DuplicateDeclaration
from django_durable.testing import drain

HELPERS = """
import functools
from django_durable import schedule, step, workflow
from django_durable.tasks import task

def careless(function):
    def wrapper(*args):
        return function(*args)
    return wrapper

def guard(function):
    @functools.wraps(function)
    def wrapper(*args):
        return "guarded"
    return wrapper

def make(flavour, name=None):
    @workflow(name=name)
    def bake():
        return flavour
    return bake
"""


@pytest.fixture
def load(start, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

    def load(source):
        start(helpers=HELPERS, workflows=f"import django_durable\nfrom .helpers import *\n{dedent(source)}")
        call_command("check", tags=["durable"])
        return sys.modules["bakery.workflows"]

    return load


@pytest.mark.parametrize(
    "source",
    [
        "@workflow\n@careless\ndef a(): ...\n@workflow\n@careless\ndef b(): ...",
        "a, b = make('rye'), make('wheat')",
        "a, b = make('rye', 'bake'), make('wheat', 'bake')",
        "a, b = workflow(lambda: 1), workflow(lambda: 2)",
        "for number in (1, 2):\n    @workflow\n    def bake(number=number): ...",
        "@workflow\ndef bake(): ...\n@workflow\ndef bake(): ...",
        "@task(name='a')\ndef bake(): ...\n@task(name='b')\ndef bake(): ...",
        "@workflow\ndef bake(): ...\n@task\ndef bake(): ...",
        "from django.tasks import task\n@task\ndef bake(): ...\n@task\ndef bake(): ...",
        "for each in 'ab':\n    schedule(name='daily', every=60)(make(each, each))",
    ],
)
def test_two_functions_with_one_name_are_refused(load, source):
    with pytest.raises(DuplicateDeclaration, match="name="):
        load(source)


def test_a_misplaced_decorator_is_refused_in_a_module_that_a_later_app_imports(start):
    start(helpers=HELPERS, jobs="from .helpers import *\n@guard\n@workflow\ndef bake(): ...")
    with mock.patch.object(apps, "ready", False):
        importlib.import_module("bakery.jobs")
    with pytest.raises(TypeError, match="below @workflow"):
        discovery.import_all()


def test_two_modules_cannot_take_one_name_from_a_factory(start):
    source = "import django_durable\nfrom .helpers import make\nmake(__name__)"
    start(helpers=HELPERS, workflows=source, tasks=source)
    with pytest.raises(DuplicateDeclaration, match="wraps"):
        discovery.import_all()


@pytest.mark.django_db
@pytest.mark.parametrize("is_removed", [False, True], ids=["reload", "new import"])
def test_a_module_can_be_reloaded(load, is_removed):
    module = load("""
        rye, wheat = make("rye", "rye"), make("wheat", "wheat")

        @step
        def cool(): ...

        @step(undo=cool)
        def heat(): ...

        @schedule(every=60)
        @workflow
        def bake():
            heat()
            return "baked"

        @schedule(every=60)
        @task(name="bakery.sweep")
        def sweep(): ...
    """)
    earlier = [module.rye, module.bake]
    for _ in range(2):
        if is_removed:
            del sys.modules["bakery.workflows"]
        module = importlib.import_module("bakery.workflows") if is_removed else importlib.reload(module)
    runs = [each.enqueue() for each in (*earlier, module.wheat)]
    drain()
    assert [run.result() for run in runs] == ["rye", "baked", "wheat"]


@pytest.mark.django_db
def test_a_function_that_is_declared_again_later_replaces_the_first_which_is_then_refused():
    def make(flavour):
        return workflow(lambda: flavour)

    rye, wheat = make("rye"), make("wheat")
    with pytest.raises(DuplicateDeclaration):
        rye.enqueue()
    run = wheat.enqueue()
    drain()
    assert run.result() == "wheat"


def test_a_workflow_is_refused_if_its_failure_handler_has_been_replaced():
    first, _ = workflow(lambda run: 1), workflow(lambda run: 2)
    with pytest.raises(DuplicateDeclaration):
        workflow(name="bake", on_failure=first)(lambda: None).enqueue()


def test_an_isolated_step_is_refused_if_its_name_leads_to_another(load):
    module = load("""
        @step(isolated=True)
        def knead(): ...

        first = knead

        @step
        def knead(): ...
    """)
    with pytest.raises(DuplicateDeclaration, match="knead"):
        module.first()


@pytest.mark.parametrize("decorator", ["workflow", "task"])
@pytest.mark.parametrize("other", ["guard", "careless"])
@pytest.mark.parametrize("above", ["@schedule(every=60)\n@{}", "@{}\n@schedule(every=60)", "@{}"])
def test_a_decorator_that_runs_would_skip_is_refused(load, above, other, decorator):
    with pytest.raises(TypeError, match=r"below.*directly above the function"):
        load(f"{above.format(other)}\n@{decorator}\ndef bake(): ...")


@pytest.mark.django_db
def test_a_wrapper_is_refused_as_a_handler_an_undo_or_the_target_of_a_schedule(load):
    guard = load("").guard
    wrapped = guard(workflow(schedulable=True)(lambda run=None: None))
    with pytest.raises(TypeError, match="below @workflow"):
        workflow(on_failure=wrapped)
    with pytest.raises(TypeError, match="below @workflow"):
        schedules.set("daily", wrapped, every=60)
    with pytest.raises(TypeError, match="below @step"):
        step(undo=guard(step(lambda: None)))


@pytest.mark.django_db
def test_decorators_in_the_right_place_and_mocks_are_accepted(load):
    module = load("""
        @schedule(every=60)
        @workflow
        @guard
        def bake(): ...

        def plain(): ...

        declared = workflow(plain)

        class Oven:
            @staticmethod
            @workflow
            def heat(): ...
    """)
    run = module.bake.enqueue()
    for replacement in (mock.Mock(), module.guard(module.bake)):
        with mock.patch.object(module, "bake", replacement):
            discovery.import_all()
            drain()
    assert run.result() == "guarded"
