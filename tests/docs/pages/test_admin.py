import re

import pytest

from django_durable import control, workflow
from django_durable.models import Queue
from django_durable.testing import drain
from tests.docs.page import DOCS
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.slow


def test_each_search_on_the_page_finds_only_the_run_that_it_describes(load_page):
    @workflow
    def fulfil(order_id):
        if order_id == 4711:
            raise ConnectionError("The teapot was not shipped")

    order = Order.objects.create(pk=4711, customer=Customer.objects.create())
    Queue.objects.set("mail")
    wanted = fulfil.using(id="01a29a34-6ff5", queue="mail", limit_key="account:7", about=order)
    load_page("production/admin.md").run_snippet("attributes=", fulfil=wanted)
    fulfil.using(id="other").enqueue(7)
    drain()

    terms = re.findall(r"^\| `(\w+:.+?)` \|", (DOCS / "reference/integrations.md").read_text(), re.MULTILINE)
    assert terms
    for term in ["order=4711", *terms]:
        found = control.list_workflows(search=term.replace("shop.order", Order._meta.label_lower))
        assert [run.id for run in found] == ["01a29a34-6ff5"], term
