"""Takes exceptions such as `Snooze` out of the groups in which a `TaskGroup` has wrapped them."""

from collections.abc import Iterator

from django_durable.exceptions import Cancel, ControlFlow, Fail, Snooze


def unwrap_control_flow(error: BaseException) -> BaseException:
    """Return the exception that decides what happens after `error`. That is `error`, unless it is a group.

    An exception that ends the execution comes first, then `Fail`, `Cancel`, ordinary errors and `Snooze`.
    """
    if not isinstance(error, BaseExceptionGroup):
        return error
    flow, others = error.split(ControlFlow)
    if flow is None:
        return error
    first = min(
        _iter_members(flow), key=lambda each: [isinstance(each, kind) for kind in (Snooze, Cancel, Fail)]
    )
    return others if others is not None and isinstance(first, Snooze) else first


def _iter_members(group: BaseExceptionGroup[BaseException]) -> Iterator[BaseException]:
    for each in group.exceptions:
        yield from _iter_members(each) if isinstance(each, BaseExceptionGroup) else [each]
