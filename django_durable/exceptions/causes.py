"""Finds the errors that another error wraps."""

from collections.abc import Callable, Iterator


def walk_causes(
    error: BaseException, stop_at: Callable[[BaseException], bool] = lambda error: False
) -> Iterator[BaseException]:
    """Yield the error, and then its causes, contexts and exception group members, breadth first.

    If `stop_at` returns True for an error, yield that error but skip the errors that it wraps.
    """
    pending, seen = [error], set()
    for each in pending:
        if id(each) not in seen:
            seen.add(id(each))
            yield each
            if not stop_at(each):
                members = each.exceptions if isinstance(each, BaseExceptionGroup) else ()
                pending += (
                    inner for inner in (*members, each.__cause__, each.__context__) if inner is not None
                )
