"""Tasks of django.tasks, in a module that nothing imports until one of them is called or claimed."""

import asyncio
from datetime import timedelta
from typing import Any

from django.contrib.auth.models import Group
from django.utils import timezone

from django_durable import Snooze
from django_durable.tasks import task
from tests.testapp.lifecycle_workflows import pass_gate, trace

calls: list[Any] = []


@task
def add(one: int, other: int = 1) -> int:
    return one + other


@task
def count_groups() -> int:
    return Group.objects.count()


@task
async def add_later(one: int, other: int = 1) -> int:
    await asyncio.sleep(0)
    return one + other


@task(max_attempts=3, backoff=lambda *_: 600, takes_context=True)
def succeed_at(context: Any, attempt: int) -> str:
    """Fails until this attempt."""
    calls.append((context.attempt, len(context.task_result.errors)))
    if context.attempt < attempt:
        raise LookupError(f"attempt {context.attempt}")
    return str(context.task_result.worker_ids[-1])


@task(limit_key="account:{account_id}", partition_key="{region}", unique="{account_id}")
def bill(account_id: int, region: str = "eu") -> None:
    calls.append(account_id)


@task(unique="{account_id}", schedulable=True)
def remind(account_id: int) -> None:
    calls.append(account_id)


@task(unique=True)
def poll(on_duplicate: Any) -> None:
    later = timezone.now() + timedelta(minutes=1)
    poll.using(run_after=later, on_duplicate=on_duplicate).enqueue(on_duplicate)


@task(unique=True)
def index(words: list[str]) -> int:
    return len(words)


@task(timeout=timedelta(hours=1))
def wait_too_long() -> None:
    raise Snooze(timedelta(hours=2))


def _longer_each_time(failures: int, error: BaseException) -> float:
    calls.append((type(error).__name__, failures))
    return 3600.0 * failures


@task(max_attempts=3, backoff=_longer_each_time, max_interval=timedelta(hours=2))
def fail() -> None:
    raise LookupError("it always fails")


@task
def pass_gate_by_steps(gate: str) -> list[str]:
    return [trace.call("before"), pass_gate.call(gate), trace.call("behind")]


@task(takes_context=True)
def wait_at_gate(context: Any, gate: str) -> bool:
    pass_gate.declaration.function(gate)
    return context.was_interrupted


@task(at_most_once=True, max_attempts=3)
def wait_at_gate_once(gate: str) -> None:
    pass_gate.declaration.function(gate)


@task(max_attempts=2, takes_context=True)
def edit_and_reindex(context, policy):
    from tests.testapp.workflows import echo

    echo.using(deduplication_id="d", on_duplicate=policy).enqueue()
    if context.attempt == 1:
        raise ConnectionError
