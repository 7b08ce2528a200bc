"""Admin actions that pass the selected rows to a workflow."""

import re

import pytest
from django.contrib import admin
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Permission, User
from django.contrib.messages import get_messages
from django.contrib.messages.storage.cookie import CookieStorage
from django.db import transaction
from django.db.models import F, QuerySet, Window
from django.db.models.functions import RowNumber

from django_durable import Selection, control, in_batches, retrieve, step, workflow
from django_durable.admin import batch_action, enqueue_selection
from django_durable.exceptions import DurableError, InvalidOption, WorkflowIDInUse
from django_durable.models import Event, Queue, StreamEntry, WorkflowStatus
from django_durable.testing import drain, eager, fail_step, shift
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@step(atomic=True)
def increment(rows):
    rows.update(amount=F("amount") + 1)


@pytest.fixture
def change(db, monkeypatch):
    for module in ("admin.selections", "workflows.steps.rows"):
        monkeypatch.setattr(f"django_durable.{module}.KEYS_PER_ENTRY", 3)
    Ledger.objects.bulk_create(Ledger(amount=0, step="chosen" if number < 8 else "") for number in range(10))

    @workflow(name="test.change_rows")
    def change(selection, size=4, pause=0):
        return in_batches(selection, increment, size=size, pause=pause)

    return change


CHOSEN = Ledger.objects.filter(step="chosen")
ONCE = [1] * 8 + [0] * 2


def amounts():
    return list(Ledger.objects.order_by("pk").values_list("amount", flat=True))


@pytest.mark.parametrize("size", [1, 3, 4, 7, 100])
def test_enqueue_selection_keeps_a_snapshot_of_the_selection_until_the_run_succeeds(change, size):
    run = enqueue_selection(change, CHOSEN, size=size)
    Ledger.objects.update(step=F("run_id"))
    Ledger.objects.filter(pk=Ledger.objects.latest("pk").pk).update(step="chosen")
    drain()
    assert (run.result(timeout=0), amounts(), StreamEntry.objects.count()) == (8, ONCE, 0)


def test_a_fork_can_process_the_selected_rows_after_the_failed_original_run_is_deleted(change):
    run = enqueue_selection(change, CHOSEN, pause=60)
    drain()
    shift(60)
    with fail_step(increment, ValueError):
        drain()
    copy = run.fork(from_step=2)
    run.delete()
    assert set(StreamEntry.objects.values_list("workflow_id", flat=True)) == {copy.id}
    drain()
    assert (copy.result(timeout=0), amounts(), StreamEntry.objects.count()) == (8, ONCE, 0)


def test_a_fork_fails_if_the_original_run_has_already_processed_all_selected_rows(change):
    run = enqueue_selection(change, CHOSEN)
    drain()
    copy = run.fork()
    drain()
    assert "Select the rows again" in WorkflowStatus.objects.get(pk=copy.id).error
    assert amounts() == ONCE


def test_enqueue_selection_stores_no_selected_rows_if_the_enqueue_is_rejected(change):
    enqueue_selection(change.using(id="taken"), CHOSEN.none())
    with pytest.raises(WorkflowIDInUse):
        enqueue_selection(change.using(id="taken"), CHOSEN)
    with pytest.raises(TypeError):
        enqueue_selection(change, CHOSEN, colour="red")
    assert not StreamEntry.objects.exists()


def test_enqueue_selection_works_in_eager_mode(change):
    with eager(), transaction.atomic():
        assert enqueue_selection(change, CHOSEN).result(timeout=0) == 8


@pytest.mark.parametrize(
    "events",
    [Event.objects.all(), Event.objects.distinct(), Event.objects.annotate(number=Window(RowNumber()))],
    ids=["plain", "distinct", "window"],
)
def test_rows_with_a_composite_key_can_be_selected(events):
    @step(atomic=True)
    def clear(events):
        events.update(value="null")

    @workflow(name="test.clear")
    def clear_all(selection):
        return in_batches(selection, clear, size=1)

    Event.objects.bulk_create(
        Event(workflow_id="a", key=key, value="1", updated_at="2030-01-01T00:00Z") for key in "xy"
    )
    enqueue_selection(clear_all, events)
    drain()
    assert Event.objects.filter(workflow_id="a", value="null").count() == 2


class MarkingQuerySet(QuerySet):
    def delete(self):
        return self.update(amount=1)


@pytest.fixture
def remove(change):
    @step(atomic=True)
    def delete(rows):
        rows.delete()

    @workflow(name="test.remove")
    def remove(selection):
        return in_batches(selection, delete, size=3)

    return remove


def test_batches_use_the_original_queryset_class_without_reapplying_the_filters(remove):
    enqueue_selection(remove, MarkingQuerySet(Ledger).filter(step="chosen"))
    Ledger.objects.update(step="")
    drain()
    assert amounts() == ONCE


def test_a_selection_stored_without_a_queryset_class_uses_the_default_manager(remove, monkeypatch):
    run = enqueue_selection(remove, CHOSEN)
    stored = WorkflowStatus.objects.filter(pk=run.id)
    as_in_0_3, count = re.subn(r', ?"queryset_class": ?"[^"]*"', "", stored.get().input)
    assert count == stored.update(input=as_in_0_3) == 1
    with monkeypatch.context() as patch:
        patch.setattr(Ledger._default_manager, "get_queryset", MarkingQuerySet(Ledger).none)
        drain()
    assert amounts() == ONCE


def test_a_run_is_delayed_until_its_custom_queryset_class_can_be_imported(remove, monkeypatch):
    run = enqueue_selection(remove, MarkingQuerySet(Ledger).filter(step="chosen"))
    with monkeypatch.context() as deploy:
        deploy.delitem(globals(), "MarkingQuerySet")
        drain()
    assert (run.status, amounts()) == ("DELAYED", [0] * 10)
    shift(600)
    drain()
    assert amounts() == ONCE


def test_enqueue_selection_requires_a_queryset_class_to_be_importable_or_used_by_a_manager(
    remove, monkeypatch
):
    class Local(MarkingQuerySet):
        pass

    with pytest.raises(InvalidOption, match="module level"):
        enqueue_selection(remove, Local(Ledger))
    monkeypatch.setattr(Ledger._default_manager, "get_queryset", lambda: Local(Ledger))
    enqueue_selection(remove, Local(Ledger).filter(step="chosen"))
    drain()
    assert amounts() == ONCE


NUMBERED = Ledger.objects.annotate(number=Window(RowNumber(), order_by="pk"))
DEPENDENT = {
    "window": NUMBERED.filter(step="chosen").order_by("-number"),
    "filtered window": NUMBERED.filter(number__lte=8),
    "distinct": CHOSEN.order_by("id").distinct("id"),
    "slice": Ledger.objects.order_by("pk")[:8],
    "union": CHOSEN.union(CHOSEN, all=True),
}


@pytest.mark.parametrize("queryset", DEPENDENT.values(), ids=DEPENDENT)
def test_enqueue_selection_accepts_window_distinct_sliced_and_union_querysets(change, queryset):
    enqueue_selection(change, queryset)
    drain()
    assert amounts() == ONCE


def test_batch_action_with_select_all_processes_every_filtered_row_and_links_to_its_run(
    admin_client, monkeypatch
):
    @step(atomic=True)
    def deactivate(users):
        users.update(is_active=False)

    @workflow(name="test.deactivate_users")
    def deactivate_users(users):
        return in_batches(users, deactivate, size=2, pause=60)

    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [batch_action(deactivate_users)])
    users = User.objects.bulk_create(User(username=name) for name in "abc")
    assert "Deactivate users" in admin_client.get("/admin/auth/user/").text
    form = {"action": "test.deactivate_users", "select_across": 1, "_selected_action": [users[0].pk]}
    response = admin_client.post("/admin/auth/user/?is_staff__exact=0", form)
    run = WorkflowStatus.objects.get()
    page = f"/admin/durable/workflowstatus/{run.pk}/change/"
    assert page in str(*get_messages(response.wsgi_request))
    assert run.pk in LogEntry.objects.get().change_message
    drain()
    text = admin_client.get(page).text
    assert "2 of 3 rows" in text
    assert "Stream &#x27;" not in text
    shift(60)
    drain()
    assert "3 of 3 rows" in admin_client.get(page).text
    assert list(User.objects.filter(is_active=True)) == [User.objects.get(username="admin")]


@pytest.mark.parametrize("select_across", [0, 1])
def test_batch_action_is_refused_while_it_is_still_working_on_the_same_rows(
    admin_client, monkeypatch, select_across
):
    action = batch_action(workflow(name="test.welcome")(lambda users: None))
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [action])

    def submit(user):
        form = {"action": "test.welcome", "select_across": select_across, "_selected_action": [user.pk]}
        response = admin_client.post(f"/admin/auth/user/?q={user.username}", form)
        return str(list(get_messages(response.wsgi_request))[-1])

    ann, bob = (User.objects.create(username=name) for name in ("ann", "bob"))
    submit(ann)
    first = WorkflowStatus.objects.get()
    assert submit(ann) == f"Run {first.pk} is still working on these rows, so nothing was started."
    assert "Started" in submit(bob)
    assert drain() == 2
    assert "Started" in submit(ann)


def test_two_users_may_each_select_all_of_their_own_rows(client, monkeypatch):
    users = admin.site.get_model_admin(User)
    monkeypatch.setattr(users, "actions", [batch_action(workflow(name="test.welcome")(lambda users: None))])
    monkeypatch.setattr(users, "get_queryset", lambda request: User.objects.filter(pk=request.user.pk))
    for name in ("ann", "bob"):
        client.force_login(user := User.objects.create_superuser(name))
        form = {"action": "test.welcome", "select_across": 1, "_selected_action": [user.pk]}
        client.post("/admin/auth/user/", form)
    assert WorkflowStatus.objects.count() == 2


def test_code_may_call_a_batch_action_for_several_querysets(rf, admin_user, change):
    request = rf.post("/")
    request.user, request._messages = admin_user, CookieStorage(request)
    for name in ("chosen", ""):
        batch_action(change)(admin.ModelAdmin(Ledger, admin.site), request, Ledger.objects.filter(step=name))
    assert WorkflowStatus.objects.count() == 2


def test_the_run_of_a_batch_action_can_move_to_another_queue(admin_client, admin_user, change, monkeypatch):
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [batch_action(change)])
    admin_client.post("/admin/auth/user/", {"action": change.name, "_selected_action": [admin_user.pk]})
    Queue.objects.create(name="bulk")
    control.resume(WorkflowStatus.objects.get().pk, queue="bulk")
    assert WorkflowStatus.objects.get().queue == "bulk"


@pytest.mark.parametrize("advice", ["wait", "cancel"])
def test_a_fork_is_refused_while_the_run_of_a_batch_action_would_change_the_same_rows(
    rf, admin_user, change, advice
):
    @workflow(name="test.change_slowly")
    def change_slowly(selection):
        return in_batches(selection, increment, size=4, pause=60)

    request = rf.post("/", {"_selected_action": list(CHOSEN.values_list("pk", flat=True))})
    request.user, request._messages = admin_user, CookieStorage(request)
    batch_action(change_slowly)(admin.ModelAdmin(Ledger, admin.site), request, CHOSEN)
    drain()
    run = retrieve(WorkflowStatus.objects.get().pk)
    with pytest.raises(DurableError, match="Wait for it, or cancel it"):
        run.fork(from_step=None)
    if advice == "cancel":
        run.cancel()
        run = run.fork(from_step=None)
    for _ in range(3):
        drain()
        shift(60)
    assert (run.result(timeout=0), amounts()) == (8, ONCE)


def test_batch_action_shows_the_reason_when_its_enqueue_is_rejected(
    admin_client, admin_user, change, monkeypatch
):
    action = batch_action(change.using(deduplication_id="one at a time"))
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [action])
    form = {"action": "test.change_rows", "_selected_action": [admin_user.pk]}
    for _ in range(2):
        response = admin_client.post("/admin/auth/user/", form)
    assert "one at a time" in str(list(get_messages(response.wsgi_request))[-1])
    assert WorkflowStatus.objects.count() == LogEntry.objects.count() == 1


def test_batch_action_requires_the_change_permission_of_the_model(client, change, monkeypatch):
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [batch_action(change)])
    viewer = User.objects.create(username="viewer", is_staff=True)
    viewer.user_permissions.add(Permission.objects.get(codename="view_user"))
    client.force_login(viewer)
    client.post("/admin/auth/user/", {"action": "test.change_rows", "_selected_action": [viewer.pk]})
    assert not WorkflowStatus.objects.exists()


def test_batch_action_uses_the_given_description_and_permissions(client, change, monkeypatch):
    action = batch_action(change, description="Count these", permissions=["view"])
    monkeypatch.setattr(admin.site.get_model_admin(User), "actions", [action])
    viewer = User.objects.create(username="viewer", is_staff=True)
    viewer.user_permissions.add(Permission.objects.get(codename="view_user"))
    client.force_login(viewer)
    assert "Count these" in client.get("/admin/auth/user/").text
    client.post("/admin/auth/user/", {"action": "test.change_rows", "_selected_action": [viewer.pk]})
    assert WorkflowStatus.objects.get().name == "test.change_rows"


def test_the_workflow_gets_a_selection_that_knows_the_number_of_its_rows(change):
    selection = enqueue_selection(change, CHOSEN).arguments()["selection"]
    assert isinstance(selection, Selection)
    assert selection.count == 8
