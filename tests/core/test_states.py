"""The statuses, the transition table and the SQL statements agree with each other."""

import operator
import re
from pathlib import Path

import pytest
from django.db.models.functions import Lower

from django_durable import Status, workflow
from django_durable.core.states import ACTIVE, BEGUN, FINAL, LABELS, PARKED, TRANSITIONS, sources
from django_durable.database import sql
from django_durable.models import WorkflowStatus

COMPARED = re.compile(r"status (?:=|<>) '(\w*)'")
STATEMENTS = Path(str(sql.__file__)).parent


def test_every_status_is_active_or_final_and_has_a_unique_label():
    assert set(Status) == ACTIVE | FINAL
    assert not ACTIVE & FINAL
    assert BEGUN < ACTIVE
    assert set(LABELS) == set(Status)
    assert len(set(LABELS.values())) == len(Status)


def test_only_cancel_resume_retry_and_rewind_change_an_ended_run():
    orders = {"cancel", "resume", "retry", "rewind"}
    assert {verb for verb, (origins, _) in TRANSITIONS.items() if origins & FINAL} == orders


def test_only_a_rewind_changes_a_successful_run():
    assert [verb for verb in TRANSITIONS if Status.SUCCESS in sources(verb)] == ["rewind"]


def test_transitions_made_by_a_worker_apply_only_to_running_runs():
    for verb in ("release", "defer", "suspend", "complete", "fail", "park"):
        assert TRANSITIONS[verb][0] == {Status.PENDING}


def test_the_source_statuses_of_a_transition_are_sorted():
    assert sources("cancel") == sorted(ACTIVE | {PARKED})


def test_the_cancel_transition_is_not_allowed_from_an_unknown_or_empty_status():
    assert "NONSENSE" not in sources("cancel")
    assert "" not in sources("cancel")


def test_sql_statements_use_only_known_statuses():
    texts = [path.read_text() for path in STATEMENTS.rglob("*.sql")]
    compared = {status for text in texts for status in COMPARED.findall(text)}
    assert {"PENDING", "ENQUEUED", "DELAYED"} <= compared <= set(Status)


def test_each_status_also_has_the_name_that_the_admin_shows():
    for status, label in LABELS.items():
        assert Status[label.upper()] is Status(label) is Status(label.lower()) is status
        assert status.name == status.value  # Payloads store the name, so it must not change.


@pytest.mark.parametrize("compare", [operator.eq, operator.ne])
def test_comparing_a_status_with_its_name_in_the_admin_is_refused(compare):
    with pytest.raises(TypeError, match=r"Status\.SUCCEEDED"):
        compare(Status.SUCCEEDED, "succeeded")
    assert compare(Status.FAILED, "succeeded") == compare("ERROR", "succeeded")
    assert Status.SUCCEEDED in {"SUCCESS"}


@pytest.mark.django_db
def test_the_status_of_a_record_refuses_its_shown_name_too():
    run = workflow(name="queued")(lambda: None).enqueue()
    for status in run.record.status, WorkflowStatus.objects.values_list("status", flat=True).get():
        assert status == "ENQUEUED"
        with pytest.raises(TypeError, match=r"Status\.QUEUED"):
            assert status == "queued"
    assert WorkflowStatus.objects.values_list(Lower("status"), flat=True).get() == "enqueued"


def test_the_name_quarantined_equals_the_stored_value():
    assert Status.QUARANTINED == "MAX_RECOVERY_ATTEMPTS_EXCEEDED"
