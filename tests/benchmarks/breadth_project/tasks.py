"""The jobs that run on any task backend. Those that are compared with each other all make one query."""

from django.contrib.auth.models import Group
from django.tasks import task


def query() -> None:
    Group.objects.filter(pk=0).exists()


@task
def succeed(payload: object = None) -> None:
    query()


@task
async def succeed_async() -> None:
    await Group.objects.filter(pk=0).aexists()


@task
def fail() -> None:
    query()
    raise LookupError("There is no such group.")


@task
def read_by_ids(ids: list[int]) -> int:
    return sum(len(group.name) for group in Group.objects.filter(pk__in=ids))
