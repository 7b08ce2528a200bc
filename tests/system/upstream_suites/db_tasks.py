"""The tasks that the tests of django-tasks-db call: its source release leaves them out."""

import time
from collections.abc import Callable
from typing import Any

from django_durable.tasks import task


@task()
def noop_task(*args: Any, **kwargs: Any) -> None:
    pass


@task
def noop_task_from_bare_decorator(*args: Any, **kwargs: Any) -> None:
    pass


@task()
async def noop_task_async(*args: Any, **kwargs: Any) -> None:
    pass


@task()
def calculate_meaning_of_life() -> int:
    return 42


@task()
def failing_task_value_error() -> None:
    raise ValueError("This task failed due to ValueError")


@task()
def failing_task_system_exit() -> None:
    raise SystemExit("This task failed due to SystemExit")


@task()
def failing_task_keyboard_interrupt() -> None:
    raise KeyboardInterrupt("This task failed due to KeyboardInterrupt")


@task()
def complex_exception() -> None:
    raise ValueError(ValueError("This task failed"))


@task()
def complex_return_value() -> Callable[[], bool]:
    return lambda: True


@task()
def exit_task() -> None:
    raise SystemExit(1)


@task()
def hang() -> None:
    time.sleep(300)


@task()
def sleep_for(seconds: float) -> None:
    time.sleep(seconds)


@task(takes_context=True)
def get_task_id(context: Any) -> str:
    return str(context.task_result.id)


@task(takes_context=True)
def test_context(context: Any, attempt: int) -> None:
    assert context.attempt == attempt
    assert context.task_result.task.func is test_context.func
