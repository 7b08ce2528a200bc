from __future__ import annotations

from unittest.mock import Mock

import pytest

from django_durable.models import Limit
from django_durable.testing import drain, shift


class TooManyRequests(Exception):
    retry_after = 600


@pytest.fixture
def page(load_page):
    return load_page("guides/step-limits.md", payments=Mock(TooManyRequests=TooManyRequests), mail=Mock())


def test_the_checkout_example_pauses_after_a_429_and_rate_limits_mail_by_recipient_count(page):
    page.run_snippet("rate_limit=100")
    Limit.objects.set("mail:7", max_starts=3, per=60)
    page.payments.charge.side_effect = [None, TooManyRequests, None, None]
    runs = [page.checkout.enqueue(order_id, 7, ["ann", "bob"]) for order_id in range(3)]
    drain()
    assert (page.payments.charge.call_count, page.mail.send.call_count) == (2, 1)
    for sent in (2, 3):
        shift(601)
        drain()
        assert page.mail.send.call_count == sent
    assert {run.status for run in runs} == {"SUCCESS"}
