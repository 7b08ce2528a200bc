from unittest.mock import Mock

import pytest
from django.apps import apps
from django.contrib.admin import AdminSite, ModelAdmin
from django.db import connection

from django_durable import Status, control, step, workflow
from django_durable.admin import RunsPanel
from django_durable.exceptions import TransitionRefused
from django_durable.testing import drain, fail_step

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page, monkeypatch):
    """The page, with its model as part of an installed app."""
    suppliers, catalog = Mock(), Mock()
    suppliers.price_list.return_value, catalog.update.return_value = "prices", "saved"
    config = apps.get_app_config("sessions")
    with monkeypatch.context() as patch:
        patch.setattr(apps, "get_containing_app_config", lambda name: config)
        page = load_page("production/managing.md", suppliers=suppliers, catalog=catalog)
    yield page
    del config.models["order"]
    apps.clear_cache()


@pytest.fixture
def finished(page):
    run = page.import_prices.enqueue("acme")
    drain()
    return run


@pytest.fixture
def failed(page):
    with fail_step(page.save, OSError("disk full")):
        run = page.import_prices.enqueue("acme")
        drain()
    assert run.status == "ERROR"
    return run


def calls(page):
    return page.suppliers.price_list.call_count, page.catalog.update.call_count


def test_a_retry_repeats_only_the_failed_step(page, failed):
    page.run_snippet("run.retry()", run_id=failed.id)
    drain()
    assert (failed.result(), calls(page)) == ("saved", (1, 1))


def test_a_cancelled_run_can_be_resumed(page):
    page.run_snippet("run.cancel(", run=page.import_prices.enqueue("acme"))
    assert (page.run.status, drain()) == ("CANCELLED", 0)
    page.run_snippet("run.resume()")
    drain()
    assert page.run.result() == "saved"


def test_a_rewind_repeats_the_steps_from_the_chosen_one(page, finished):
    page.catalog.update.return_value = "fixed"
    page.run_snippet("run.rewind(", run=finished)
    drain()
    assert (finished.result(), calls(page)) == ("fixed", (1, 2))


def test_a_fork_leaves_the_original_alone_and_starts_at_the_first_step_by_default(page, finished):
    page.catalog.update.return_value = "fixed"
    page.run_snippet("run.fork(", run=finished)
    drain()
    assert (finished.result(), page.copy.result(), calls(page)) == ("saved", "fixed", (1, 2))
    finished.fork()
    drain()
    assert calls(page) == (2, 3)


def test_a_rewind_keeps_the_idempotency_key_and_a_fork_does_not(db):
    keys = []

    @step
    def charge(*, idempotency_key):
        keys.append(idempotency_key)

    @workflow
    def pay():
        charge()

    run = pay.enqueue()
    drain()
    run.rewind(to_step=1)
    drain()
    run.fork()
    drain()
    assert keys[0] == keys[1] != keys[2]


def test_a_bulk_action_skips_runs_whose_status_does_not_allow_it(page, finished, failed):
    assert control.retry(control.list_workflows()) == [failed.id]
    assert control.cancel([finished.id, failed.id]) == [failed.id]
    with pytest.raises(TransitionRefused):
        finished.cancel()


def test_the_example_lists_the_steps_of_a_run(page, failed, capsys):
    page.run_snippet("run.steps()", run=failed)
    assert capsys.readouterr().out == "1 download prices\n2 save failed\n"
    assert [call.number for call in control.steps(failed.id)] == [1, 2]
    assert control.events(failed.id) == {}


def test_the_examples_filter_and_count_runs(page, finished):
    page.import_prices.using(attributes={"country": "fr"}).enqueue("other")
    page.run_snippet("attributes=")
    assert [run.attributes for run in page.pending] == [{"country": "de"}]
    assert control.counts(name=page.import_prices.name) == {Status.QUEUED: 2, Status.SUCCEEDED: 1}
    assert list(control.counts(status="succeeded", by="completed_hour").values()) == [1]
    assert control.counts(status="ENQUEUED", by="queue") == {"default": 2}


def test_a_paused_queue_starts_nothing(page):
    control.pause("default")
    page.import_prices.enqueue("acme")
    (queue,) = control.queues()
    assert (queue.name, queue.waiting, queue.is_paused, drain()) == ("default", 1, True, 0)
    control.unpause("default")
    assert drain() == 1


def test_an_order_lists_its_runs_and_deleting_it_cancels_them(page, admin_user, rf):
    with connection.schema_editor() as editor:
        editor.create_model(page.Order)
    order = page.Order.objects.create()
    page.run_snippet("using(about=user)", order=order, user=admin_user, control=control)
    assert list(page.unfinished) == page.users_runs != []
    assert not page.troubled

    class OrderAdmin(RunsPanel, ModelAdmin):
        pass

    request = rf.get("/")
    request.user = admin_user
    response = OrderAdmin(page.Order, AdminSite()).change_view(request, str(order.pk))
    assert [run["name"] for run in response.context_data["durable_panels"][0]["runs"]] == [page.fulfil.name]

    page.Order.objects.all().delete()
    assert order.runs.get().status == Status.CANCELLED
