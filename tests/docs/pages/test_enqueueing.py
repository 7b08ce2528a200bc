from __future__ import annotations

from datetime import timedelta
from unittest.mock import Mock

import pytest

from django_durable import retrieve
from django_durable.testing import drain, enqueued, shift


@pytest.fixture
def page(load_page):
    models = Mock()
    models.Order.objects.create.return_value = Mock(pk=7, get_absolute_url=lambda: "/orders/7/")
    invoices = Mock(send=lambda order_id, language: f"{order_id} in {language}")
    return load_page("guides/enqueueing.md", models=models, invoices=invoices)


def test_the_view_enqueues_a_run(page):
    assert page.checkout(Mock()).url == "/orders/7/"
    (run,) = enqueued(page.send_invoice)
    drain()
    assert retrieve(run.id).result() == "7 in de"


def test_a_delayed_run_starts_after_an_hour(page):
    page.run_snippet("delay=")
    assert page.run.status == "DELAYED"
    shift(timedelta(hours=1))
    drain()
    assert page.run.result() == "42 in en"


def test_reusing_an_id_returns_the_existing_run_even_after_it_has_finished(page):
    page.run_snippet("invoice-42")
    first = page.run
    drain()
    page.run_snippet("invoice-42")
    assert page.run == first == retrieve("invoice-42")
    assert drain() == 0


def test_a_deduplication_id_is_reserved_until_its_run_has_finished(page):
    page.run_snippet("deduplication_id")
    first = page.run
    page.run_snippet("deduplication_id")
    assert page.run == first
    drain()
    page.run_snippet("deduplication_id")
    assert page.run != first


def test_a_debounced_run_gets_the_arguments_of_the_last_call(page):
    page.run_snippet("debounce", language="de")
    first = page.run
    page.run_snippet("debounce", language="fr")
    assert page.run == first
    shift(60)
    drain()
    assert first.result() == "42 in fr"


def test_the_enqueue_many_and_enqueue_by_name_examples_work(page):
    page.run_snippet("enqueue_many", order_ids=[1, 2])
    page.run_snippet("enqueue_by_name")
    drain()
    assert [run.result() for run in [*page.runs, page.run]] == ["1 in fr", "2 in fr", "42 in en"]
