"""Redaction and `view_payload` hold after a signature has changed, and for keys made of arguments."""

from io import StringIO
from unittest import mock

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Permission, User
from django.core.management import call_command
from django.test import Client
from django.urls import reverse

from django_durable import Status, continue_as_new, control, recv, schedules, send, step, workflow
from django_durable.declarations.registry import steps
from django_durable.models import Limit, Queue, Schedule, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain
from tests.admin.forms import open_form, told
from tests.factories import WorkflowFactory
from tests.support.declarations import undeclare
from tests.support.run_page import page, shown
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.django_db, pytest.mark.slow]

SECRET = "hunter2"
RUNS = "/admin/durable/workflowstatus/"


def redact(value, *, workflow, what, step):
    """Do what the manual's function does."""
    if what == "error":
        return {"message": "hidden", "traceback": ""}
    if isinstance(value, dict):
        parts = {"workflow": workflow, "what": what, "step": step}
        return {key: "•••" if key == "password" else redact(each, **parts) for key, each in value.items()}
    return value


@pytest.fixture
def redacting(settings):
    settings.DURABLE = {**settings.DURABLE, "REDACT": f"{__name__}.redact"}


@pytest.fixture
def viewer():
    """A client that may view everything but payloads."""
    user = User.objects.create_user("viewer", is_staff=True)
    views = Permission.objects.filter(content_type__app_label="durable", codename__startswith="view_")
    user.user_permissions.set(views.exclude(codename="view_payload"))
    client = Client()
    client.force_login(user)
    return client


@pytest.fixture(params=["redacted", "without permission"])
def reader(request):
    if request.param == "redacted":
        request.getfixturevalue("redacting")
    return request.getfixturevalue("admin_client" if request.param == "redacted" else "viewer")


def deploy(function, **options):
    undeclare("login")
    return workflow(name="login", schedulable=True, **options)(function)


def read_pages(client, *runs):
    urls = ["/admin/durable/", RUNS, "/admin/durable/limit/", "/admin/durable/queue/", *map(page, runs)]
    urls += [reverse("admin:durable_schedule_change", args=[each.pk]) for each in Schedule.objects.all()]
    responses = [client.get(url) for url in urls]
    assert {response.status_code for response in responses} == {200}
    return "".join(response.text for response in responses)


def read_commands(*runs):
    output = StringIO()
    commands = [
        ("durable_limits", "list"),
        ("durable_limits", "list", "--format=json"),
        ("durable_queues", "list"),
    ]
    commands += [("durable_runs", "show", run.id, *more) for run in runs for more in ((), ("--format=json",))]
    for command in commands:
        call_command(*command, stdout=output)
    return output.getvalue()


def sign_in(user, password):
    pass


def check(context, user, password):
    pass


@pytest.fixture(autouse=True)
def _tasks(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    keys = {"unique": "{password}", "limit_key": "user:{password}", "partition_key": "{password}"}
    monkeypatch.setitem(globals(), "sign_in", task(sign_in, schedulable=True, **keys))
    monkeypatch.setitem(globals(), "check", task(check, schedulable=True, takes_context=True))


@pytest.mark.parametrize(
    "changed",
    [
        lambda tenant, user, password=None: None,
        lambda password, user: None,
        lambda user, secret: None,
        lambda user: None,
        None,
    ],
    ids=["added", "reordered", "renamed", "removed", "gone"],
)
def test_arguments_keep_their_names_after_a_deploy(admin_client, redacting, changed):
    login = deploy(lambda user, password: None)
    schedules.set("nightly", login, args=("bob", SECRET), cron="0 0 * * *")
    runs = [login.enqueue("bob", SECRET), *login.enqueue_many([(("bob", SECRET), {})])]
    if changed:
        deploy(changed)
        runs.append(schedules.run_now("nightly"))
    else:
        undeclare("login")
    for run in runs:
        assert shown(admin_client, run)["arguments"] == [("user", '"bob"'), ("password", '"•••"')]
    assert SECRET not in read_pages(admin_client, *runs) + read_commands(*runs)


def test_the_context_of_a_task_takes_no_position(admin_client, redacting):
    run = check.enqueue("bob", SECRET)
    assert shown(admin_client, run)["arguments"] == [("user", '"bob"'), ("password", '"•••"')]


def test_a_new_round_gets_the_names_of_its_own_code(admin_client, redacting):
    run = deploy(lambda user, note: recv()).enqueue("bob", "")
    deploy(lambda password, user: recv() if user else continue_as_new(SECRET, "bob"))
    drain()
    assert shown(admin_client, run)["arguments"] == [("password", '"•••"'), ("user", '"bob"')]


def test_names_that_were_not_stored_are_not_guessed(admin_client, request):
    run = deploy(lambda user, password, note: None).enqueue("bob", SECRET, note="hi")
    WorkflowStatus.objects.update(headers={})  # as in 0.12.0
    deploy(lambda tenant, user, password=None, note="": None)
    assert [name for name, _ in shown(admin_client, run)["arguments"]] == ["args[0]", "args[1]", "note"]
    request.getfixturevalue("redacting")
    assert [text for _, text in shown(admin_client, run)["arguments"]] == ['"•••"', '"•••"', '"hi"']
    assert SECRET not in read_pages(admin_client, run) + read_commands(run)


def enqueue_blocked_runs():
    Limit.objects.set("user:*", max_running=1, pattern=True)
    Limit.objects.hold(f"user:{SECRET}", 3600)
    Queue.objects.set("default", partition_concurrency=1)
    WorkflowFactory(
        status=Status.PENDING, partition_key=SECRET, headers={"templates": {"partition_key": "{password}"}}
    )
    schedules.set(
        "own", check.using(unique="{password}", limit_key="u:{password}"), args=("a", SECRET), every=60
    )
    schedules.set("inherited", sign_in, args=("bob", f"{SECRET}!"), every=60)
    return [sign_in.enqueue("bob", SECRET), schedules.run_now("own"), schedules.run_now("inherited")]


def test_pages_hide_the_arguments_in_keys(reader):
    text = read_pages(reader, *enqueue_blocked_runs())
    assert SECRET not in text
    assert "user:•••" in text
    assert "partition &#x27;•••&#x27;" in text


def test_commands_hide_the_arguments_in_keys(redacting):
    text = read_commands(*enqueue_blocked_runs())
    assert SECRET not in text
    assert "user:•••" in text


def test_a_user_with_the_permission_sees_the_keys(admin_client):
    details = dict(shown(admin_client, sign_in.enqueue("bob", SECRET))["details"])
    assert all(SECRET in details[name] for name in ("Limit key", "Partition key", "Deduplication id"))


def test_a_key_stays_hidden_after_its_template_is_gone(reader):
    run = deploy(lambda password: None, limit_key="user:{password}").enqueue(SECRET)
    deploy(lambda token: None)
    assert SECRET not in read_pages(reader, run)


def test_the_key_of_a_stuck_line_is_hidden(reader):
    login = deploy(lambda password: 1 / 0, limit_key="{password}", ordered=True, max_attempts=2, backoff=900)
    runs = [login.enqueue(SECRET), login.enqueue(SECRET)]
    drain()
    text = read_pages(reader, *runs)
    assert "have been stuck" in text
    assert SECRET not in text


def test_the_key_of_a_waiting_step_is_hidden(reader):
    call = step(name="call", limit_key="api:{password}")(lambda password: None)
    Limit.objects.hold(f"api:{SECRET}", 3600)
    run = deploy(lambda password: call(password)).enqueue(SECRET)
    drain()
    text = read_pages(reader, run)
    assert "Step call is waiting" in text
    assert SECRET not in text


@pytest.mark.parametrize("term", ["hunt", "user:h", '["…hunt…'])
def test_the_search_finds_no_part_of_a_key(reader, term):
    run = sign_in.enqueue("bob", SECRET)
    assert run.id not in reader.get(RUNS, {"q": term}).text


def test_a_key_of_harmless_arguments_is_not_redacted(admin_client, redacting):
    run = deploy(lambda customer, password: None, limit_key="customer:{customer}").enqueue(7, SECRET)
    Limit.objects.hold("customer:7", 3600)
    assert "limit%3Acustomer%3A7" in dict(shown(admin_client, run)["details"])["Limit key"]
    assert 'name="key" value="customer:7"' in admin_client.get("/admin/durable/limit/").text


def test_the_hold_on_a_redacted_key_can_be_lifted_without_showing_the_key(admin_client, redacting):
    sign_in.enqueue("bob", SECRET)
    Limit.objects.hold(f"user:{SECRET}", 3600)
    form, again = (open_form(admin_client, "/admin/durable/limit/", "Lift hold") for _ in range(2))
    assert SECRET not in str(form.values)
    assert told(form.submit(admin_client)) == ["Lifted the hold on limit key 'user:•••'."]
    assert told(again.submit(admin_client)) == ["Limit key '•••' was not on hold."]
    assert SECRET not in str(list(LogEntry.objects.values()))
    assert not Limit.objects.lift(f"user:{SECRET}")


def test_a_key_that_is_spelled_out_is_shown_and_found(reader):
    run = deploy(lambda password: None, limit_key="{password}").using(limit_key="customer:7").enqueue(SECRET)
    assert "customer:7" in dict(shown(reader, run)["details"])["Limit key"]
    assert run.id in reader.get(RUNS, {"q": "customer:7"}).text


def test_advice_is_shown_in_full(reader):
    run = deploy(lambda password: Ledger.objects.filter(step=password).count()).enqueue(SECRET)
    drain()
    text = read_pages(reader, run)
    assert f"{__file__}:" in text
    assert "return what the workflow needs." in text
    assert SECRET not in text


def test_advice_leaves_out_the_error_that_caused_it(reader, settings, caplog):
    run = deploy(lambda password: [step(name="first")(lambda: None)(), recv()]).enqueue(SECRET)
    drain()
    deploy(lambda password: int(password))
    send(run.id, None)
    drain()
    assert run.status == Status.DELAYED
    texts = [read_pages(reader, run), *([read_commands(run), caplog.text] * ("REDACT" in settings.DURABLE))]
    for text in texts:
        assert "restore the old code" in text
        assert SECRET not in text


@pytest.mark.parametrize("is_declared", [False, True])
@pytest.mark.parametrize("model", [Limit, Queue])
def test_a_waiting_run_offers_to_edit_only_a_limit_that_can_be_edited(admin_client, model, is_declared):
    if model is Limit:
        Limit.objects.set("customer:*", max_running=1, pattern=True)
    else:
        Queue.objects.set("default", concurrency=1)
    WorkflowFactory(status=Status.PENDING, limit_key="customer:7")
    model.objects.update(code_owned=is_declared)
    run = deploy(lambda: None, limit_key="customer:7").enqueue()
    text = admin_client.get(page(run)).text
    assert ("View limit" in text, "Edit limit" in text) == (is_declared, not is_declared)


def test_the_key_of_a_run_stays_hidden_while_its_step_waits_for_a_retry(reader):
    Limit.objects.set("u:*", pattern=True, rate_limit=1, rate_period=600)
    fail = step(name="fail", max_attempts=3)(lambda: 1 / 0)
    run = deploy(lambda password: fail(), limit_key="u:{password}").enqueue(SECRET)
    drain()
    pages = read_pages(reader, run)
    assert ("waiting for the rate limit" in pages, SECRET in pages) == (True, False)


def test_a_failure_handler_hides_the_partition_key_that_it_inherits(reader):
    handler = workflow(name="handler")(lambda run: None)
    run = deploy(lambda password: 1 / 0, partition_key="{password}", on_failure=handler).enqueue(SECRET)
    drain()
    follow_up = WorkflowStatus.objects.get(name="handler", partition_key=SECRET)
    assert SECRET not in read_pages(reader, follow_up)
    WorkflowStatus.objects.filter(pk=run.id).delete()
    assert SECRET not in read_pages(reader, follow_up)


def test_the_key_of_a_scheduled_task_stays_hidden_after_its_template_has_changed(reader, monkeypatch):
    schedules.set("nightly", sign_in, args=["bob", SECRET], every=60)
    run = schedules.run_now("nightly")
    undeclare(sign_in.module_path)
    monkeypatch.setitem(globals(), "sign_in", task(sign_in.func, schedulable=True, limit_key="v2:{user}"))
    assert SECRET not in read_pages(reader, run)


def test_the_key_of_a_waiting_step_stays_hidden_after_its_template_has_changed(reader):
    call = step(name="call", limit_key="api:{password}")(lambda password: None)
    Limit.objects.hold(f"api:{SECRET}", 3600)
    run = deploy(lambda password: call(password)).enqueue(SECRET)
    drain()
    with mock.patch.dict(steps, clear=True):
        assert SECRET not in read_pages(reader, run)


def test_a_held_key_stays_hidden_after_its_runs_are_gone(reader):
    deploy(lambda password: None, limit_key="u:{password}")
    Limit.objects.hold(f"u:{SECRET}", 3600)
    assert SECRET not in read_pages(reader)


def test_a_key_that_holds_a_whole_dictionary_is_hidden(reader):
    run = deploy(lambda account: None, limit_key="u:{account}").enqueue({"password": SECRET})
    assert SECRET not in read_pages(reader, run)


def test_the_reason_of_an_ordered_run_hides_its_key(redacting):
    login = deploy(lambda password: recv(), limit_key="u:{password}", ordered=True)
    _first, second = login.enqueue(SECRET), login.enqueue(SECRET)
    drain()
    assert control.why_waiting(second.id)[-1].limit_key == "u:•••"


def test_a_key_that_a_step_spells_out_is_shown_although_it_fits_a_template(reader):
    step(name="charge", limit_key="stripe")(lambda: None)
    deploy(lambda password: None, limit_key="{password}")
    Limit.objects.hold("stripe", 3600)
    assert "<strong>stripe</strong>" in read_pages(reader)
