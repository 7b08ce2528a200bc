"""The `shop` fixture, whose workflow has undos and a failure handler."""

from types import SimpleNamespace

import pytest

from django_durable import recv, step, workflow
from django_durable.core.states import FINAL
from django_durable.worker.maintenance.retention import Pruner


@pytest.fixture
def shop():
    """Steps that write to `log`, a handler, and `buy`, which reserves, charges, and then fails or waits."""
    log = []

    @step(atomic=True)
    def release(item):
        log.append(f"release {item}")

    @step(atomic=True, undo=release)
    def reserve(item):
        log.append(f"reserve {item}")

    @step
    def refund(item, idempotency_key):
        log.append(f"refund {item}")

    @step(undo=refund)
    def charge(item, idempotency_key):
        log.append(f"charge {item}")

    @step
    def close(status):
        log.append(f"close {status}")

    @workflow
    def handler(run):
        close(run.status)
        return run.id, run.arguments()

    @workflow(on_failure=handler)
    def buy(item, then="fail"):
        reserve(item)
        charge(item=item)
        if then == "wait":
            recv()
        elif then == "fail":
            raise ValueError("no luck")

    @workflow(on_failure=handler)
    def fails():
        raise ValueError("no luck")

    return SimpleNamespace(**locals())


def prune():
    Pruner("default", dict.fromkeys(FINAL, 0)).run_once()
