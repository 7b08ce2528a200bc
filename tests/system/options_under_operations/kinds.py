"""How tasks and workflows spell the options of the table."""

from inspect import signature

from django_durable import decorators, workflow
from django_durable.declarations.registry import schedulable_tasks, workflows
from tests.support.declarations import undeclare
from tests.system.options_under_operations.case import to_time

TIMES = ("run_at", "expires_at", "deadline")  # The table gives them in seconds from now.


class Kind:
    """A kind of function. The table names options as a workflow does, and `spellings` has the others."""

    name: str
    in_decorator: set[str]
    in_using: set[str]
    spellings = {}
    implicit = {"language", "zone", "tenant"}  # the rows that aren't arguments

    def __repr__(self):
        return self.name

    def offers(self, option):
        return self.spell(option) in self.in_decorator | self.in_using | self.implicit

    def spell(self, option):
        return self.spellings.get(option, option)

    def split(self, options):
        """Return the options for the decorator, which is preferred, and those for using()."""
        given = {name: value for name, value in options.items() if name not in self.implicit}
        passed = given.pop("using", {})
        decorator = {name: value for name, value in given.items() if self.spell(name) in self.in_decorator}
        return decorator, {name: value for name, value in given.items() if name not in decorator} | passed

    def translate(self, case, options):
        values = {name: to_time(value) if name in TIMES else value for name, value in options.items()}
        if values.get("on_failure"):
            values["on_failure"] = self.declare_handler(case)
        return {self.spell(name): value for name, value in values.items()}

    def declare_handler(self, case):
        @workflow
        def handle_failure(run):
            case.handled.append(run.id)

        return handle_failure

    def configure(self, case, options):
        return case.job.using(**self.translate(case, options))

    def forget(self, name):
        undeclare(name)


class Workflow(Kind):
    name = "workflow"
    implicit = Kind.implicit | {"undo"}
    in_decorator = signature(workflow).parameters.keys() - {"function", "unknown"}
    in_using = set(decorators.UsingOptions.__annotations__)

    def declare(self, case, function, options):
        return workflow(**self.translate(case, options) | {"schedulable": True})(function)


class Task(Kind):
    name = "task"
    spellings = {"queue": "queue_name", "run_at": "run_after"}

    def __init__(self):
        from django_durable.tasks import declaration

        self.in_decorator = set(declaration.DecoratorOptions.__optional_keys__)
        self.in_using = set(declaration.UsingOptions.__optional_keys__)

    def declare(self, case, function, options):
        from django_durable.tasks import task

        return task(**self.translate(case, options) | {"schedulable": True})(function)

    def forget(self, name):
        super().forget(name)
        schedulable_tasks.discard(name)
        workflows._task_paths = {old: path for old, path in workflows._task_paths.items() if path != name}
