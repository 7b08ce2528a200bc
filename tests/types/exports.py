"""Type checkers see the names that the package imports lazily."""

from typing import assert_type

from django_durable import BackgroundWorker, Handle, StepContext, step_context, workflow


@workflow
def count() -> int:
    return 1


def use_exports() -> None:
    assert_type(count.enqueue(), Handle[int])
    assert_type(step_context(), StepContext)
    assert_type(BackgroundWorker(slots=2).options.shutdown_timeout, float)
