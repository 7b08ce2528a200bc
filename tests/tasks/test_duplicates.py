"""A unique task can run after its duplicate or replace it, depending on `on_duplicate`."""

import pytest
from django.tasks.exceptions import InvalidTask

from django_durable import Options, enqueue_by_name, retrieve, workflow
from django_durable.exceptions import Deduplicated, InvalidOption, TransitionRefused
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, shift
from tests.support.turns import claim, claim_only
from tests.system.races.executions import end

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    from tests.testapp import jobs

    return jobs


def test_on_duplicate_follow_returns_the_waiting_task_with_the_newest_arguments(jobs):
    bill = jobs.bill.using(on_duplicate="follow")
    running = claim_only(bill.enqueue(7))
    second, third = bill.enqueue(7), bill.enqueue(7, region="us")
    assert (third.id, third.kwargs) == (second.id, {"region": "us"})
    assert claim() == []
    end(running, "complete")
    claim_only(second)


@pytest.mark.parametrize(("policy", "runs"), [("return_existing", 1), ("follow", 3)])
def test_a_unique_task_can_enqueue_itself_only_with_on_duplicate_follow(jobs, policy, runs):
    jobs.poll.using(on_duplicate=policy).enqueue(policy)
    for _ in range(2):
        drain()
        shift(61)
    assert WorkflowStatus.objects.exclude(status="ERROR").count() == runs


def test_a_unique_task_that_enqueues_itself_has_to_say_what_should_happen(jobs):
    result = jobs.poll.enqueue(None)
    drain()
    with pytest.raises(InvalidOption, match='on_duplicate="follow"'):
        retrieve(result.id).result()


def test_a_call_by_name_is_a_duplicate_of_an_equal_call(jobs):
    first = enqueue_by_name(jobs.index.module_path, words=["a"])
    assert jobs.index.enqueue(["a"]).id == enqueue_by_name(jobs.index.module_path, ["a"]).id == first.id
    own_key = Options(deduplication_id="own", priority=5)
    assert enqueue_by_name(jobs.index.module_path, ["a"], options=own_key).record.priority == 5


def test_unique_refuses_the_name_of_a_parameter_without_braces(jobs):
    with pytest.raises(InvalidTask, match=r'Write unique="\{region\}"'):
        jobs.bill.using(unique="region")


def test_an_id_with_a_placeholder_for_a_parameter_is_refused(jobs):
    with pytest.raises(InvalidOption, match="Build it with an f-string"):
        jobs.bill.using(id="bill-{region}")
    with pytest.raises(InvalidOption, match="Build it with an f-string"):
        enqueue_by_name(jobs.bill.module_path, 7, options=Options(id="bill-{region}"))
    assert jobs.bill.using(id="bill-{sale}").enqueue(7).id == "bill-{sale}"


@pytest.mark.parametrize("unique", [True, "{region}", "fixed"])
def test_a_copy_with_other_arguments_is_a_duplicate_of_the_calls_with_those(jobs, admin_client, unique):
    bill = jobs.bill.using(unique=unique, limit_key="region:{region}")
    original = bill.enqueue(7)
    drain()
    admin_client.post(
        f"/admin/durable/workflowstatus/{original.id}/again/", {"arguments": '{"args": [8, "us"]}'}
    )
    copy = WorkflowStatus.objects.active().get()
    assert (bill.enqueue(8, region="us").id, copy.limit_key) == (copy.pk, "region:us")
    assert (bill.enqueue(7).id == copy.pk) == (unique == "fixed")


def test_a_call_that_failed_under_an_earlier_release_is_not_retried_beside_an_equal_one(jobs):
    failed = retrieve(jobs.index.enqueue(None).id)
    drain()
    WorkflowStatus.objects.update(former_deduplication_id=None)
    newer = jobs.index.enqueue(None)
    with pytest.raises(TransitionRefused, match=newer.id):
        failed.retry()


def test_on_duplicate_follow_treats_positional_and_keyword_arguments_as_equal(jobs):
    bill = jobs.bill.using(unique=True, on_duplicate="follow")
    claim_only(bill.enqueue(7))
    assert bill.enqueue(7, region="eu").id == bill.enqueue(7, "eu").id
    assert claim() == []


@pytest.mark.parametrize("policy", ["follow", "replace"])
def test_a_unique_task_is_deduplicated_against_one_enqueued_with_another_on_duplicate_policy(jobs, policy):
    bill = jobs.bill.using(unique=True)
    running = claim_only(bill.using(on_duplicate=policy).enqueue(7))
    assert bill.enqueue(7, region="eu").id == running.id
    with pytest.raises(Deduplicated, match=running.id):
        bill.using(on_duplicate="reject").enqueue(7)
    assert bill.enqueue(8).id != running.id
    end(running, "complete")
    assert bill.enqueue(7).id != running.id


@pytest.mark.parametrize("policy", ["follow", "replace"])
def test_an_enqueue_with_on_duplicate_is_repeated_on_a_task_retry(jobs, policy):
    jobs.edit_and_reindex.enqueue(policy)
    for _ in range(3):
        drain()
        shift(600)
    assert [run.status for run in WorkflowStatus.objects.all()] == ["SUCCESS"] * 3


def test_a_workflow_that_enqueues_a_task_twice_with_on_duplicate_replace_cancels_the_first(jobs):
    bill = jobs.bill.using(on_duplicate="replace")

    @workflow(name="test.replaces")
    def replaces():
        bill.enqueue(7)
        bill.enqueue(7)

    replaces.enqueue()
    drain()
    runs = WorkflowStatus.objects.filter(name=bill.module_path).order_by("created_at")
    assert [run.status for run in runs] == ["CANCELLED", "SUCCESS"]


@pytest.mark.parametrize("options", [{"on_duplicate": "follow"}, {"on_duplicate": "skip", "unique": True}])
def test_the_on_duplicate_option_requires_a_unique_task_and_a_valid_policy(jobs, options):
    with pytest.raises(InvalidTask, match="on_duplicate"):
        jobs.add.using(**options)
