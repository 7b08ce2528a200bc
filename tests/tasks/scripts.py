"""Tasks that call a function of the test with the number of their attempt. Import them once TASKS is set."""

from django_durable.tasks import task

RETRIED = {"max_attempts": 4, "interval": 600, "backoff": 1, "takes_context": True}

functions = {}


@task(**RETRIED)
def call(context, name):
    return functions[name](context.attempt)


@task(**RETRIED)
async def acall(context, name):
    return await functions[name](context.attempt)


@task
def echo(value):
    return value
