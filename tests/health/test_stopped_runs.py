"""Runs that have stopped at changed arguments or a broken rule never look healthy."""

from datetime import timedelta

import pytest
from django.contrib.auth.models import Group

from django_durable import Status, control, health, recv, step, workflow
from django_durable.health.survey import Survey
from django_durable.testing import advance, drain, eager, shift
from tests.factories import ExecutorFactory
from tests.releases.stored_encrypted import DURABLE as ENCRYPTED
from tests.support.stopped_runs import declare_with_undo, deploy, refuse_step, stop_at_changed_arguments

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _worker():
    ExecutorFactory()


@pytest.mark.parametrize("durable", [{}, ENCRYPTED], ids=["plain", "encrypted"])
def test_stopped_runs_are_grouped_by_workflow_and_step_and_say_what_to_do(settings, durable):
    settings.DURABLE = {**getattr(settings, "DURABLE", {}), **durable}
    stop_at_changed_arguments("greet", count=3)
    stop_at_changed_arguments("sign", count=2)
    refuse_step("refund")
    declare_with_undo(Group.objects.count, "report").enqueue()
    drain()
    assert [each.runs.number for each in Survey("default").find_problems()] == [1, 3, 2, 1]
    refused, greet, sign, query = health.problems(deep=True)
    assert all(words in refused for words in ("'refund'", "UnsavedChanges", "then start the run"))
    assert all(words in greet for words in ("'order'", "'greet'", "accept the new arguments"))
    assert "'sign'" in sign
    assert all(words in query for words in ("'report'", "NeedsStep", "continues by itself"))
    assert control.counts(status="missing-code") == {}
    assert control.counts(search="stopped:") == {"DELAYED": 7}


def test_a_probe_fails_once_a_run_has_been_stopped_for_longer_than_max_age():
    refuse_step()
    assert health.problems(max_age=600) == []
    shift(601)
    assert "breaks a rule" in health.problems(max_age=600)[0]


def test_a_refused_step_is_found_behind_more_delayed_runs_than_are_examined():
    refuse_step()
    deploy(lambda: None, "later").using(delay=3600).enqueue_many([((), {})] * 5)
    assert [each.command for each in Survey("default", most=2).find_problems()] == ["start_now"]


def test_a_refused_step_is_attempted_again_only_when_someone_starts_the_run():
    run, attempts, repair = refuse_step()
    repair()
    advance(timedelta(days=3650))
    (reason,) = (each for each in control.why_waiting(run) if each.error)
    assert (len(attempts), reason.needs_you, reason.until) == (1, True, None)
    assert "then start the run" in str(reason)
    control.set_delay(run, delay=0)
    drain()
    assert (len(attempts), run.status) == (2, Status.SUCCEEDED)


def test_eager_mode_does_not_repeat_a_refused_step():
    with eager(raise_errors=False):
        _run, attempts, _repair = refuse_step()
    assert len(attempts) == 1


def test_the_reason_of_a_parent_includes_that_of_its_refused_child():
    inner = step(name="inner")(lambda idempotency_key: None)
    outer = step(name="outer")(lambda: inner())
    child = workflow(name="child")(lambda: [outer(), recv()])
    parent = declare_with_undo(lambda: child()).enqueue()
    drain()
    (waiting,) = control.why_waiting(parent)
    (because,) = waiting.because
    assert (because.error, because.needs_you) == ("NeedsWorkflow", True)
