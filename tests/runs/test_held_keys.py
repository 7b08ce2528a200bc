"""A key holds until the code of its run has stopped, however the other runs are started."""

import re
from uuid import uuid4

import pytest
from django.db import connection, models
from django.db.models.functions import Now

from django_durable import Status, control, sleep, step, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import WorkflowStatus
from django_durable.payloads.model_rows import clean_key
from django_durable.runs.fingerprints import dump_call, iter_fingerprints
from django_durable.tasks import task
from django_durable.testing import advance, drain
from tests.support.commands import command
from tests.support.turns import claim
from tests.support.worker_jobs import enforce_deadlines, free_slot
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

done = []
failing = set()


@pytest.fixture(autouse=True)
def _nothing_done():
    done.clear()
    failing.clear()


@pytest.fixture
def bill(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "send_bill", task(unique=True)(send_bill))
    return send_bill


def send_bill(order_id):
    done.append(order_id)


def time_out(run_id):
    WorkflowStatus.objects.filter(pk=run_id).update(deadline=Now())
    enforce_deadlines()


def cancel_and_delete(run_id):
    control.cancel(run_id)
    control.delete(run_id)


@pytest.mark.parametrize("first", [None, "follow"])
@pytest.mark.parametrize("second", [None, "replace"])
@pytest.mark.parametrize("end", [control.cancel, time_out, cancel_and_delete])
def test_a_duplicate_waits_until_the_cancelled_code_has_stopped(bill, end, first, second):
    bill.using(on_duplicate=first).enqueue(7)
    (stopping,) = claim()
    end(stopping.id)
    duplicate = bill.using(on_duplicate=second).enqueue(order_id=7)
    bill.enqueue(8)
    advance(2)
    assert done == [8]
    assert control.Cause.TURN in [reason.cause for reason in control.why_waiting(duplicate.id)]
    free_slot(stopping.fence)
    advance(2)
    assert done == [8, 7]


@pytest.mark.parametrize("unique", [True, "{order_id.pk}", "{order_id.id}"])
def test_a_key_that_was_assigned_as_text_names_the_same_row(bill, unique):
    bill = bill.using(unique=unique)
    created = Customer.objects.create(id=uuid4().hex.upper())
    assert bill.enqueue(created).id == bill.enqueue(Customer.objects.get()).id


@pytest.mark.parametrize(
    ("field", "given", "loaded"),
    [
        (models.DecimalField(max_digits=5, decimal_places=2), "1.5", "1.50"),
        (models.DateTimeField(), "2027-01-01 12:00+02:00", "2027-01-01 10:00:00+00:00"),
    ],
)
def test_other_keys_are_written_as_the_database_returns_them(field, given, loaded):
    assert str(clean_key(field, given)) == loaded


def test_a_stored_hash_of_a_key_as_text_still_matches():
    customer = Customer.objects.create()
    text = dump_call(((customer,), {}))
    earlier = re.sub(r'{"[^"]+": ?"uuid", ?"[^"]+": ?("[^"]+")}', r"\1", text)
    assert earlier != text
    assert next(iter_fingerprints("job", earlier)) in iter_fingerprints("job", text)


@step
def save_plan(plan):
    if plan in failing:
        raise ConnectionError
    done.append(plan)


@workflow(ordered=True, limit_key="customer:7")
def set_plan(plan):
    save_plan(plan)


def retry_all():
    failing.clear()
    command("retry", "--status", "failed", "--noinput")
    drain()


def test_a_filter_skips_a_run_that_a_later_one_has_passed():
    failing.update(["basic", "team", "enterprise"])
    basic, *_ = set_plan.enqueue_many([((plan,), {}) for plan in ("basic", "pro", "team", "enterprise")])
    drain()
    retry_all()
    assert done == ["pro", "team", "enterprise"]
    control.retry(basic.id)
    drain()
    assert done[-1] == "basic"


def test_a_filter_skips_a_run_that_would_go_behind_a_later_one():
    failing.add("basic")
    set_plan.enqueue("basic")
    drain()
    set_plan.enqueue("pro")
    retry_all()
    assert done == ["pro"]


@step
def note(what):
    done.append(what)


@workflow(limit_key="customer:{customer}")
async def sync(customer):
    await note.acall(customer)


def enqueue_with_sql(job, **options):
    named = "".join(f", {name} => %s" for name in options)
    name = getattr(job, "module_path", None) or job.name
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT durable_enqueue(%s, args => '[7]'{named})", [name, *options.values()])
        run = control.handle(cursor.fetchone()[0])
    drain()
    return run


@pytest.mark.parametrize("key", ["deduplication_id", "limit_key"])
def test_a_run_of_the_sql_function_needs_the_keys_of_its_decorator(bill, key):
    job = sync if key == "limit_key" else bill
    with pytest.raises(InvalidOption, match=f"pass {key}"):
        enqueue_with_sql(job).result()
    assert done == []
    assert (enqueue_with_sql(job, **{key: "7"}).status, done) == (Status.SUCCEEDED, [7])


def test_a_run_of_the_sql_function_that_has_begun_survives_a_new_key():
    def body(customer):
        sleep(60)
        note(customer)

    run = enqueue_with_sql(workflow(name="later")(body))
    workflow(name="later", limit_key="all")(body)
    advance(61)
    assert (run.status, done) == (Status.SUCCEEDED, [7])


def test_a_template_may_name_an_item_that_has_a_dot():
    job = workflow(limit_key="{event[customer.id]}")(lambda event: None)
    assert job.enqueue({"customer.id": 7}).record.limit_key == "7"


def test_the_sql_function_cannot_start_an_ordered_run():
    with pytest.raises(InvalidOption, match="ordered=True"):
        enqueue_with_sql(set_plan, limit_key="customer:7").result()
    assert done == []
