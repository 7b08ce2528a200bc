"""Tasks as a typed project uses them. See usage.py."""

from typing import Any, assert_type

from django.tasks import TaskContext

from django_durable import schedule
from django_durable.tasks import task


@task
def greet(name: str) -> str:
    return name


@task
async def fetch(url: str) -> int:
    return len(url)


@schedule(cron="0 3 * * *")
@task(max_attempts=3, timeout=60)
def bill(account: int = 0) -> int:
    return account


@task(takes_context=True)
def count(context: TaskContext[..., Any], step: int) -> int:
    return context.attempt * step


def results() -> None:
    assert_type(greet.enqueue("Ada").return_value, str)
    assert_type(greet.using(priority=5).enqueue("Ada").return_value, str)
    assert_type(greet.using(id="ada", attributes={"team": "ops"}).enqueue("Ada").return_value, str)
    assert_type(greet.enqueue_many([(("Ada",), {})])[0].return_value, str)
    assert_type(greet.call("Ada"), str)
    assert_type(fetch.enqueue("/").return_value, int)
    assert_type(bill.enqueue().return_value, int)
    assert_type(count.enqueue(2).return_value, int)


async def async_results() -> None:
    assert_type((await greet.aenqueue("Ada")).return_value, str)


def wrong_calls() -> None:
    greet.enqueue(1)  # type: ignore[arg-type]
    bill.enqueue("one")  # type: ignore[arg-type]
    count.enqueue()  # type: ignore[call-arg]
    greet.using(countdown=60)  # type: ignore[call-arg]
    greet.using(at_most_once=True)  # type: ignore[call-arg]
    greet.using(priority="high")  # type: ignore[arg-type]
    task(max_atempts=3)  # type: ignore[call-overload]
