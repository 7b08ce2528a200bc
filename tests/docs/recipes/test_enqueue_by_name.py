from __future__ import annotations

from django_durable import Options, enqueue_by_name, workflow
from django_durable.testing import drain


def test_a_run_that_is_enqueued_by_name_has_only_the_options_of_the_call(db):
    @workflow(name="shop.workflows.send_invoice", limit_key="mail")
    def send_invoice(order_id):
        return order_id

    run = enqueue_by_name("shop.workflows.send_invoice", 42, options=Options(priority=5))
    assert (run.record.priority, run.record.limit_key) == (5, None)
    drain()
    assert run.result() == 42
