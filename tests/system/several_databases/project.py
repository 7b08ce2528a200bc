"""A router and workflows of a project that keeps the queues named bulk… in a second database."""

from django_durable import control, recv, send, set_event, step, workflow, write_stream
from django_durable.declarations.registry import workflows

ROUTERS = [f"{__name__}.QueueRouter"]
SETTING = {"EXTRA_DATABASES": ["second"], "QUEUES": {"bulk": {}, "mail": {}}, "SUSPEND_AFTER": 0}


class QueueRouter:
    def db_for_write(self, model, queue="", **hints):
        return "second" if queue.startswith("bulk") else None


@workflow(name="several.double", queue="bulk")
def double(number):
    return 2 * number


@workflow(name="several.listener", queue="bulk")
def listener():
    set_event("state", "listening")
    write_stream("log", "hello")
    return recv()


@step
async def queues_here():
    return [queue.name for queue in await control.aqueues()]


@workflow(name="several.parent", queue="bulk")
def parent():
    child = listener.enqueue()
    send(child, double(2))
    return [child.result(), queues_here()]


@workflow(name="several.async_parent", queue="bulk")
async def async_parent():
    return [await double.acall(2), await queues_here()]


# Other tests must not see workflows whose queue they lack: conftest.py registers them for each test here.
DECLARATIONS = [each.declaration for each in (double, listener, parent, async_parent)]
for declaration in DECLARATIONS:
    workflows.remove(declaration)
