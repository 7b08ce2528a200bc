"""The errors for common beginners' mistakes say how to fix them."""

import asyncio
import logging
from types import ModuleType

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import ProgrammingError, connection, connections, transaction

from django_durable import control, gather, recv, send, step, wait_first, workflow
from django_durable.exceptions import (
    AwaitNeeded,
    InsideTransaction,
    InvalidIdentifier,
    InvalidLimit,
    InvalidOption,
    OutsideWorkflow,
    PayloadTooLarge,
    UnexpectedStep,
    UnknownWorkflow,
    WorkflowCancelled,
    WorkflowNotFound,
)
from django_durable.models import Queue
from django_durable.testing import drain
from django_durable.workflows.calls import results


@workflow(name="messages.pack")
def pack(*items):
    return items


@step
def label():
    recv("address")


@workflow(name="messages.labels")
def labels():
    label()


def test_calling_a_workflow_directly_raises_an_error_that_suggests_enqueue_and_call():
    with pytest.raises(OutsideWorkflow, match=r"pack\.enqueue\(\).*pack\.call\(\)"):
        pack(1, 2)


@pytest.mark.django_db
def test_the_error_for_a_wait_inside_a_step_says_to_move_it_between_steps():
    run = labels.enqueue()
    drain()
    with pytest.raises(OutsideWorkflow, match=r"step 'label'.* between two steps"):
        run.result()


@pytest.mark.parametrize(
    ("call", "instead"), [("delay", r"enqueue\(\)"), ("apply_async", r"using\(…\)\.enqueue\(\)")]
)
def test_delay_and_apply_async_raise_errors_that_suggest_enqueue(call, instead):
    with pytest.raises(AttributeError, match=f"{call}.*{instead}"):
        getattr(pack, call)
    with pytest.raises(AttributeError, match="@workflow"):
        getattr(label, call)
    assert not hasattr(pack, "nothing")
    assert not hasattr(label, "nothing")


def test_passing_an_option_as_a_workflow_argument_raises_an_error_that_suggests_the_using_method():
    with pytest.raises(TypeError, match=r"\.using\(priority=…\)\.enqueue"):
        workflow(name="messages.one")(lambda item: None).enqueue(1, priority=3)


@pytest.mark.parametrize(
    ("declare", "meant"),
    [
        (lambda: step(retries=3), "max_attempts"),
        (lambda: workflow(max_retries=3), "max_attempts"),
        (lambda: step(time_limit=3), "timeout"),
        (lambda: workflow(priorty=3), "priority"),
        (lambda: pack.using(countdown=3), "delay"),
        (lambda: control.list_workflows(state="ERROR"), "status"),
        (lambda: Queue.objects.set("q", max_running=3), "concurrency"),
    ],
)
def test_a_misspelled_option_gets_a_suggestion(declare, meant):
    with pytest.raises((TypeError, InvalidLimit, InvalidOption), match=f"did you mean '{meant}'"):
        declare()


@pytest.mark.parametrize(
    ("option", "place"), [("cron", "@schedule"), ("rate_limit", "QUEUES"), ("concurrency", "limit_key")]
)
def test_the_error_for_a_misplaced_option_says_where_it_belongs(option, place):
    with pytest.raises(TypeError, match=place):
        workflow(**{option: 5})


@pytest.mark.django_db
def test_the_error_for_an_enqueue_without_tables_suggests_migrate():
    with connection.cursor() as cursor:
        cursor.execute("ALTER TABLE durable_workflow_status RENAME TO elsewhere")
    with pytest.raises(ProgrammingError) as raised:
        pack.enqueue(1)
    assert "manage.py migrate" in raised.value.__notes__[0]


def test_a_method_cannot_be_a_workflow():
    with pytest.raises(TypeError, match="move it out of the class"):

        class Order:
            @workflow
            def pack(self): ...


@pytest.mark.django_db
def test_gather_and_wait_first_explain_that_each_argument_must_be_a_run():
    run = pack.enqueue(1)
    for call in (gather, wait_first):
        with pytest.raises(InvalidIdentifier, match=r"put a \* before the list"):
            call([run, run])
        with pytest.raises(InvalidIdentifier, match="results"):
            call(run, 5)
    with pytest.raises(WorkflowNotFound, match="results"):
        gather("edited")


@pytest.mark.django_db
def test_waiting_for_a_result_in_a_transaction_raises_an_error_that_mentions_drain():
    run = pack.enqueue(1)
    with pytest.raises(InsideTransaction, match=r"drain\(\).*ATOMIC_REQUESTS"):
        run.result()
    with transaction.atomic(), pytest.raises(InsideTransaction, match=r"drain\(\)"):
        gather(run)


def test_the_error_for_a_blocking_call_in_async_code_suggests_the_async_version():
    async def view():
        pack.enqueue(1)

    with pytest.raises(AwaitNeeded, match=r"enqueue\(\) would block .* `await aenqueue"):
        asyncio.run(view())


def test_errors_for_missing_and_changed_code_say_how_to_rescue_the_runs():
    assert "restart the process" in str(UnknownWorkflow("shop.old"))
    assert "aliases=['shop.old']" in str(UnknownWorkflow("shop.old"))
    assert "old code" in str(UnexpectedStep("shop.old", 1, "a", "b"))
    assert "patch()" in str(UnexpectedStep("shop.old", 1, "a", "b"))


def test_an_error_about_a_huge_id_is_short():
    assert len(str(WorkflowNotFound("x" * 10_000_000))) < 400


@pytest.mark.django_db(transaction=True)
def test_waiting_for_a_result_without_a_worker_logs_a_warning(caplog, monkeypatch):
    monkeypatch.setattr(results, "SILENT_FOR", 0.0)
    with pytest.raises(TimeoutError):
        pack.enqueue(1).result(timeout=0.1)
    (record,) = [record for record in caplog.records if record.levelno == logging.WARNING]
    assert "worker" in record.message
    assert "run_queues" in record.message


@pytest.mark.django_db
def test_sending_a_message_to_a_finished_run_logs_a_warning(caplog):
    run = pack.using(id="messages-1").enqueue(1)
    pack.using(id="messages-1").enqueue(1)
    assert caplog.messages == []
    pack.using(id="messages-1").enqueue(2)
    drain()
    caplog.clear()
    send(run, "late", "address")
    (warning,) = caplog.messages
    assert "messages-1, whose status is SUCCESS" in warning


@pytest.mark.django_db
def test_reusing_an_id_with_different_arguments_logs_a_warning(caplog):
    pack.using(id="messages-2").enqueue(1)
    pack.using(id="messages-2").enqueue(2)
    (warning,) = caplog.messages
    assert "'messages-2' already exists with other arguments" in warning


@pytest.mark.django_db
@pytest.mark.parametrize(("typed", "meant"), [("defualt", "default"), ("mials", "mails"), ("video", None)])
def test_a_misspelled_queue_gets_a_suggestion(caplog, typed, meant):
    Queue.objects.set("mails")
    run = pack.using(queue=typed).enqueue()
    (warning,) = caplog.messages
    for text in (warning, control.why_waiting(run.id)[0].text):
        assert (f"'{meant}'" in text) if meant else ("you mean" not in text)


def test_the_error_for_a_huge_payload_reports_its_size_as_a_lower_bound():
    with pytest.raises(PayloadTooLarge, match="at least"):
        pack.enqueue(("x" * 2**20,) * 64)


@pytest.mark.django_db
def test_an_enqueue_with_psycopg2_says_what_to_install(monkeypatch):
    with monkeypatch.context() as patched:
        patched.setattr(connection, "Database", ModuleType("psycopg2"))
        with pytest.raises(ImproperlyConfigured, match="pip install 'psycopg"):
            pack.enqueue()


@pytest.mark.django_db
def test_a_long_cancel_reason_is_truncated_in_the_middle():
    run = pack.enqueue(1)
    run.cancel("begin" + "x" * 9_000_000 + "end")
    with pytest.raises(WorkflowCancelled, match=r"(?s)begin.*end") as caught:
        run.result()
    assert len(caught.value.reason) < 11_000


def test_run_attributes_with_too_many_nested_values_are_rejected():
    value = []
    for _ in range(30):
        value = [value, value]
    with pytest.raises(InvalidOption, match="more than 100000 values"):
        pack.using(attributes={"a": value})


def test_a_boolean_filter_refuses_a_string():
    with pytest.raises(InvalidOption, match=r"has_parent.*'false'"):
        control.list_workflows(has_parent="false")


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize(
    "enqueue", [lambda: pack.enqueue(1), lambda: pack.enqueue_many([((1,), {})])], ids=["one", "many"]
)
def test_an_enqueue_inside_a_transaction_of_another_database_logs_a_warning(caplog, monkeypatch, enqueue):
    monkeypatch.setitem(connections.settings, "apart", dict(connections["default"].settings_dict))
    connections["apart"].in_atomic_block = True  # pytest-django lets nobody open it
    try:
        enqueue()
    finally:
        del connections["apart"]
    (warning,) = caplog.messages
    assert "'apart'" in warning
    assert "'default'" in warning
