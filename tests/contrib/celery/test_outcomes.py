"""A task's run, result, errbacks and following tasks all agree on the outcome of each attempt."""

import logging
import os
import sys
from contextlib import suppress
from datetime import timedelta
from functools import partial
from itertools import count

import pytest
from celery import chord, signals
from celery.exceptions import Ignore, SoftTimeLimitExceeded, TimeLimitExceeded, WorkerLostError
from django.core.management import call_command
from django.db import DataError, Error, OperationalError, connection, transaction
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from django_durable import control, health, retrieve, step, uuid4, workflow
from django_durable.core.retry import Backoff
from django_durable.exceptions import StepProcessDied, StepTimeout, UnknownSerialization
from django_durable.testing import advance, crash_at, drain, fail_step, shift
from tests.contrib.celery.project import Hooked, add, calls, echo, fail, total
from tests.stages import usually_only
from tests.support.commands import command
from tests.support.crashes import die
from tests.support.lenient_runs import make_lenient

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

commits = pytest.mark.django_db(transaction=True)
DEATH, TIMEOUT = StepProcessDied("attempt", -9), StepTimeout("attempt", 1)


@pytest.fixture
def task(app):
    """Declare a task for this test only."""
    before = set(app.tasks)
    yield lambda **options: app.task(shared=False, lazy=False, **options)
    for name in set(app.tasks) - before:
        app.tasks.unregister(name)


@pytest.fixture
def once(request):
    """Call a function the next time that a signal is sent."""

    def connect(signal, function):
        def receive(**_):
            signal.disconnect(receive)
            function()

        signal.connect(receive, weak=False)
        request.addfinalizer(lambda: signal.disconnect(receive))

    return connect


@pytest.fixture
def attempt_step():
    from django_durable.contrib.celery.executing.attempts import make_attempt

    return make_attempt


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch):
    monkeypatch.setattr("django_durable.database.retry.LOSS_BACKOFF", Backoff(0.001, 0.001))
    monkeypatch.setattr("django_durable.contrib.celery.executing.redelivery.BACKOFF", Backoff(0.001, 0.001))


def lose_connection():
    connection.ensure_connection()
    with suppress(connection.Database.OperationalError):
        connection.connection.execute("SELECT pg_terminate_backend(pg_backend_pid())")


def place_order(charge):
    """Send a chain with an errback, and return the result of its first task."""
    return (charge.si() | echo.si("ship")).on_error(echo.si("refund")).delay().parent


def get_states(result):
    return result.state, retrieve(result.id).status


CANVASES = {
    "chain": (lambda: echo.si(1) | echo.si("body"), [1, "body"]),
    "chord": (lambda: chord([echo.s(1), echo.s(2)], echo.si("body")), [1, 2, "body"]),
    "failed chain": (lambda: fail.s() | echo.si("body"), ["errback"]),
    "failed chord": (lambda: chord([fail.s(), echo.s(1)], echo.si("body")), [1, "errback"]),
}


@commits
@pytest.mark.filterwarnings("ignore:task_allow_error_cb_on_chord_header")
@pytest.mark.parametrize("is_executed", [False, True], ids=["request", "response"])
@pytest.mark.parametrize("name", usually_only(["chord"], CANVASES))
def test_a_canvas_finishes_correctly_if_the_connection_is_lost_at_any_adapter_query(name, is_executed):
    from django_durable.contrib.celery.context import current_attempt

    def lose_one(execute, *query):
        nonlocal left
        if current_attempt.get() is not None and (left := left - 1) == 0:
            if is_executed:
                execute(*query)
            lose_connection()
        return execute(*query)

    build, expected = CANVASES[name]
    for number in count(1):
        calls.clear()
        result, left = build().on_error(echo.si("errback")).delay(), number
        with connection.execute_wrapper(lose_one):
            drain()
        assert (calls, result.successful(), result.ready()) == (expected, "body" in expected, True), number
        if left > 0:
            break
    assert number > 4


@commits
@pytest.mark.parametrize(
    ("losses", "effects", "states"),
    [
        (1, [("on_success", None), "ship"], ("SUCCESS", "SUCCESS")),
        (99, [("on_failure", OperationalError), "refund"], ("FAILURE", "ERROR")),
    ],
)
def test_a_task_that_loses_its_connection_calls_its_failure_hooks_only_after_the_final_attempt(
    task, losses, effects, states
):
    @task(base=Hooked, acks_late=True)
    def charge():
        with transaction.atomic():
            if calls.count("__call__") <= losses:
                connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")

    result = place_order(charge)
    drain()
    assert ([each for each in calls if each != "__call__"], get_states(result)) == (effects, states)


@pytest.mark.parametrize(
    ("signal", "failing", "effects"),
    [
        ("after_task_publish", 2, ["charge", "charge", "refund"]),
        ("task_postrun", 2, ["charge", "ship"]),
        ("before_task_publish", 1, ["charge", "refund"]),
        ("after_task_publish", 1, ["charge", "refund"]),
        ("task_postrun", 1, ["charge", "refund"]),
    ],
)
def test_a_task_that_crashes_while_finishing_runs_its_callback_or_its_errback_but_not_both(
    task, once, signal, failing, effects
):
    @task(acks_late=True)
    def charge():
        calls.append("charge")
        if len(calls) == failing:
            raise ValueError("declined")

    result = place_order(charge)
    once(getattr(signals, signal), die)
    drain()
    assert calls == effects
    assert get_states(result) == (("SUCCESS", "SUCCESS") if "ship" in calls else ("FAILURE", "ERROR"))


@pytest.mark.parametrize("error", [DEATH, TIMEOUT], ids=["death", "timeout"])
@pytest.mark.parametrize(
    ("charge", "effect"), [(add.si(1, 1), "ship"), (fail.si(), "refund")], ids=["ok", "bad"]
)
def test_a_process_dying_in_a_task_hook_does_not_change_the_outcome(monkeypatch, error, charge, effect):
    from django_durable.contrib.celery.executing import attempts

    def trace_and_fail(*arguments, trace=attempts._trace):
        trace(*arguments)
        raise error

    monkeypatch.setattr(attempts, "_trace", trace_and_fail)
    result = (charge.clone() | echo.si("ship")).on_error(echo.si("refund")).delay().parent
    drain()
    assert calls == [effect]
    assert get_states(result) == (("SUCCESS", "SUCCESS") if effect == "ship" else ("FAILURE", "ERROR"))


@commits
def test_a_soft_time_limit_does_not_fail_a_task_that_has_returned():
    def interrupt(execute, sql, *rest):
        if calls == [1]:
            calls.append("interrupted")
            raise SoftTimeLimitExceeded
        return execute(sql, *rest)

    result = echo.delay(1)
    with connection.execute_wrapper(interrupt):
        drain()
    assert (calls, result.get()) == ([1, "interrupted"], 1)


@pytest.mark.parametrize("ending", ["return", "raise", "retry"])
def test_a_terminated_task_stays_revoked_although_its_code_keeps_running(app, task, ending):
    @task(bind=True)
    def charge(self):
        app.control.revoke(self.request.id, terminate=True)
        self.update_state(state="PROGRESS")
        calls.append(self.AsyncResult(self.request.id).state)
        if ending != "return":
            raise self.retry() if ending == "retry" else ValueError

    result = place_order(charge)
    drain()
    assert (calls, get_states(result)) == (["REVOKED"], ("REVOKED", "CANCELLED"))


@pytest.mark.parametrize("effect", ["ship", "refund"])
@pytest.mark.parametrize("terminates", [False, True], ids=["cancel", "terminate"])
def test_cancelling_a_task_during_the_task_postrun_signal_does_not_change_its_outcome(
    task, once, terminates, effect
):
    @task()
    def charge():
        calls.append("charge")
        assert effect == "ship"

    result = place_order(charge)
    once(
        signals.task_postrun,
        lambda: result.revoke(terminate=True) if terminates else control.cancel(result.id),
    )
    drain()
    assert calls == ["charge", effect]
    assert get_states(result) == (("SUCCESS", "SUCCESS") if effect == "ship" else ("FAILURE", "ERROR"))


@pytest.mark.parametrize(("signal", "warns"), [("SIGUSR1", True), ("SIGTERM", False), (9, False)])
def test_revoke_warns_if_its_signal_argument_is_unsupported(app, task, caplog, signal, warns):
    @task(bind=True)
    def export(self):
        app.control.revoke(self.request.id, terminate=True, signal=signal)

    export.delay()
    drain()
    assert ("ignores signal" in caplog.text) == warns


@commits
@pytest.mark.parametrize("effect", ["ship", "refund"])
@pytest.mark.parametrize("ending", ["leave", "commit", "rollback"])
def test_a_tasks_outcome_is_stored_even_if_the_task_leaves_a_transaction_open(task, once, ending, effect):
    hooks = []

    @task(on_success=lambda *_: hooks.append("ship"), on_failure=lambda *_: hooks.append("refund"))
    def charge():
        transaction.set_autocommit(False)
        calls.append("charge")
        assert effect == "ship"

    if ending != "leave":
        once(signals.task_postrun, getattr(transaction, ending))
    result = place_order(charge)
    call_command("run_queues", "--burst", "--slots=1")
    assert (calls, hooks) == (["charge", effect], [effect])
    assert get_states(result) == (("SUCCESS", "SUCCESS") if effect == "ship" else ("FAILURE", "ERROR"))


@commits
def test_the_outcome_is_stored_even_if_the_task_leaves_a_transaction_aborted_or_open(task):
    @task()
    def load(statement, fails):
        transaction.set_autocommit(statement.startswith("BEGIN"))
        with suppress(DataError):
            connection.cursor().execute(statement)
        if fails:
            raise KeyError

    statements = ["SELECT 1 / 0", "BEGIN", "BEGIN; SELECT 1 / 0"]
    good, bad = ([load.delay(each, fails) for each in statements] for fails in (False, True))
    call_command("run_queues", "--burst", "--slots=1")
    assert {get_states(each) for each in good} == {("SUCCESS", "SUCCESS")}
    assert {type(each.result) for each in bad} == {KeyError}


@pytest.mark.parametrize("effect", ["ship", "refund"])
def test_a_task_whose_backend_is_a_read_only_property_still_runs_its_callback_or_errback(app, task, effect):
    @task(base=Hooked, backend=property(lambda self: app.backend))
    def charge():
        assert effect == "ship"

    place_order(charge)
    drain()
    assert calls[2:] == [effect]


@commits
def test_tasks_keep_working_after_one_of_them_deallocates_all_prepared_statements(task):
    @task()
    def charge():
        calls.append("charge")
        if len(calls) == 3:  # By now, the adapter's statements have been prepared.
            connection.cursor().execute("DEALLOCATE ALL")

    for _ in range(3):
        place_order(charge)
    drain()
    assert calls == ["charge"] * 3 + ["ship"] * 3


def test_a_stored_success_is_never_overwritten(task):
    @task(bind=True)
    def early(self):
        self.update_state(state="SUCCESS", meta="early")

    results = [early.delay(), *(echo.apply_async([number], task_id="same") for number in (1, 2))]
    drain()
    assert [each.get() for each in results] == ["early", 1, 1]


def test_a_failed_query_in_the_errback_of_a_chord_does_not_fail_its_last_member(task):
    @task()
    def errback(request, error, traceback):
        with pytest.raises(DataError):
            connection.cursor().execute("SELECT 1 / 0")

    result = chord([fail.s(), add.s(1, 1)], total.s().on_error(errback.s())).delay()
    drain()
    assert (result.state, get_states(result.parent.results[1])) == ("FAILURE", ("SUCCESS", "SUCCESS"))


LIMITED = {"time_limit": 60}
LATE = {"acks_late": True, **LIMITED}


@pytest.mark.parametrize(
    ("options", "error", "losses", "failure"),
    [
        ({}, DEATH, 1, WorkerLostError),
        ({"acks_late": True}, DEATH, 1, WorkerLostError),
        (LATE, DEATH, 1, WorkerLostError),
        (LIMITED | {"reject_on_worker_lost": True}, DEATH, 1, WorkerLostError),
        (LATE | {"reject_on_worker_lost": True}, DEATH, 2, None),
        (LATE | {"reject_on_worker_lost": True}, TIMEOUT, 1, TimeLimitExceeded),
        (LATE | {"acks_on_failure_or_timeout": False}, TIMEOUT, 2, None),
        (LATE | {"acks_on_failure_or_timeout": False}, TIMEOUT, 3, TimeLimitExceeded),
        (LATE | {"acks_on_timeout": False}, TIMEOUT, 1, None),
        (LIMITED | {"retry_on_worker_lost": True, "default_retry_delay": 0}, DEATH, 3, None),
        (LIMITED | {"retry_on_worker_lost": True, "default_retry_delay": 0}, DEATH, 4, WorkerLostError),
    ],
)
@pytest.mark.filterwarnings("ignore:.*acks_on_failure_or_timeout")
def test_ack_options_decide_whether_an_interrupted_task_runs_again_or_fails(
    task, monkeypatch, settings, options, error, losses, failure
):
    from django_durable.contrib.celery.executing import attempts

    def interrupt(*arguments, trace=attempts._trace):
        if next(starts) < losses:
            raise error
        return trace(*arguments)

    if not all(hasattr(echo, name) for name in options):
        pytest.skip("This version of Celery lacks the option.")

    @task(**options)
    def charge():
        pass

    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 2}
    result, starts = place_order(charge), count()
    monkeypatch.setattr(attempts, "_trace", interrupt)
    drain()
    assert (calls, result.result and type(result.result)) == (["refund" if failure else "ship"], failure)


@pytest.mark.parametrize(
    ("options", "pauses"), [({}, [1, 2]), ({"acks_late": True, "reject_on_worker_lost": True}, [1, 2, 4, 8])]
)
def test_a_killed_task_is_repeated_with_growing_pauses(
    task, attempt_step, settings, monkeypatch, options, pauses
):
    @task(**options)
    def charge():
        pass

    # With hours for seconds, the time that the test itself takes doesn't matter.
    monkeypatch.setattr("django_durable.contrib.celery.executing.redelivery.BACKOFF", Backoff(3600, 86400))
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 4}
    result = place_order(charge)
    with fail_step(attempt_step, DEATH, times=len(pauses) + 1):
        for hours in pauses:
            drain()
            left = retrieve(result.id).record.delay_until - timezone.now()
            assert round(left / timedelta(hours=1)) == hours
            shift(timedelta(hours=hours))
        drain()
    assert isinstance(result.result, WorkerLostError)
    assert calls == ["refund"]


def test_redeliveries_are_not_cut_short_by_early_quarantine(task, attempt_step):
    @task(acks_late=True, reject_on_worker_lost=True)
    def charge():
        pass

    place_order(charge)
    with fail_step(attempt_step, DEATH, times=12):
        for _ in range(13):
            drain()
            shift(timedelta(minutes=2))
    assert calls == ["ship"]


def test_a_task_that_keeps_killing_its_worker_is_quarantined_early(task):
    @task(acks_late=True)
    def charge():
        calls.append("crash")
        die()

    result = place_order(charge)
    drain()
    assert retrieve(result.id).status == "MAX_RECOVERY_ATTEMPTS_EXCEEDED"
    assert calls == ["crash"] * 9 + ["refund"]


def raise_error(error):
    raise error


def query_in_outage():
    lose_connection()
    connection.cursor().execute("SELECT 1")


@commits
@pytest.mark.parametrize(
    ("disturb", "error"), [(die, WorkerLostError), (sys.exit, WorkerLostError), (query_in_outage, Error)]
)
@pytest.mark.parametrize("restart", [control.retry, partial(control.rewind, to_step=1), control.fork])
@pytest.mark.parametrize(
    "options",
    [{}, {"at_most_once": True, "acks_late": True, "reject_on_worker_lost": True}],
    ids=["default", "at_most_once"],
)
def test_an_interrupted_task_is_repeated_only_by_a_manual_retry(task, options, disturb, error, restart):
    @task(**options)
    def charge():
        calls.append("charge")
        if len(calls) == 1:
            disturb()

    result = place_order(charge)
    drain()
    assert calls == ["charge", "refund"]
    assert get_states(result) == ("FAILURE", "ERROR")
    assert isinstance(result.result, error)
    with pytest.raises(WorkerLostError, match="durable_runs retry"):
        retrieve(result.id).result()
    restart(result.id)
    drain()
    assert calls == ["charge", "refund", "charge", "ship"]


@pytest.mark.parametrize("is_child_of_old_run", [False, True])
def test_an_interrupted_task_is_not_repeated_by_a_retry_of_its_workflow(task, is_child_of_old_run):
    @task()
    def charge():
        calls.append("charge")
        if len(calls) == 1:
            die()

    @step
    def send():
        return charge.delay().id

    @workflow(name="checkout", max_attempts=3)
    def checkout():
        retrieve(charge.apply_async(task_id=str(uuid4())).id if is_child_of_old_run else send()).result()

    run = checkout.enqueue()
    if is_child_of_old_run:
        make_lenient(run)
    advance(3600)
    assert (run.status, run.record.attempt, calls) == ("ERROR", 3, ["charge"])
    run.retry()
    advance(3600)
    assert (run.status, calls) == ("ERROR", ["charge"])
    control.retry(control.list_workflows(was_interrupted=True))
    run.retry()
    drain()
    assert (run.status, calls) == ("SUCCESS", ["charge", "charge"])


@commits
@pytest.mark.parametrize("disturb", [die, sys.exit, query_in_outage, partial(raise_error, DEATH)])
def test_a_bulk_retry_repeats_an_interrupted_task_only_with_the_filter_for_such_runs(task, disturb):
    @task(**LIMITED)
    def charge():
        calls.append("charge")
        if len(calls) == 1:
            disturb()

    result = charge.delay()
    drain()
    assert "1 interrupted" in command("retry", "--status=failed")
    assert control.list_workflows(ids=[result.id], was_interrupted=False) == []
    drain()
    assert calls == ["charge"]
    command("retry", "--status=failed", "--interrupted")
    drain()
    assert (result.state, calls) == ("SUCCESS", ["charge", "charge"])


@pytest.mark.parametrize("victim", ["worker", "process"])
def test_a_task_survives_a_crash_before_its_start(task, attempt_step, victim):
    @task(**LIMITED)
    def charge():
        calls.append("charge")

    place_order(charge)
    with crash_at(attempt_step) if victim == "worker" else fail_step(attempt_step, DEATH, times=1):
        drain()
    assert calls == ["charge", "ship"]


@commits
@pytest.mark.parametrize("victim", ["worker", "process", "exit"])
def test_the_error_of_an_interrupted_task_advises_to_check_what_it_has_done(task, victim):
    own_process = os.getpid()

    @task(time_limit=60 if victim == "process" else None)
    def charge():
        if os.getpid() != own_process:
            os._exit(1)
        return die() if victim == "worker" else sys.exit()

    result = charge.delay()
    drain()
    assert isinstance(result.result, WorkerLostError)
    assert "already done" in str(result.result)
    assert "already done" in retrieve(result.id).record.error


@pytest.mark.parametrize(
    ("options", "config"),
    [({"acks_late": True}, {}), ({}, {"task_acks_late": True}), ({"at_most_once": False}, {})],
    ids=["option", "setting", "at_most_once"],
)
def test_a_task_can_ask_to_be_repeated_after_a_crash(app, task, options, config):
    app.conf.update(config)

    @task(**options)
    def charge():
        calls.append("charge")
        if len(calls) == 1:
            die()

    place_order(charge)
    drain()
    assert calls == ["charge", "charge", "ship"]


def test_a_chord_whose_member_is_interrupted_runs_its_errback_instead_of_its_body(task):
    @task()
    def charge():
        calls.append("charge")
        die()

    result = chord([charge.s(), echo.s(1)], echo.si("ship").on_error(echo.si("refund"))).delay()
    drain()
    assert (sorted(map(str, calls)), result.state) == (["1", "charge", "refund"], "FAILURE")


def test_work_that_was_rolled_back_is_not_repeated_either(task):
    @task()
    @transaction.atomic
    def charge():
        echo.delay("receipt")
        calls.append("charge")
        die()

    place_order(charge)
    drain()
    assert calls == ["charge", "refund"]


def test_a_retry_that_is_interrupted_is_not_repeated_even_if_it_was_started_early(task):
    @task(bind=True)
    def charge(self):
        calls.append(self.request.retries)
        if not self.request.retries:
            raise self.retry(countdown=600)
        die()

    result = place_order(charge)
    drain()
    control.set_delay(result.id, delay=0)
    drain()
    advance(3600)
    assert calls == [0, 1, "refund"]


@pytest.mark.parametrize("way", ["revoked", "expired", "between attempts"])
def test_a_task_that_is_cancelled_while_its_code_is_not_executing_has_no_mark(app, task, way):
    @task(bind=True)
    def charge(self):
        raise self.retry(countdown=600)

    if way == "revoked":
        app.control.revoke("task")
    charge.apply_async(task_id="task", expires=-1 if way == "expired" else None)
    drain()
    if way == "between attempts":
        control.cancel("task")
    run = retrieve("task")
    assert (run.status, "begun" in run.record.headers) == ("CANCELLED", False)


@pytest.mark.parametrize(
    ("restart", "recorded"),
    [(control.retry, 100), (control.retry, 2), (partial(control.fork, from_step=5), 100)],
    ids=["retry", "new history", "fork"],
)
def test_an_operator_gives_a_task_all_its_retries_again(task, monkeypatch, restart, recorded):
    @task(bind=True, max_retries=2)
    def send(self, left):
        calls.append((self.request.retries, left))
        raise self.retry(args=[left - 1], countdown=0)

    monkeypatch.setattr("django_durable.contrib.celery.executing.runs.RECORDED_ATTEMPTS", recorded)
    result = send.delay(9)
    drain()
    restart(result.id)
    drain()
    assert calls == [(0, 9), (1, 8), (2, 7), (0, 7), (1, 6), (2, 5)]


def test_a_crash_between_attempts_gives_a_restarted_task_no_extra_retry(task, monkeypatch):
    def crash_once(*_):
        monkeypatch.undo()
        die()

    @task(bind=True, max_retries=1)
    def send(self):
        calls.append(self.request.retries)
        raise self.retry(countdown=0)

    result = send.delay()
    drain()
    control.retry(result.id)
    monkeypatch.setattr("django_durable.contrib.integration.retry_later", crash_once)
    drain()
    assert calls == [0, 1, 0, 1]


@pytest.mark.parametrize("lost_step", [None, 1, 3])
def test_the_deep_health_check_tells_a_retry_from_a_missing_attempt(task, lost_step):
    @task(bind=True)
    def fetch(self):
        if self.request.retries < 2:
            raise self.retry(countdown=0)

    result = fetch.delay()
    drain()
    with connection.cursor() as cursor:
        cursor.execute("DELETE FROM durable_step_output WHERE step = %s", [lost_step])
    is_reported = any(result.id in problem for problem in health.problems(deep=True))
    assert is_reported == (lost_step is not None)


def test_a_task_that_is_never_repeated_can_still_ask_for_retries(task, monkeypatch):
    @task(bind=True)
    def charge(self):
        calls.append(self.request.retries)
        if self.request.retries < 2:
            raise self.retry(countdown=0)

    monkeypatch.setattr("django_durable.contrib.celery.executing.runs.RECORDED_ATTEMPTS", 1)
    place_order(charge)
    drain()
    assert calls == [0, 1, 2, "ship"]


def test_a_task_that_raises_system_exit_is_redelivered_with_reject_on_worker_lost(task):
    @task(bind=True, acks_late=True, reject_on_worker_lost=True)
    def charge(self):
        if not self.request.delivery_info["redelivered"]:
            raise SystemExit

    place_order(charge)
    drain()
    assert calls == ["ship"]


@commits
@pytest.mark.parametrize("way", ["crash", "outage"])
def test_only_an_attempt_that_was_cut_off_is_redelivered(task, way):
    @task(bind=True, acks_late=True)
    def charge(self):
        calls.append((self.request.retries, self.request.delivery_info["redelivered"]))
        if len(calls) in (1, 4):
            if way == "crash":
                die()
            with transaction.atomic():
                connection.cursor().execute("SELECT pg_terminate_backend(pg_backend_pid())")
        if self.request.retries < 3:
            raise self.retry(countdown=0)

    charge.delay()
    drain()
    assert calls == [(0, False), (0, True), (1, False), (2, False), (2, True), (3, False)]


def test_a_task_that_has_waited_for_other_code_is_redelivered(task):
    @task(bind=True, acks_late=True)
    def charge(self):
        calls.append(self.request.delivery_info["redelivered"])
        if len(calls) == 1:
            raise UnknownSerialization("zstd", ["json"])

    result = charge.delay()
    drain()
    control.set_delay(result.id, delay=0)
    drain()
    assert calls == [False, True]


def test_a_time_limit_error_is_stored_if_apply_async_turns_off_ignore_result(task, attempt_step):
    @task(ignore_result=True, **LIMITED)
    def charge():
        pass

    result = charge.apply_async(ignore_result=False)
    with fail_step(attempt_step, TIMEOUT):
        drain()
    assert (type(result.result), result.result.args) == (TimeLimitExceeded, (1,))


@commits
def test_a_task_can_store_a_state_after_a_failed_query_in_its_transaction(task):
    @task(bind=True)
    def load(self):
        with transaction.atomic():
            with pytest.raises(DataError):
                connection.cursor().execute("SELECT 1 / 0")
            self.update_state(state="INVALID")
            raise Ignore

    result = load.delay()
    drain()
    assert result.state == "INVALID"


def test_a_retry_can_change_its_priority(task):
    @task(bind=True)
    def urgent(self):
        if not self.request.retries:
            raise self.retry(countdown=600, priority=9)

    result = urgent.delay()
    drain()
    assert retrieve(result.id).record.priority == 9


@pytest.mark.parametrize("throws", [(KeyError,), KeyError], ids=["tuple", "class"])
def test_an_error_listed_in_the_tasks_throws_option_is_logged_at_info_level(task, caplog, throws):
    @task(throws=throws)
    def look_up():
        raise KeyError("sku")

    caplog.set_level(logging.INFO)
    result = look_up.delay()
    drain()
    assert get_states(result) == ("FAILURE", "ERROR")
    assert {each.levelname for each in caplog.records if "KeyError" in each.getMessage()} == {"INFO"}


@commits
def test_a_long_lived_client_reconnects_after_losing_its_connection(app):
    lose_connection()
    assert app.control.ping() == []
    for signature, value in [(add.s(1, 1), 2), (add.s(1, 2), 3), (chord([add.s(2, 2)], total.s()), 4)]:
        lose_connection()
        result = signature.delay()
        drain()
        lose_connection()
        assert result.get() == value


@commits
def test_sending_a_task_raises_if_the_connection_was_lost_inside_a_transaction():
    with transaction.atomic():
        lose_connection()
        with pytest.raises(OperationalError):
            echo.delay("lost")
        transaction.set_rollback(True)
    assert not control.list_workflows()


@commits
def test_a_caller_does_not_send_a_task_twice_if_the_response_is_lost():
    def lose_response(execute, *query):
        if not calls:
            calls.append(execute(*query))
            lose_connection()
        return execute(*query)

    echo.delay("creates the queue")
    with connection.execute_wrapper(lose_response), pytest.raises(OperationalError):
        echo.delay("once")
    assert len(control.list_workflows()) == 2


@commits
def test_reading_a_result_survives_lost_connections_with_result_backend_always_retry(new_app):
    result = new_app(result_backend_always_retry=True).AsyncResult("unknown")
    queries = count()

    def lose_two(execute, *query):
        if next(queries) < 2:
            lose_connection()
        return execute(*query)

    with connection.execute_wrapper(lose_two):
        assert result.state == "PENDING"


@commits
@pytest.mark.parametrize(
    ("build", "round_trips"),
    [
        (lambda: add.s(1, 1).set(ignore_result=True), 1),
        (lambda: add.s(1, 1), 2),
        (lambda: add.s(1, 1) | add.s(1), 5),
        (lambda: chord([add.s(1, 1), add.s(1, 1)], total.s()), 5),
    ],
    ids=["plain", "result", "chain", "chord"],
)
def test_a_task_attempt_makes_the_expected_number_of_round_trips(settings, build, round_trips):
    from django_durable.workflows.runtime.hooks import Observer, observers

    class QueryCounter(Observer):
        def at_step(self, step, moment):
            calls.append(len(queries))

    settings.DURABLE = {"NOTIFY": False}  # Only the first few enqueues of a second send a notification.
    build().delay()
    with CaptureQueriesContext(connection) as queries:
        observers.append(QueryCounter())
        try:
            drain()
        finally:
            observers.pop()
    assert calls[1] - calls[0] == round_trips
