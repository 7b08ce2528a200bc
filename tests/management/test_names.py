"""Lists of queues, names that match nothing, and flags that arrive as strings."""

from io import StringIO

import pytest
from django.core.management import CommandError
from django.db.models.functions import Now

from django_durable import control, gather, step, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import Event, Queue, WorkflowStatus
from django_durable.run_progress import progress_of
from django_durable.tasks import task
from django_durable.worker.options import parse_keywords
from tests.support.commands import call_confirmed
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@pytest.fixture(autouse=True)
def durable_backend(settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


def notify(number): ...


def command(*arguments):
    output = StringIO()
    call_confirmed(*arguments, stdout=output, stderr=output)
    return output.getvalue()


@pytest.fixture
def deliver(settings):
    settings.DURABLE = {"QUEUES": {"exports": {}, "search": {}, "a,b": {}}}
    for name in settings.DURABLE["QUEUES"]:
        Queue.objects.get_or_create(name=name)
    return workflow(name="shop.workflows.courier")(lambda: None)


@pytest.mark.parametrize("given", ["exports,search", "exports, search,", ["exports", "search,exports"]])
def test_a_worker_takes_a_list_of_queues(deliver, given):
    assert parse_keywords({"queue": given}).queues == ("exports", "search")
    assert parse_keywords({"exclude": given}).exclude == ("exports", "search")


def test_a_declared_queue_keeps_the_comma_in_its_name(deliver):
    assert parse_keywords({"exclude": "a,b"}).exclude == ("a,b",)
    assert command("durable_queues", "pause", "a,b") == "a,b: paused\n"


def test_commands_take_a_list_of_queues(deliver):
    for queue in ("default", "exports", "search"):
        deliver.using(queue=queue).enqueue()
    assert command("durable_runs", "cancel", "--queue", "exports, search") == "2 cancelled\n"
    assert command("durable_queues", "pause", "exports,search") == "exports: paused\nsearch: paused\n"


@pytest.mark.django_db(transaction=True)
def test_a_worker_warns_about_an_excluded_queue_that_does_not_exist(deliver, caplog):
    command("run_queues", "--burst", "--exclude", "exprots,search")
    (warning,) = [each for each in caplog.messages if "does not exist" in each]
    assert "'exprots' does not exist; did you mean 'exports'?" in warning


@pytest.mark.parametrize(
    ("filters", "meant"),
    [
        (["--name", "courier"], "shop.workflows.courier"),
        (
            ["--name", "shop.workflows.courier", "--name", "shop.workflows.corier"],
            "shop.workflows.courier",
        ),
        (["--queue", "default,exprots"], "exports"),
    ],
)
@pytest.mark.parametrize("verb", ["list", "cancel"])
def test_a_misspelt_name_in_a_filter_changes_nothing_and_gets_a_suggestion(deliver, verb, filters, meant):
    run = deliver.enqueue()
    with pytest.raises(CommandError, match=f"did you mean '{meant}'"):
        command("durable_runs", verb, *filters)
    assert run.status == "ENQUEUED"


@pytest.mark.parametrize("flag", ["--name", "--queue", "--schedule"])
def test_an_unknown_name_without_a_similar_one_gets_a_warning(flag):
    assert "named 'zzzzzz'" in command("durable_runs", "cancel", flag, "zzzzzz")


def test_the_runs_of_removed_code_can_still_be_selected(deliver):
    deliver.enqueue()
    WorkflowStatus.objects.update(name="shop.tasks.deliver")
    assert command("durable_runs", "cancel", "--name", "shop.tasks.deliver") == "1 cancelled\n"


def test_the_api_and_the_admin_suggest_the_closest_name(deliver, caplog, admin_client):
    assert control.list_workflows(name="courier") == []
    assert control.counts(queue="exprots") == {}
    assert "did you mean 'shop.workflows.courier'" in caplog.text
    assert "did you mean 'exports'" in caplog.text
    page = admin_client.get("/admin/durable/workflowstatus/?queue=exprots").text
    assert "Did you mean &#x27;exports&#x27;?" in page


@pytest.mark.parametrize("age", ["2025", "6m", "1M"])
def test_an_ambiguous_age_deletes_nothing(age):
    for arguments in (["durable_runs", "delete", "--until"], ["durable_prune", "--older-than"]):
        with pytest.raises(CommandError, match="ambiguous"):
            command(*arguments, age)


@pytest.mark.parametrize(
    "call",
    [
        lambda: task(unique="False")(notify),
        lambda: task(unique="0")(notify),
        lambda: task(notify).using(unique="false"),
        lambda: task(schedulable="False")(notify),
        lambda: workflow(schedulable="False")(notify),
        lambda: step(atomic="False")(notify),
        lambda: echo.enqueue(1).cancel(cascade="False"),
        lambda: gather(return_exceptions="False"),
        lambda: parse_keywords({"burst": "False"}),
    ],
)
def test_a_flag_that_arrives_as_a_string_is_refused(call):
    with pytest.raises(Exception, match="must be True") as refused:
        call()
    assert isinstance(refused.value, InvalidOption) or type(refused.value).__name__.startswith("InvalidTask")


def test_a_key_from_data_may_look_like_a_flag():
    assert task(notify).using(unique="1").unique == "1"


@pytest.mark.parametrize(("reported", "percent"), [("40", None), ("-1", None), ("0.29", 29), ("1", 100)])
def test_only_a_fraction_is_shown_as_a_percentage(reported, percent):
    run = echo.enqueue(1)
    Event.objects.create(
        workflow_id=run.id, key="progress", value=reported, serialization="json", updated_at=Now()
    )
    assert progress_of(run).percent == percent
