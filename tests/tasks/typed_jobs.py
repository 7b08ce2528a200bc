"""The tasks of test_declaration.py. Import it only once TASKS is set."""

from functools import wraps
from importlib import import_module

from django.tasks import Task

from django_durable import gather, step
from django_durable.tasks import Retry, task

djangos_task = import_module(Task.__module__.rpartition(".")[0]).task

seen = []


@task
def echo(value):
    seen.append(value)
    return value


@task
async def echo_async(value):
    seen.append(value)
    return value


@djangos_task
def echo_json(value):
    return value


@task(unique=True)
def once(value):
    pass


def with_client(function):
    @wraps(function)
    def wrapper(*args):
        return function("client", *args)

    return wrapper


@task
@with_client
def call_partner(client, value):
    return [client, value]


@task(queue_name=None, priority=None, name="mail.greet", aliases=["old.module.greet"])
def greet(who: str = "you"):
    return f"Hello, {who}"


@task(takes_context=True)
def count(context, step=1):
    return context.attempt + step


@task
def wait_for_another_task():
    return gather(echo.enqueue(1))


@task(takes_context=True, max_attempts=4, interval=100, max_interval=300)
def fail_slowly(context, cart):
    seen.append((context.attempt, context.max_attempts, context.is_last_attempt, context.task_result.args))
    raise ConnectionError


@step
def ask_from_a_step(after):
    raise Retry(after=after)


@task(max_attempts=2, interval=100, retry_on=ConnectionError)
def ask_for_a_retry(after, in_step):
    if in_step:
        ask_from_a_step.call(after)
    raise Retry(after=after)


@task(max_attempts=3, backoff=lambda n, error: n * error.args[0])
def back_off_like_a_step():
    raise ConnectionError(100)


@task(max_attempts=2, backoff=lambda attempt, error: 1 / 0)
def fail_to_back_off():
    raise ConnectionError


@task(max_attempts=2, backoff=lambda attempt, error: 1, retry_on=lambda error: True)
def remind():
    pass
