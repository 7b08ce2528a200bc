import re
from collections import defaultdict
from unittest.mock import Mock

import pytest

from django_durable import Status, decorators, retrieve
from django_durable.exceptions import Deduplicated, NeedsWorkflow
from django_durable.tasks import declaration
from django_durable.testing import advance, drain
from tests.docs.page import DOCS
from tests.support.declarations import undeclare

pytestmark = pytest.mark.slow

TASK, WORKFLOW = 1, 2  # the columns of the table


@pytest.fixture
def page(load_page):
    return load_page("task-or-workflow.md", search=Mock(), payments=Mock(), carriers=Mock())


def read_table(column):
    """Return the names in a column by where they are used: "decorator", "using" or "object"."""
    names, heading = defaultdict(set), ""
    first_section = (DOCS / "reference/api/options.md").read_text().partition("\n## ")[0]
    for row in re.findall(r"^\| (.+)", first_section, re.MULTILINE):
        cells = row.split("|")
        if row.startswith("**"):
            heading = cells[0]
        exception = cells[column].rpartition(":")[0]
        for place in re.findall("decorator|using|object", exception or heading):
            names[place].update(re.findall(r"`(\w+)(?:\(\))?`", cells[column]))
    return names


def test_the_table_lists_exactly_the_options_of_a_task():
    names = read_table(TASK)
    assert names["decorator"] == {*declaration.DecoratorOptions.__annotations__, "backend", "takes_context"}
    assert names["using"] == set(declaration.UsingOptions.__annotations__)


def test_the_table_lists_exactly_the_options_of_a_workflow():
    names = read_table(WORKFLOW)
    assert names["decorator"] == set(decorators.WORKFLOW_OPTIONS)
    assert names["using"] == set(decorators.UsingOptions.__annotations__)


def test_results_and_handles_have_the_members_in_the_table(page):
    assert set() < read_table(TASK)["object"] <= set(dir(page.index_product.enqueue(7)))
    assert set() < read_table(WORKFLOW)["object"] <= set(dir(page.fulfil.enqueue(7)))


def test_the_workflow_retries_only_the_booking(page):
    page.carriers.book.side_effect = [ConnectionError, None]
    run = page.fulfil.enqueue(7)
    advance(60)
    assert (run.status, page.payments.charge.call_count) == (Status.SUCCEEDED, 1)


def test_a_duplicate_task_returns_the_existing_result_but_a_duplicate_workflow_raises(page):
    index, fulfil = page.index_product.using(unique=True), page.fulfil.using(deduplication_id="7")
    assert index.enqueue(7).id == index.enqueue(7).id
    fulfil.enqueue(7)
    with pytest.raises(Deduplicated):
        fulfil.enqueue(7)


def test_a_task_is_cancelled_through_its_handle(page):
    result = page.index_product.enqueue(7)
    retrieve(result.id).cancel()
    assert retrieve(result.id).status == Status.CANCELLED


def test_a_retry_option_of_the_decorator_is_refused_by_using(page):
    with pytest.raises(TypeError, match="interval"):
        page.index_product.using(interval=500)


GROWN = """
# shop/tasks.py
from django_durable import sleep, step, workflow
from django_durable.tasks import task


class Carrier:
    @step
    def quote(self, parcel):
        return parcel


@task
def ask(parcel):
    return Carrier().quote.call(parcel)


@{decorator}
def ask_later(parcel):
    sleep(60)
    return Carrier().quote(parcel)
"""


def test_a_task_can_use_call_on_a_step_that_is_a_method(load_code):
    result = load_code(GROWN.format(decorator="task")).ask.enqueue(7)
    drain(raise_errors=True)
    assert retrieve(result.id).result() == 7


def test_the_runs_of_a_task_finish_once_it_is_declared_as_a_workflow(load_code):
    ask_later = load_code(GROWN.format(decorator="task")).ask_later
    failed = retrieve(ask_later.enqueue(1).id)
    drain()
    with pytest.raises(NeedsWorkflow):
        failed.result()
    queued = retrieve(ask_later.enqueue(2).id)

    undeclare("shop.tasks.ask_later")
    load_code(GROWN.format(decorator="workflow"))
    failed.retry()
    advance(60, raise_errors=True)
    assert (failed.result(), queued.result()) == (1, 2)
