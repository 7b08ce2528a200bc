"""Tasks that call a function of the test with their context. Import them once TASKS is set."""

from django_durable import workflow
from django_durable.tasks import task

OPTIONS = {"max_attempts": 3, "interval": 600, "takes_context": True}

functions = {}


@workflow(name="interrupted.report")
def report(run):
    return run.id


@task(**OPTIONS)
def ordinary(context, name):
    return functions[name](context)


@task(**OPTIONS)
async def aordinary(context, name):
    return await functions[name](context)


@task(at_most_once=True, on_failure=report, **OPTIONS)
def once(context, name):
    return functions[name](context)


@task(at_most_once=True, on_failure=report, **OPTIONS)
async def aonce(context, name):
    return await functions[name](context)


@task(at_most_once=False, **OPTIONS)
def repeatable(context, name):
    return functions[name](context)
