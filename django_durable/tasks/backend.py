"""The backend for the TASKS setting. It enqueues tasks as runs, and reads their results."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from typing import Any
from uuid import uuid4

from django.apps import apps
from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.db.models import Func
from django.utils.module_loading import import_string

from django_durable.core.options import Options
from django_durable.database.statements import aware
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import closest, did_you_mean
from django_durable.tasks.contract import (
    AnyTask,
    BaseTaskBackend,
    InvalidTask,
    Task,
    TaskResult,
    TaskResultDoesNotExist,
    normalize_json,
)
from django_durable.tasks.declaration import (
    KEYS,
    OWN_OPTIONS,
    DurableTask,
    check_options,
    filled_key,
    key_of_call,
)
from django_durable.workflows.runtime.driver import perform, twin

OPTIONS = ("id_function", *OWN_OPTIONS)
# This maps database functions to their Python equivalents. None stands for the default run ids.
IDS_OF_DATABASE = {"RandomUUID": uuid4, "UUID4": uuid4, "UUID7": None}


class DurableBackend(BaseTaskBackend):
    """A task backend that stores tasks as runs in PostgreSQL, for `manage.py run_queues` to execute."""

    task_class = DurableTask
    supports_defer = True
    supports_async_task = True
    supports_get_result = True
    supports_priority = True

    def validate_task(self, task: AnyTask) -> None:
        if not isinstance(task, Task):
            raise InvalidTask(f"{task!r} is not a task of {Task.__module__}; import `task` from there")
        super().validate_task(task)
        try:
            check_options(task)
        except (InvalidOption, InvalidIdentifier) as refused:
            raise InvalidTask(str(refused)) from refused

    def enqueue(self, task: AnyTask, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        """Enqueue the task in the caller's transaction.

        In a workflow body this is a recorded step and happens once. In another task it is repeated whenever
        that task runs again, as on every backend.
        """
        # Import these lazily, because tasks are declared before the models are loaded.
        from django_durable.tasks import enqueueing
        from django_durable.workflows.calls.enqueues import unrecorded_in_task_transaction

        self.validate_task(task)
        call: enqueueing.JsonCall = _plain(args), _plain(kwargs)
        options = self.options_of(task, *call)
        is_unique_call = self.option(task, "unique") is True
        with unrecorded_in_task_transaction():
            return perform(
                "enqueue()",
                lambda: enqueueing.begin(self, task, call, options, is_unique_call=is_unique_call),
            )

    aenqueue = twin(enqueue)

    def get_result(self, result_id: str) -> TaskResult[..., Any]:
        from django_durable.models import WorkflowStatus
        from django_durable.tasks.results import result_of
        from django_durable.workflows.calls.base import database_of

        if not _may_be_an_id(result_id):
            raise TaskResultDoesNotExist(result_id)
        runs = WorkflowStatus.objects.using(database_of(result_id))
        run = runs.filter(pk=result_id, headers__has_key="task").first()
        if run is None:
            raise TaskResultDoesNotExist(result_id)
        return result_of(run)

    def check(self, **kwargs: Any) -> list[checks.CheckMessage]:
        problems = [_unknown_option(self.alias, name) for name in self.options if name not in OPTIONS]
        if not apps.is_installed("django_durable"):
            message = f"TASKS[{self.alias!r}] keeps tasks in the tables of an app that is not installed."
            hint = "Add 'django_durable' to INSTALLED_APPS and run migrate."
            problems.append(checks.Error(message, hint, id="durable.E020"))
        return problems

    def option(self, task: AnyTask, name: str) -> Any:
        """Return a backend-specific option from the task, or else from OPTIONS in the settings."""
        own = getattr(task, name, None)
        return self.options.get(name) if own is None else own

    def options_of(self, task: AnyTask, args: list[Any], kwargs: dict[str, Any]) -> Options:
        """Return the enqueue options for one call of the task."""
        keys = {name: self.option(task, name) for name in KEYS}
        for name, key in keys.items():
            if isinstance(key, str) and "{" in key:
                keys[name] = filled_key(key, task, args, kwargs)
        unique = keys["unique"]
        own_call = (args, kwargs) if unique is True else (unique,)
        return Options(
            id=self._new_id(),
            queue=task.queue_name,
            priority=int(task.priority),
            run_at=None if task.run_after is None else aware(task.run_after),
            max_attempts=self.option(task, "max_attempts"),
            timeout=self.option(task, "timeout"),
            limit_key=keys["limit_key"],
            partition_key=keys["partition_key"],
            deduplication_id=key_of_call(task, *own_call) if unique else None,
            on_duplicate="return_existing",
        )

    def _new_id(self) -> str | None:
        return None if self._id_function is None else str(self._id_function())

    @cached_property
    def _id_function(self) -> Callable[[], object] | None:
        given = self.options.get("id_function")
        function: Any = import_string(given) if isinstance(given, str) else given
        if not (isinstance(function, type) and issubclass(function, Func)):
            called: Callable[[], object] | None = function
            return called
        if function.__name__ not in IDS_OF_DATABASE:
            known = ", ".join(IDS_OF_DATABASE)
            raise ImproperlyConfigured(
                f"TASKS[{self.alias!r}]['OPTIONS']['id_function'] is {function.__name__}, a function of the "
                f"database; of those {known} can be used, or name one that is called in Python"
            )
        return IDS_OF_DATABASE[function.__name__]


def _plain(arguments: Any) -> Any:
    """Normalize arguments to their stored form. Raise TypeError if they are not JSON values."""
    return normalize_json(arguments)


def _may_be_an_id(given: object) -> bool:
    from django_durable.database import statements

    return isinstance(given, str) and statements.is_storable(given)


def _unknown_option(alias: str, name: str) -> checks.CheckMessage:
    hint = did_you_mean(closest(name, OPTIONS), as_sentence=True) or f"Known options: {', '.join(OPTIONS)}."
    return checks.Error(f"TASKS[{alias!r}]['OPTIONS'] has no option {name!r}.", hint, id="durable.E021")
