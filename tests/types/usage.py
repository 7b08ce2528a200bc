"""The public API as a typed project uses it. mypy and pyright check this file; it is never imported.

Every line with an ignore comment must be rejected, because both checkers report a comment that is not needed.
"""

from datetime import datetime, timedelta
from typing import Any, assert_type
from uuid import UUID

from django.contrib.auth.models import Group, User
from django.db.models import QuerySet

from django_durable import (
    Selection,
    agather,
    ain_batches,
    anow,
    await_first,
    gather,
    in_batches,
    random,
    retrieve,
    schedule,
    step,
    uuid4,
    wait_first,
    workflow,
)
from django_durable.admin import batch_action, enqueue_selection
from django_durable.workflows.calls.handle import Handle


@step
def price(item: str) -> int:
    return len(item)


@step(max_attempts=3, interval=timedelta(seconds=5), retry_on=(OSError, ValueError))
async def ask(question: str) -> bytes:
    return question.encode()


@step(limit_key="mail:{account}", cost=lambda account, recipients: len(recipients))
def send_mail(account: int, recipients: list[str]) -> None: ...


class Client:
    @step
    def get(self, path: str) -> int:
        return len(path)

    @step
    async def fetch(self, path: str) -> str:
        return path


@workflow
def total(items: list[str], *, tax: float = 0) -> int:
    return sum(map(price, items))


@workflow(queue="research", max_attempts=2, backoff=lambda attempt, error: 60)
async def research(question: str) -> str:
    return question


@workflow
def untyped_result(number: int) -> Any:
    return number


@schedule(cron="0 3 * * *")
@workflow
def nightly(days: int = 1) -> float:
    return days / 2


def steps() -> None:
    assert_type(price("cup"), int)
    assert_type(Client().get("/"), int)
    assert_type(Client.get(Client(), "/"), int)
    price(1)  # type: ignore[arg-type]
    Client().get(1)  # type: ignore[arg-type]
    price.enqueue("cup")  # type: ignore[attr-defined]


async def async_steps() -> None:
    assert_type(await ask("why"), bytes)
    assert_type(await ask.acall("why"), bytes)
    assert_type(await price.acall("cup"), int)
    assert_type(await Client().fetch("/"), str)
    assert_type(await Client().get.acall("/"), int)
    await price.acall(1)  # type: ignore[arg-type]


def results() -> None:
    run = total.enqueue(["cup"], tax=1)
    assert_type(run, Handle[int])
    assert_type(run.result(), int)
    assert_type(run.result_now, int | None)
    assert_type(run.fork().result(), int)
    assert_type(research.enqueue("why").result(), str)
    assert_type(nightly.enqueue().result(), float)
    assert_type(total.using(delay=60).enqueue([]).result(), int)
    assert_type(research.start("why").result(), str)
    assert_type(research.debounce("key", period=3).enqueue("why").result(), str)
    assert_type(research.enqueue_many([(("why",), {})]), list[Handle[str]])
    assert_type(total.call([]), int)
    assert_type(untyped_result.enqueue(1).result(), Any)
    assert_type(retrieve("id").result(), Any)


async def async_results() -> None:
    run = await research.aenqueue("why")
    assert_type(await run.aresult(), str)
    assert_type(await run.aresult_now(), str | None)
    assert_type(await total.astart([]), Handle[int])
    assert_type(await total.aenqueue_many([]), list[Handle[int]])
    assert_type(await total.debounce("key", period=3).aenqueue([]), Handle[int])
    assert_type(await research.call("why"), str)
    await research.aenqueue(1)  # type: ignore[call-overload]


def children() -> None:
    number, text = total.enqueue([]), research.enqueue("why")
    assert_type(total(["cup"]), int)
    assert_type(total.using(queue="slow")(["cup"]), int)
    assert_type(gather(*[total.enqueue([item]) for item in "ab"]), list[int])
    assert_type(gather(number, number), list[int])
    assert_type(gather(number, number, return_exceptions=True), list[int | Exception])
    assert_type(gather(number, text), tuple[int, str])
    assert_type(gather(number, "id"), list[Any])
    assert_type(wait_first(number, number).result(), int)
    assert_type(wait_first(number, text).result(), Any)
    gather([number, number])  # type: ignore[call-overload]


async def async_children() -> None:
    number, text = await total.aenqueue([]), await research.aenqueue("why")
    assert_type(await research("why"), str)
    assert_type(await research.acall("why"), str)
    assert_type(await total.acall([]), int)
    assert_type(await agather(number, number), list[int])
    assert_type(await agather(number, text), tuple[int, str])
    assert_type(await await_first(number, number), Handle[int])
    assert_type(await await_first(number, text), Handle[Any])


async def recorded_values() -> None:
    assert_type(await anow(), datetime)
    assert_type(uuid4(), UUID)
    assert_type(random(), float)


def wrong_arguments() -> None:
    total.enqueue("cup")  # type: ignore[arg-type]
    total.enqueue(["cup"], taxes=1)  # type: ignore[call-arg]
    total.using(delay=60).enqueue(3)  # type: ignore[arg-type]
    total.debounce("key", period=3).enqueue(3)  # type: ignore[arg-type]
    total.start(3)  # type: ignore[arg-type]
    total.call(3)  # type: ignore[arg-type]
    total(3)  # type: ignore[arg-type]
    nightly.enqueue("one")  # type: ignore[arg-type]
    untyped_result.enqueue("one")  # type: ignore[call-overload]
    total.delay([])  # type: ignore[attr-defined]


@workflow
async def apologize(run: Handle[int]) -> None:
    assert_type(await run.aarguments(), dict[str, Any])


def follow_ups() -> None:
    workflow(on_failure=apologize)
    step(undo=price)
    workflow(on_failure=total)  # type: ignore[arg-type]
    step(undo=apologize)  # type: ignore[call-overload]


@step(atomic=True)
def deactivate(users: QuerySet[User]) -> None: ...


@workflow
def deactivate_users(users: Selection, size: int = 10) -> int:
    return in_batches(users, deactivate, size=size)


async def batches() -> None:
    assert_type(in_batches(User.objects.all(), deactivate), int)
    assert_type(await ain_batches(User.objects.all(), deactivate, pause=0.1), int)
    assert_type(enqueue_selection(deactivate_users, User.objects.all(), size=5), Handle[int])
    batch_action(deactivate_users)
    in_batches(Group.objects.all(), deactivate)  # type: ignore[arg-type]
    enqueue_selection(deactivate_users, User.objects.all(), size="5")  # type: ignore[arg-type]


def wrong_options() -> None:
    total.using(countdown=60)  # type: ignore[call-arg]
    total.using(priority="high")  # type: ignore[arg-type]
    total.using(on_conflict="replace")  # type: ignore[arg-type]
    total.using(deduplication_id="a", on_duplicate="follow").using(on_duplicate="replace", ordered=False)
    total.using(on_duplicate="merge")  # type: ignore[arg-type]
    workflow(max_atempts=3)  # type: ignore[call-overload]
    workflow(timeout=[1])  # type: ignore[call-overload]
    step(retries=3)  # type: ignore[call-overload]
    step(backoff=lambda attempt: 60)  # type: ignore[arg-type, misc]
