"""The models' managers as a typed project uses them. mypy and pyright check this file, like usage.py."""

from typing import assert_type

from django_durable.models import Limit, Queue, WorkflowStatus

assert_type(Limit.objects.set("stripe", concurrency=5), Limit)
assert_type(Limit.objects.hold("stripe", 60), None)
assert_type(Limit.objects.using("bulk").lift("stripe"), bool)
assert_type(Limit.objects.db_manager("bulk").clear("stripe"), bool)
assert_type(Limit.objects.in_use()[0].running, int)
assert_type(Limit.objects.get(key="stripe"), Limit)
Limit.objects.hold("stripe", None)  # type: ignore[arg-type]

assert_type(Queue.objects.set("mail", concurrency=5), Queue)
assert_type(Queue.objects.for_queue("mail").pause(), int)

assert_type(WorkflowStatus.objects.active().count(), int)


async def set_limit() -> None:
    assert_type(await Limit.objects.aset("stripe", concurrency=5), Limit)
