"""Sending and executing single Celery tasks."""

import asyncio
import pickle
import re
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from importlib import import_module
from io import StringIO
from uuid import uuid4

import pytest
from celery import Task, group, signals
from celery.exceptions import Reject, TaskRevokedError, TimeLimitExceeded, WorkerLostError
from celery.exceptions import TimeoutError as CeleryTimeoutError
from django.core.management import call_command
from django.core.management.commands import flush
from django.core.management.sql import emit_post_migrate_signal
from django.db import transaction
from django.db.models.functions import Now
from django.utils import timezone, translation
from freezegun import freeze_time
from kombu import Exchange, Queue
from kombu.exceptions import ContentDisallowed

from django_durable import control, retrieve, step, workflow
from django_durable.exceptions import InvalidLimit, NeedsStep, NeedsWorkflow, StepTimeout
from django_durable.instrumentation import subscribe
from django_durable.models import Limit, WorkflowStatus
from django_durable.runs import caller_context
from django_durable.signals import workflow_enqueued
from django_durable.testing import drain, fail_step, shift
from django_durable.worker.maintenance.retention import Pruner
from django_durable.workflows.runtime.hooks import around_steps
from tests.contrib.celery import project
from tests.contrib.celery.project import add, calls, count_down, echo, fail, flaky
from tests.support.crashes import die


def runs(name):
    return WorkflowStatus.objects.filter(name=name)


def test_a_task_is_stored_as_a_run_with_the_same_name_and_id(app):
    result, by_name = add.delay(1, 2), app.send_task("add", kwargs={"first": 3, "second": 4})
    assert (result.state, retrieve(result.id).record.name) == ("PENDING", "add")
    drain()
    assert (result.get(), by_name.get(), retrieve(result.id).status) == (3, 7, "SUCCESS")


def test_a_task_sent_in_a_rolled_back_transaction_never_runs_and_its_queue_stays_usable():
    with transaction.atomic():
        echo.apply_async(["lost"], queue="mail")
        transaction.set_rollback(True)
    echo.apply_async(["sent"], queue="mail")
    drain("mail")
    assert calls == ["sent"]


@pytest.mark.parametrize("options", [{}, {"compression": "zlib"}], ids=str)
def test_uuid_datetime_decimal_and_bytes_arguments_keep_their_types(options):
    value = {"id": uuid4(), "at": datetime.now(UTC), "sum": Decimal("1.10"), "$": [b"\xff", "\0", 0.1]}
    result = echo.apply_async([value], **options)
    drain()
    assert result.get() == value


@pytest.mark.django_db(transaction=True)
def test_tasks_can_still_be_sent_after_a_rollback_or_flush_removes_their_queue(
    django_capture_on_commit_callbacks, django_assert_num_queries
):
    with transaction.atomic():
        with django_capture_on_commit_callbacks(execute=True):
            echo.delay("rolled back")
        transaction.set_rollback(True)
    echo.delay(1)
    drain()
    call_command(flush.Command(), interactive=False)
    echo.delay(2)
    drain()
    assert calls == [1, 2]
    with transaction.atomic(), django_assert_num_queries(1):
        echo.delay(3)


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("is_from_workflow", [False, True])
def test_a_queue_is_recreated_after_another_process_deletes_it(is_from_workflow, execute):
    def send(number):
        echo.apply_async([number], queue="mail")

    @workflow
    def sends(number):
        step(send)(number)

    call = sends.enqueue if is_from_workflow else send
    for number in (1, 2):
        call(number)
        drain()
        execute("DELETE FROM durable_queue WHERE name = 'mail'")
    assert calls == [1, 2]


def test_countdown_priority_and_expires_are_respected():
    echo.apply_async(["later"], countdown=60)
    expired = echo.apply_async(["expired"], countdown=60, expires=90)
    echo.apply_async(["low"], priority=1)
    echo.apply_async(["high"], priority=255)
    drain()
    assert calls == ["high", "low"]
    shift(100)
    drain()
    assert (calls[2:], expired.state) == (["later"], "REVOKED")


def test_routes_and_exchanges_choose_the_queue(new_app):
    feeds = Queue("feeds", Exchange("events", "topic"), routing_key="feed.#")
    app = new_app(task_queues=[Queue("celery"), feeds], task_routes={"mail.*": {"queue": "mail"}})
    sent = [app.send_task("mail.send"), app.send_task("x", exchange="events", routing_key="feed.news")]
    assert [retrieve(each.id).record.queue for each in sent] == ["mail", "feeds"]
    with app.connection() as connection:
        assert connection.default_channel.queue_declare("mail", passive=True).message_count == 1
    with pytest.raises(LookupError, match="No queue"):
        app.send_task("x", exchange="events", routing_key="weather")


def test_an_option_that_celery_does_not_know_can_have_any_value():
    result = echo.apply_async([1], origin_of_call=object())
    drain()
    assert result.get() == 1


def test_two_tasks_can_share_an_id():
    echo.apply_async([1], task_id="same")
    echo.apply_async([2], task_id="same")
    drain()
    assert calls == [1, 2]


def test_retrying_a_task_reuses_its_run_and_calls_the_on_retry_hook():
    result = flaky.delay(2)
    drain()
    assert (result.state, len(calls)) == ("RETRY", 2)
    for _ in range(2):
        shift(60)
        drain()
    assert (result.get(), runs("flaky").count()) == (2, 1)
    assert calls == ["__call__", ("on_retry", ConnectionError)] * 2 + ["__call__", ("on_success", 2)]


def test_a_task_that_exhausts_its_retries_fails_with_its_error_and_calls_on_failure_once():
    result = flaky.delay(9)
    for _ in range(4):
        drain()
        shift(60)
    for get in (result.get, retrieve(result.id).result):
        with pytest.raises(ConnectionError, match="no route"):
            get()
    assert calls.count(("on_failure", ConnectionError)) == 1


@pytest.mark.slow
def test_repeated_retries_with_new_arguments_keep_the_history_bounded(monkeypatch):
    monkeypatch.setattr(f"{project.ADAPTER}.executing.runs.RECORDED_ATTEMPTS", 3)
    result = count_down.delay(7)
    drain()
    assert (result.get(), runs("count_down").count()) == (7, 1)
    assert [each.name for each in retrieve(result.id).steps()].count("attempt") == 2


def test_a_retry_can_move_to_another_queue():
    result = count_down.delay(1, queue="slow")
    drain()
    assert (result.get(), {run.queue for run in runs("count_down")}) == (1, {"celery", "slow"})


def test_a_task_fails_if_it_exits_or_raises_reject_without_requeue():
    requeued, rejected, left = project.reject.delay(True), project.reject.delay(False), project.leave.delay()
    drain()
    shift(1)
    drain()
    assert requeued.state == "SUCCESS"
    assert (type(rejected.result), type(left.result)) == (Reject, WorkerLostError)
    assert retrieve(rejected.id).status == retrieve(left.id).status == "ERROR"


def test_a_task_without_acks_late_is_not_requeued_by_reject(monkeypatch):
    monkeypatch.setattr(project.reject, "acks_late", False)
    result = project.reject.delay(True)
    drain()
    assert (type(result.result), retrieve(result.id).status) == (Reject, "ERROR")


def test_a_task_that_raises_asyncio_cancelled_error_fails_with_worker_lost_error():
    result = project.leave.delay(is_cancelled=True)
    drain()
    assert isinstance(result.result, WorkerLostError)


def test_failure_hooks_get_the_arguments_of_the_attempt_that_timed_out(app):
    class Watched(Task):
        def on_failure(self, error, task_id, args, *_):
            calls.append((type(error), args, self.request.retries))

        def after_return(self, state, *_):
            calls.append(state)

    @app.task(name="export", base=Watched, bind=True, shared=False)
    def export(self, page):
        raise self.retry(args=[page + 1], countdown=60)

    from django_durable.contrib.celery.executing.attempts import make_attempt

    export.delay(1)
    drain()
    shift(60)
    with fail_step(make_attempt, StepTimeout("attempt", 1)):
        drain()
    assert calls == [(TimeLimitExceeded, [2], 1), "FAILURE"]


@pytest.mark.django_db(transaction=True)
def test_a_rate_limit_is_enforced_across_workers():
    for number in range(3):
        project.limited.delay(number)
    echo.delay("other")
    for _ in range(2):
        call_command("run_queues", "--burst", "--slots=1")
    assert calls == [0, "other"]
    shift(30)
    drain()
    assert (calls[2:], Limit.objects.get().key) == ([1], "celery:limited")


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_declared_limit_takes_precedence_over_the_rate_limit_of_a_task(settings):
    settings.DURABLE = {"LIMITS": {"celery:limited": {"rate_limit": 2, "rate_period": 60}}}
    for number in range(3):
        project.limited.delay(number)
    call_command("run_queues", "--burst", "--slots=1")
    assert calls == [0, 1]


@pytest.mark.slow
@pytest.mark.parametrize(("before", "after"), [(None, "9/s"), ("9/s", None), ("9/s", "99/s")])
def test_a_deploy_can_change_the_rate_limit_of_a_task_that_is_retrying(monkeypatch, before, after):
    monkeypatch.setattr(flaky, "rate_limit", before)
    result = flaky.delay(1)
    drain()
    monkeypatch.setattr(flaky, "rate_limit", after)
    call_command("durable_replay", "--unfinished")
    shift(60)
    drain()
    assert result.get() == 1


@pytest.mark.django_db(transaction=True)
def test_task_state_reflects_progress_updates_and_is_pending_if_the_result_was_discarded():
    project.report_progress.delay()
    ignored, forgotten = add.apply_async([1, 2], ignore_result=True), add.delay(1, 2)
    drain()
    forgotten.forget()
    assert calls == [("PROGRESS", {"done": 1})]
    assert (ignored.state, retrieve(ignored.id).result(), forgotten.state) == ("PENDING", None, "PENDING")


def test_results_and_successful_runs_expire(app):
    from django_durable.contrib.celery.models import Result

    done, failed = add.delay(1, 2), fail.delay()
    drain()
    assert Result.objects.filter(expires_at__gt=Now() + timedelta(hours=23)).count() == 2
    Result.objects.update(expires_at=Now() - timedelta(seconds=1))
    assert done.state == "PENDING"
    app.send_task("celery.backend_cleanup")
    drain()
    assert not Result.objects.filter(expires_at__lt=Now()).exists()
    WorkflowStatus.objects.update(completed_at=Now() - timedelta(hours=25))
    Pruner("default", {}).run_once()
    assert [run.id for run in WorkflowStatus.objects.all()] == [failed.id]


@pytest.mark.parametrize(
    ("signature", "timeout"),
    [
        (add.s(1, 2), None),
        (add.s(1, 2), 3600),
        (group(add.s(1, 2), add.s(3, 4)), 3600),
        (add.s(1, 2) | add.s(3), 0.01),
    ],
    ids=["no timeout", "task", "group", "chain"],
)
def test_waiting_for_an_uncommitted_task_times_out_and_keeps_the_task(signature, timeout):
    result = signature.delay()
    with pytest.raises(RuntimeError, match="inside a transaction") as raised:
        result.get(timeout)
    assert isinstance(raised.value, CeleryTimeoutError)
    drain()
    assert result.successful()


@pytest.mark.slow
@pytest.mark.parametrize("today", ["2020-06-01", "2120-06-01"])
def test_a_frozen_clock_has_no_effect_on_countdown_and_expires(today):
    with freeze_time(today, tick=True):
        echo.apply_async(["countdown"], countdown=3600)
        echo.apply_async(["expires"], expires=3600)
        echo.apply_async(["expired"], countdown=3600, expires=4000)
        drain()
        assert calls == ["expires"]
        shift(timedelta(hours=2))
        drain()
    assert calls == ["expires", "countdown"]


def test_a_revoked_task_does_not_run_until_an_operator_resumes_it():
    revoked = []
    signals.task_revoked.connect(receiver := lambda request, **_: revoked.append(request.id))
    queued, retrying = echo.delay("queued"), flaky.delay(1)
    queued.revoke()
    assert queued.state == "REVOKED"
    drain()
    retrying.revoke()
    shift(60)
    drain()
    signals.task_revoked.disconnect(receiver)
    assert revoked == [queued.id, retrying.id]
    assert calls == ["__call__", ("on_retry", ConnectionError)]
    control.resume(queued.id)
    drain()
    assert calls[-1] == "queued"


def test_revoke_supports_the_wait_and_reply_options(app):
    result = echo.delay(1)
    result.revoke(wait=True)
    assert result.state == "REVOKED"
    (reply,) = app.control.revoke("other", reply=True)
    assert [list(answer) for answer in reply.values()] == [["ok"]]


def test_revoking_no_id_or_an_unknown_one_is_not_an_error(app, caplog):
    app.control.revoke(["", None, "unknown"])
    assert (app.AsyncResult("unknown").state, caplog.text) == ("REVOKED", "")


def test_terminating_a_task_cancels_its_run_and_warns_if_it_has_no_time_limit(app, caplog):
    @app.task(name="stubborn", bind=True, shared=False)
    def stubborn(self):
        app.control.revoke(self.request.id, terminate=True)

    result = stubborn.delay()
    drain()
    assert retrieve(result.id).status == "CANCELLED"
    assert "Give it a time_limit" in caplog.text


def test_the_task_revoked_signal_says_whether_the_task_was_running(app):
    @app.task(name="interrupted", bind=True, shared=False)
    def interrupted(self):
        app.control.revoke(self.request.id, terminate=True)

    seen = {}
    signals.task_revoked.connect(
        receiver := lambda request, terminated, **_: seen.update({request.id: terminated})
    )
    queued, running = echo.delay(1), interrupted.delay()
    queued.revoke(terminate=True)
    drain()
    signals.task_revoked.disconnect(receiver)
    assert seen == {queued.id: False, running.id: True}


def test_get_raises_task_revoked_after_the_run_is_cancelled():
    result = echo.delay(1)
    control.cancel(result.id)
    drain()
    with pytest.raises(TaskRevokedError):
        result.get()


def test_an_unregistered_task_waits_and_its_admin_page_says_why(app, admin_client):
    result = app.send_task("not.deployed.yet")
    drain()
    assert (result.state, retrieve(result.id).status) == ("PENDING", "DELAYED")
    page = admin_client.get(f"/admin/durable/workflowstatus/{result.id}/change/").text
    assert "No worker has the code" in page
    control.cancel(result.id)
    drain()
    assert result.state == "REVOKED"


def test_the_admin_shows_arguments_attempts_and_errors(admin_client):
    result = flaky.delay(failures=1)
    drain()
    page = admin_client.get(f"/admin/durable/workflowstatus/{result.id}/change/").text
    for text in ("flaky", "{&quot;failures&quot;: 1}", "attempt", "ConnectionError: no route"):
        assert text in page


def test_the_admin_numbers_the_attempts_consecutively(admin_client):
    result = flaky.delay(failures=2)
    for _ in range(3):
        drain()
        shift(60)
    page = admin_client.get(f"/admin/durable/workflowstatus/{result.id}/change/").text
    assert re.findall(r'durable-number">(\d+)', page) == ["1", "2", "3"]
    assert "redacted" not in page
    assert "envelope" not in page


def test_the_admin_speaks_of_a_task_even_if_it_is_not_registered(app, admin_client):
    for result in (flaky.delay(failures=1), app.send_task("not.deployed.yet")):
        page = admin_client.get(f"/admin/durable/workflowstatus/{result.id}/change/").text
        assert "Pause task" in page
        assert "No steps" not in page
        assert "Send a message" not in page


def note_unpickling():
    calls.append("unpickled")
    return "parcel"


class Noted:
    def __reduce__(self):
        return note_unpickling, ()


def test_arguments_are_unpickled_only_on_execution_and_only_if_pickle_is_accepted(app, admin_client):
    assert pickle.loads(pickle.dumps(Noted())) == "parcel"
    calls.clear()
    refused = echo.apply_async([Noted()], serializer="pickle")
    cancelled = echo.apply_async([Noted()], serializer="pickle")
    cancelled.revoke()
    drain()
    assert isinstance(refused.result, ContentDisallowed)
    assert set(runs("celery.report_ending").values_list("status", flat=True)) == {"SUCCESS"}
    app.conf.accept_content = ["json", "pickle"]
    page = admin_client.get(f"/admin/durable/workflowstatus/{refused.id}/change/").text
    call_command("durable_runs", "show", refused.id)
    assert "ContentDisallowed" in page
    assert calls == []
    control.retry(refused.id)
    drain()
    assert calls == ["unpickled", "parcel"]


def test_task_always_eager_runs_a_task_without_a_database_query(app, django_assert_num_queries):
    app.conf.task_always_eager = True
    with django_assert_num_queries(0):
        assert add.delay(1, 2).get() == 3


def test_workflows_and_celery_tasks_enqueue_each_other(app):
    @workflow
    def second(value):
        calls.append(value)

    @app.task(name="bridge", shared=False)
    def bridge(value):
        second.enqueue(value)

    @step(atomic=True)
    def send():
        bridge.delay("from a step")

    @workflow
    def first():
        send()

    run = first.enqueue()
    drain(replay=False)
    assert (run.status, calls) == ("SUCCESS", ["from a step"])


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("options", [{}, {"countdown": 60}, {"task_id": "reminder"}])
def test_a_workflow_function_that_sends_a_task_is_refused_at_once(options, is_async):
    def onboard():
        echo.apply_async([1], **options)

    async def aonboard():
        onboard()

    run = workflow(aonboard if is_async else onboard).enqueue()
    drain()
    line = onboard.__code__.co_firstlineno + 1
    with pytest.raises(NeedsStep, match=rf"sent a Celery task outside a step \(.*test_tasks\.py:{line}\)"):
        run.result(timeout=0)
    assert not control.list_workflows(name=echo.name)


@pytest.mark.django_db(transaction=True)
def test_async_code_can_send_a_task_and_read_its_state():
    async def view():
        result = echo.delay(1)
        return result, result.state

    result, state = asyncio.run(view())
    drain()
    assert (state, result.get()) == ("PENDING", 1)


def test_a_task_awaiting_retry_is_listed_as_retrying_and_can_be_started_early(admin_client):
    with recording_step_failures() as failures:
        result = flaky.delay(2)
        drain()
    assert ([run.id for run in control.list_workflows(status="retrying")], failures) == ([result.id], [60])
    assert "Retry now" in admin_client.get(f"/admin/durable/workflowstatus/{result.id}/change/").text
    call_command("durable_runs", "show", result.id, stdout=(shown := StringIO()))
    assert "ConnectionError: no route" in shown.getvalue()
    assert "failed, retried" in shown.getvalue()
    for _ in range(2):
        control.set_delay(result.id, delay=0)
        drain()
    assert result.get() == 2


@contextmanager
def recording_step_failures():
    """Collect the delays after the failed attempts that metrics and logs are told about."""
    delays = []
    unsubscribe = subscribe(
        lambda span: span.name == "step.failed" and delays.append(round(span.facts["next_in"], -1))
    )
    try:
        yield delays
    finally:
        unsubscribe()


def test_a_crash_does_not_skip_the_countdown_of_a_retry(monkeypatch):
    monkeypatch.setattr("django_durable.workflows.steps.self_recording.report", die)
    result = flaky.delay(1)
    drain()
    assert (result.state, retrieve(result.id).status) == ("RETRY", "DELAYED")
    control.set_delay(result.id, delay=0)
    drain()
    assert result.get() == 1


@pytest.mark.slow
@pytest.mark.parametrize("countdown", [0, 0.01])
def test_a_retrying_task_goes_behind_the_tasks_that_are_already_queued(app, monkeypatch, countdown):
    @app.task(name=f"poll_{countdown}", bind=True, shared=False)
    def poll(self, countdown):
        if len(calls) < 3:
            raise self.retry(countdown=countdown)
        return self.request.retries

    monkeypatch.setattr("django_durable.testing.draining.SLOTS", 1)
    result = poll.delay(countdown)
    for number in range(3):
        echo.delay(number)
    drain()
    assert result.get() == 1


def test_a_task_starts_with_the_default_time_zone_and_language(app, settings):
    @app.task(name="locale", shared=False)
    def locale():
        calls.append((timezone.get_current_timezone_name(), translation.get_language()))

    with timezone.override("Pacific/Auckland"), translation.override("de"):
        sent = retrieve(locale.delay().id)
        # Version 0.4.0 stored both with the run.
        import_module(f"{project.ADAPTER}.executing.runs").declare("locale").enqueue(**sent.arguments())
        drain()
    assert calls == [(settings.TIME_ZONE, settings.LANGUAGE_CODE)] * 2


def test_the_shadow_option_is_stored_as_a_searchable_attribute_of_the_run():
    result = echo.apply_async([1], shadow="greeting")
    assert [run.id for run in control.list_workflows(attributes={"shadow": "greeting"})] == [result.id]


def test_drain_runs_a_task_with_a_time_limit_in_the_test_process():
    echo.apply_async([1], time_limit=60)
    drain()
    assert calls == [1]


@pytest.mark.django_db(transaction=True)
def test_a_time_limit_is_ignored_with_a_warning_if_the_platform_cannot_fork(monkeypatch, caplog):
    monkeypatch.setattr("django_durable.contrib.integration.can_fork", lambda: False)
    echo.apply_async([1], time_limit=61)
    call_command("run_queues", "--burst")
    assert (calls, "time limits are ignored" in caplog.text) == ([1], True)


def test_a_task_continues_the_trace_in_which_it_was_sent(new_app, settings, monkeypatch, request):
    trace = pytest.importorskip("opentelemetry.trace")
    provider = pytest.importorskip("opentelemetry.sdk.trace").TracerProvider()
    monkeypatch.setattr(trace, "get_tracer", provider.get_tracer)
    settings.DURABLE = {"CONTEXT": ["django_durable.tracing.TraceContext"]}
    request.addfinalizer(forget_tracing)

    @new_app().task(name="read_trace", shared=False)
    def read_trace():
        return trace.get_current_span().get_span_context().trace_id

    with provider.get_tracer("shop").start_as_current_span("POST /orders") as span:
        result = read_trace.delay()
    drain()
    assert result.get() == span.get_span_context().trace_id


def forget_tracing():
    around_steps.clear()
    workflow_enqueued.disconnect(dispatch_uid="django_durable.tracing")
    caller_context._load_hook.cache_clear()


@pytest.mark.parametrize("needs", [None, "undo", "key"])
def test_a_task_can_call_a_step_unless_that_needs_a_record(app, needs):
    steps = {
        None: step(name="plain")(lambda: calls.append("step")),
        "undo": step(name="reserve", undo=step(name="release")(lambda: None))(lambda: calls.append("step")),
        "key": step(name="charge")(lambda idempotency_key: calls.append("step")),
    }

    @app.task(name=f"use_{needs}", shared=False, autoretry_for=(Exception,), default_retry_delay=0)
    def use_step():
        calls.append("task")
        steps[needs]()

    result = use_step.delay()
    drain()
    if needs is None:
        assert (result.state, calls) == ("SUCCESS", ["task", "step"])
    else:
        assert (result.state, calls) == ("FAILURE", ["task"])
        with pytest.raises(NeedsWorkflow, match=f"task '.*use_{needs}' called .*test_tasks.py"):
            retrieve(result.id).result()


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_only_migrate_changes_the_limit_of_a_tasks_rate(monkeypatch, caplog):
    call_command("run_queues", "--burst", "--slots=1")
    with pytest.raises(InvalidLimit, match=r"declared in @task\(rate_limit"):
        Limit.objects.set("celery:limited", rate_limit=9)
    monkeypatch.setattr(project.limited, "rate_limit", "5/s")
    call_command("run_queues", "--burst", "--slots=1")
    assert (Limit.objects.get().max_starts, "rate limit from 1 to 5" in caplog.text) == (1, True)
    emit_post_migrate_signal(verbosity=0, interactive=False, db="default", plan=[])
    assert Limit.objects.get().max_starts == 5
