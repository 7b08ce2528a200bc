"""Each admin page and action requires its permission, for both GET and POST."""

import pytest
from django.contrib.auth.models import Permission, User
from django.db.models.functions import Now
from django.urls import reverse

from django_durable import Status, schedules, workflow
from django_durable.admin.runs.actions import COMMANDS
from django_durable.models import Executor, Limit, Queue, Schedule, WorkflowStatus
from tests.admin.runs import back_off, run_in
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory
from tests.support.stopped_runs import stop_at_changed_arguments

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

VIEW = "view_workflowstatus"
COMMANDED = {
    "retry": Status.ERROR,
    "resume": Status.CANCELLED,
    "retry_now": Status.WAITING,
    "start_now": Status.DELAYED,
    "accept": Status.DELAYED,
    "fork": Status.SUCCESS,
    "rewind": Status.SUCCESS,
    "cancel": Status.ENQUEUED,
}
USERS = ["nobody", "staff", "viewer", "others", "holder", "superuser"]


def log_in(client, user, permission):
    """`others` has every right of the app but this one."""
    if user == "nobody":
        return
    if user == "superuser":
        client.force_login(User.objects.create_superuser("root"))
        return
    account = User.objects.create_user(user, is_staff=True)
    of_app = Permission.objects.filter(content_type__app_label="durable")
    granted = {
        "staff": of_app.none(),
        "viewer": of_app.filter(codename__startswith="view_"),
        "others": of_app.exclude(codename=permission),
        "holder": of_app.filter(codename__in=[VIEW, permission]),
    }
    account.user_permissions.set(granted[user])
    client.force_login(account)


def test_the_permission_tests_cover_every_run_action():
    assert set(COMMANDED) == set(COMMANDS)


@pytest.mark.parametrize("user", USERS)
@pytest.mark.parametrize("name", COMMANDED)
def test_a_run_action_requires_its_permission_and_a_post_request(client, user, name):
    if name == "accept":
        (run,) = stop_at_changed_arguments()
    else:
        run = run_in(COMMANDED[name], does=back_off if name == "retry_now" else None)
    before = list(WorkflowStatus.objects.values())
    log_in(client, user, COMMANDS[name].permission)
    one = reverse("admin:durable_workflowstatus_do", args=[run.id, name])
    allowed = 200 if user in ("holder", "superuser") else 302 if user == "nobody" else 403
    asks = name in ("accept", "cancel", "fork", "resume", "retry", "rewind")
    assert client.get(one).status_code == (allowed if asks or user in ("nobody", "staff") else 405)
    all_of_them = reverse("admin:durable_workflowstatus_ask", args=[name], query={"q": run.id})
    assert client.get(all_of_them).status_code == allowed
    assert list(WorkflowStatus.objects.values()) == before
    for address in (one, all_of_them):
        client.post(address, {"from_step": "1"})
        assert (list(WorkflowStatus.objects.values()) != before) == (user in ("holder", "superuser"))


@pytest.mark.parametrize("user", USERS)
def test_unpausing_a_queue_requires_permission_and_a_post_request(client, user):
    QueueFactory(name="mail", paused_at=Now())
    log_in(client, user, "pause_queue")
    address = reverse("admin:durable_queue_unpause", args=["mail"])
    assert client.get(address).status_code in (302, 405)
    assert Queue.objects.get(pk="mail").paused_at is not None
    client.post(address)
    is_open = Queue.objects.get(pk="mail").paused_at is None
    assert is_open == (user == "superuser" or user == "holder")


@pytest.mark.parametrize("user", USERS)
@pytest.mark.parametrize(("page", "permission"), [("send", "send_message"), ("again", "fork_workflow")])
def test_sending_a_message_and_running_again_require_permission(client, user, page, permission):
    run = run_in(Status.WAITING)
    log_in(client, user, permission)
    address = reverse(f"admin:durable_workflowstatus_{page}", args=[run.pk])
    response = client.post(address, {"topic": "", "message": "1", "arguments": '{"args": [1]}'})
    changed = run.messages.exists() or WorkflowStatus.objects.count() > 1
    allowed = user == "superuser" or (
        user == "holder" and page == "send"
    )  # to run again one sees the payload
    assert changed == allowed
    assert (response.status_code == 403) == (not allowed and user != "nobody")


def stored():
    return [list(model.objects.values()) for model in (Executor, Limit, Schedule, WorkflowStatus)]


def only_a_post_changes(client, address, form):
    """Whether the form changes anything; sent by GET it must not."""
    before = stored()
    client.get(address, form)
    assert stored() == before
    client.post(address, form)
    return stored() != before


@pytest.mark.parametrize("user", USERS)
@pytest.mark.parametrize("verb", ["add", "change", "delete"])
def test_editing_a_limit_requires_permission_and_a_post_request(client, user, verb):
    LimitFactory(key="mail", max_running=1)
    log_in(client, user, f"{verb}_limit")
    address = reverse(f"admin:durable_limit_{verb}", args=[] if verb == "add" else ["mail"])
    form = {"key": "new", "max_running": "7"}
    assert only_a_post_changes(client, address, form) == (user in ("holder", "superuser"))


@pytest.mark.parametrize("user", USERS)
@pytest.mark.parametrize("action", ["pause", "resume", "run_now"])
def test_a_schedule_action_requires_permission_and_a_post_request(client, user, action):
    @workflow(schedulable=True)
    def report():
        pass

    schedules.set("hourly", report, every=3600)
    if action == "resume":
        schedules.pause("hourly")
    log_in(client, user, "change_schedule")
    address = reverse("admin:durable_schedule_changelist")
    form = {"action": action, "_selected_action": "hourly"}
    assert only_a_post_changes(client, address, form) == (user in ("holder", "superuser"))


@pytest.mark.parametrize("verb", ["change", "delete"])
def test_even_a_superuser_cannot_edit_a_worker(admin_client, verb):
    address = reverse(f"admin:durable_executor_{verb}", args=[ExecutorFactory().pk])
    assert admin_client.post(address, {"post": "yes"}).status_code == 403
