"""The list and detail pages of runs, and their actions."""

from datetime import UTC, datetime, timedelta
from urllib.parse import quote

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.admin.utils import quote as admin_quote
from django.contrib.auth.models import Permission, User
from django.db.models.functions import Now
from django.urls import reverse
from django.utils import timezone

from django_durable import Options, Status, enqueue_by_name, set_event, step, workflow, write_stream
from django_durable.admin.runs import changelist, sidebar, steps
from django_durable.core.states import LABELS, sources
from django_durable.models import Schedule, WorkflowStatus
from django_durable.payloads.errors import describe
from django_durable.runs import enqueue
from django_durable.testing import drain
from tests.admin.runs import altered, call_step, run_in, three_steps
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory, StepFactory, WorkflowFactory

pytestmark = [pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"


def page(run):
    return reverse("admin:durable_workflowstatus_change", args=[run.pk])


@pytest.fixture
def staff(client):
    """Log somebody in who may do exactly this."""

    def staff(*codenames):
        user = User.objects.create_user("staff", is_staff=True)
        user.user_permissions.set(Permission.objects.filter(codename__in=codenames))
        assert user.user_permissions.count() == len(codenames)
        client.force_login(user)
        return client

    return staff


def act(client, action, *runs, **more):
    form = {"action": action, "_selected_action": [run.pk for run in runs], **more}
    response = client.post(LIST, form, follow=True)
    assert response.status_code == 200
    return [str(message) for message in response.context["messages"]]


class TestRunList:
    def test_the_list_shows_the_label_of_each_status(self, admin_client):
        for status in Status:
            run_in(status)
        html = admin_client.get(LIST).content.decode()
        for label in LABELS.values():
            assert f">{label}</span>" in html

    @pytest.mark.parametrize(("last_event", "crashes"), [("park", 3), ("recover", 2)])
    def test_a_quarantined_run_shows_how_many_times_it_lost_its_worker(
        self, admin_client, last_event, crashes
    ):
        run = run_in(Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED)
        WorkflowStatus.objects.update(
            activity=[*run.activity[:-1], {**run.activity[-1], "event": last_event}]
        )
        for address in (LIST, f"{LIST}{run.pk}/change/"):
            assert f"Lost its worker {crashes} times" in admin_client.get(address).text

    def test_the_newest_runs_are_listed_first(self, admin_client):
        run_in(id="old")
        run_in(id="new")
        rows = admin_client.get(LIST).context["cl"].result_list
        assert [row.pk for row in rows] == ["new", "old"]

    def test_the_link_to_a_run_escapes_its_id_and_keeps_the_lists_filters(self, admin_client):
        run_in(Status.ERROR, id="ü/1 %")
        link = f"{LIST}%C3%BC_2F1%20_25/change/?_changelist_filters=status%3DERROR"
        assert f'href="{link}"' in admin_client.get(LIST, {"status": "ERROR"}).text
        assert admin_client.get(link).status_code == 200

    def test_the_list_loads_no_payloads(self, admin_client, django_assert_max_num_queries):
        for _ in range(30):
            run_in(Status.ERROR, "x")
        with django_assert_max_num_queries(9):  # the same number for any number of rows
            response = admin_client.get(LIST)
        row = response.context["cl"].result_list[0]
        assert row.get_deferred_fields() >= {"input", "output", "error", "headers", "attributes"}

    @pytest.mark.parametrize(
        ("query", "found"),
        [
            ("status=ERROR", ["b"]),
            ("queue=mail", ["c"]),
            ("queue=nowhere", []),
            ("queue=%00", []),
            ("name=gone", ["d"]),
            ("status=NONSENSE", []),
            ("q=id:a", ["a"]),
            ("q=b+c", ["b c"]),
            ("q=B+C", ["b c"]),
            ("q=%25", []),
            ("q=%00", []),
            ("status=ERROR&queue=mail", []),
        ],
    )
    def test_filters_and_search_return_only_matching_runs(self, admin_client, query, found):
        QueueFactory(name="mail")
        run_in(id="a")
        run_in(Status.ERROR, id="b")
        run_in(id="c", queue="mail")
        run_in(id="d", name="gone")
        run_in(id="b c")
        response = admin_client.get(f"{LIST}?{query}")
        assert response.status_code == 200
        assert sorted(row.pk for row in response.context["cl"].result_list) == found

    def test_the_filters_offer_a_bounded_number_of_choices(self, admin_client, monkeypatch):
        monkeypatch.setattr(sidebar, "MAX_CHOICES", 2)
        for _ in range(5):
            QueueFactory()
        filters = {spec.title: spec for spec in admin_client.get(LIST).context["cl"].filter_specs}
        shortened = [f"{title} (first 2)" for title in ("time created", "time finished", "queue", "workflow")]
        assert set(filters) == {"level", "interruption", *shortened}
        assert [len(filters[title].lookup_choices) for title in shortened] == [2] * 4

    @pytest.mark.parametrize(
        "lookup", ["input__contains=secret", "error__startswith=a", "output__regex=.", "id__gt=a"]
    )
    def test_a_lookup_on_a_payload_in_the_url_is_refused(self, admin_client, lookup):
        run_in(Status.SUCCESS, "secret")
        assert admin_client.get(f"{LIST}?{lookup}").status_code == 400

    def test_the_list_stops_counting_at_its_row_limit_and_says_so(self, admin_client, monkeypatch):
        monkeypatch.setattr(changelist, "MAX_ROWS", 3)
        for _ in range(3):
            run_in()
        assert "Only the first" not in admin_client.get(LIST).content.decode()
        run_in()
        response = admin_client.get(LIST)
        assert response.context["cl"].result_count == 3
        assert "Only the first 3 are listed" in response.content.decode()

    def test_the_page_of_a_run_says_when_its_workflow_is_not_registered(self, admin_client):
        for name, is_told in (("gone.app", True), ("testapp.echo", False)):
            html = admin_client.get(page(enqueue_by_name(name).record)).content.decode()
            assert ("does not have the workflow" in html) == is_told

    def test_a_duration_is_never_negative(self, admin_client):
        altered(run_in(), started_at=Now() + timedelta(hours=1), created_at=Now() + timedelta(hours=1))
        assert "took 0 ms<" in admin_client.get(LIST).content.decode()


class TestRunPage:
    def test_the_page_shows_the_input_the_output_and_each_step(self, admin_client):
        def work():
            call_step("pay", "receipt")
            call_step("ship", raised=ValueError("no van"))
            return "parcel"

        run = run_in(Status.SUCCESS, "ä", does=work)
        html = admin_client.get(page(run)).content.decode()
        for text in ("ä", "parcel", "receipt", "pay", "ship", "ValueError", "no van"):
            assert text in html

    def test_times_are_shown_with_milliseconds_in_the_current_time_zone(self, admin_client):
        run = altered(run_in(), created_at=datetime(2026, 7, 1, 22, 0, 5, 4_000, tzinfo=UTC))
        with timezone.override("Asia/Tokyo"):
            html = admin_client.get(page(run)).content.decode()
        assert ">July 2, 2026, 07:00:05.004<" in html

    def test_a_user_without_the_payload_permission_sees_no_payloads(self, staff):
        def work():
            call_step("ship", raised=ValueError("secret step error"))
            return call_step("pay", "secret out")

        run = run_in(Status.SUCCESS, "secret in", does=work)
        failed = run_in(Status.ERROR, raised=ValueError("secret error"))
        client = staff("view_workflowstatus")
        for url in (page(run), page(failed), LIST):
            html = client.get(url).content.decode()
            assert "secret" not in html
        assert "may not see payloads" in client.get(page(run)).content.decode()

    def test_a_user_with_the_payload_permission_sees_payloads(self, staff):
        run = run_in(does=lambda: "secret out")
        assert "secret out" in staff("view_workflowstatus", "view_payload").get(page(run)).content.decode()

    def test_a_run_cannot_be_edited_added_or_deleted(self, admin_client):
        run = run_in(Status.ERROR)
        before = WorkflowStatus.objects.values().get()
        response = admin_client.post(page(run), {"status": "SUCCESS", "name": "os.system", "input": "[]"})
        assert response.status_code == 403
        assert admin_client.get(f"{LIST}add/").status_code == 403
        assert admin_client.post(f"{LIST}add/", {"id": "x", "name": "os.system"}).status_code == 403
        assert (
            admin_client.post(reverse("admin:durable_workflowstatus_delete", args=[run.pk])).status_code
            == 403
        )
        assert WorkflowStatus.objects.values().get() == before

    @pytest.mark.parametrize("key", ["nobody", "_00", "_ED_A0_80", "%00", "x" * 5000])
    def test_an_unknown_id_shows_a_message_that_the_run_does_not_exist(self, admin_client, key):
        response = admin_client.get(f"{LIST}{key}/change/", follow=True)
        assert response.status_code == 200
        assert "exist" in str(next(iter(response.context["messages"])))

    def test_the_page_of_a_run_renders_when_its_worker_and_parent_no_longer_exist(self, admin_client):
        run = altered(run_in(Status.PENDING), parent_id="gone")
        html = admin_client.get(page(run)).content.decode()
        assert str(WorkflowStatus.objects.get().executor_id) in html
        assert ">gone<" in html

    def test_a_long_history_is_split_into_pages(self, admin_client, monkeypatch):
        monkeypatch.setattr(steps, "STEPS_PER_PAGE", 3)
        run = run_in(does=lambda: [call_step(f"step-{number}") for number in range(1, 6)])
        html = admin_client.get(page(run)).content.decode()
        assert "step-3" in html
        assert "step-4" not in html
        assert "Steps 1 to 3" in html
        html = admin_client.get(f"{page(run)}?step=4").content.decode()
        assert "step-5" in html
        assert "step-3" not in html


DAMAGED = [
    {"name": "gone.app"},
    {"queue": "nowhere"},
    {"input": "{damaged"},
    {"input": '{"args": [{"$": "dataclass", "v": "os:system"}]}'},
    {"output": '{"$": "nothing"}', "serialization": "msgpack"},
    {"input": "[" * 5000 + "]" * 5000},
    {"output": '"\\ud800\\u0000"'},
    {"output": "1" * 5000},
    {"error": "not a JSON"},
    {"error": ""},
    {"error": '{"type": 1}'},
    {"error": describe(ValueError("x" * 10**6))},
    {"input": '"' + "x" * 10_000_000 + '"'},
    {"error": "y" * 20_000_000},
    {"attributes": {"a": 1}},
    {"app_version": "from the future", "attempt": 2**31 - 1},
    {"seq": 2**53 + 1},
    {"activity": [1, {"at": "x"}, {"at": "2026-01-01", "event": [], "error": 1}], "failed_attempts": "x"},
    {"activity": 1},
]


@pytest.mark.slow
@pytest.mark.parametrize("columns", DAMAGED, ids=lambda columns: repr(columns)[:40])
def test_pages_render_with_a_bounded_size_whatever_a_run_contains(admin_client, columns):
    run = altered(run_in(Status.ERROR, does=three_steps), **columns)
    run.steps.filter(step=1).update(output=columns.get("input", "1"))
    run.steps.filter(step=2).update(output=None, error=columns.get("error", "{}"))
    history = reverse("admin:durable_workflowstatus_history", args=[run.pk])
    for url in (LIST, f"{LIST}?status=ERROR", f"{LIST}?q={run.pk}", page(run), history):
        response = admin_client.get(url)
        assert response.status_code == 200
        assert len(response.content) < 1_000_000
    assert act(admin_client, "retry", run) == ["1 run retried."]


EVIL = """<img src=x onerror=alert(1)>"'</script><script>alert(1)</script>{{7*7}}"""


@pytest.mark.slow
def test_text_from_a_run_is_escaped_on_every_page(admin_client):
    kind = type(EVIL, (Exception,), {})
    QueueFactory(name=EVIL)
    parent = run_in(id="parent")
    for status in (Status.ERROR, Status.DELAYED, Status.PENDING):
        run = WorkflowFactory.create(  # written by hand, to fill every column at once
            status=status,
            id=EVIL + status,
            name=EVIL,
            queue=EVIL,
            partition_key=EVIL,
            limit_key=EVIL,
            deduplication_id=EVIL + status,
            app_version=EVIL,
            forked_from=EVIL,
            schedule_name=EVIL,
            parent_id=parent.pk,
            attributes={EVIL: EVIL},
            activity=[{"at": "2026-01-01", "event": "approve", **dict.fromkeys(("by", "tool", "run"), EVIL)}],
            input=f'["{EVIL!r}"]',
            output=EVIL,
            raised=kind(EVIL),
        )
        StepFactory(workflow=run, step=1, name=EVIL, output=EVIL, child=EVIL)
        StepFactory(workflow=run, step=2, name=EVIL, output=None, raised=kind(EVIL))
        for topic in (EVIL, enqueue.DROPPED_ARGUMENTS):
            run.messages.create(topic=topic, payload=f'"{EVIL!r}"', sent_at=Now())
        of_run = ("change", "history", "again")
        urls = [reverse(f"admin:durable_workflowstatus_{name}", args=[run.pk]) for name in of_run]
        urls += [
            reverse("admin:durable_workflowstatus_do", args=[run.pk, name]) for name in ("cancel", "fork")
        ]
        ask = reverse("admin:durable_workflowstatus_ask", args=["cancel"], query={"q": EVIL, "name": EVIL})
        filtered = [f"{LIST}?{name}={quote(EVIL)}" for name in ("queue", "q")]
        for url in [*urls, ask, LIST, *filtered, "/admin/durable/"]:
            refuse_markup(admin_client.get(url))
    chosen = [EVIL + Status.PENDING, EVIL + Status.ERROR]
    refuse_markup(admin_client.post(LIST, {"action": "cancel", "_selected_action": chosen}, follow=True))


def test_events_streams_and_approvals_are_escaped(admin_client):
    def publish():
        set_event(EVIL, EVIL)
        set_event("approval", [{"id": EVIL, "tool": EVIL, "arguments": {EVIL: EVIL}}])
        write_stream(EVIL, EVIL)

    run = run_in(Status.WAITING, does=publish, topic=f"approval {EVIL}")
    shown = admin_client.get(page(run)).context["durable"]
    assert (len(shown["published"]), len(shown["approvals"])) == (3, 1)
    for url in (page(run), f"{LIST}?status=approval", "/admin/durable/"):
        refuse_markup(admin_client.get(url))


def test_names_of_workers_queues_limits_and_schedules_are_escaped_on_every_page(admin_client):
    ExecutorFactory(hostname=EVIL, app_version=EVIL, queues=[EVIL])
    QueueFactory(name=EVIL)
    LimitFactory(key=EVIL)
    Schedule.objects.create(name=EVIL, workflow=EVIL, interval=timedelta(hours=1), input="{}", problem=EVIL)
    for model in ("queue", "limit", "schedule"):
        refuse_markup(admin_client.get(f"/admin/durable/{model}/"))
        refuse_markup(admin_client.get(reverse(f"admin:durable_{model}_change", args=[admin_quote(EVIL)])))
    for address in ("/admin/", "/admin/durable/", "/admin/durable/executor/"):
        refuse_markup(admin_client.get(address))


def refuse_markup(response):
    html = response.content.decode()
    assert response.status_code == 200
    assert response.headers["Content-Type"].startswith("text/html")
    assert "<img src=x" not in html
    assert "<script>alert" not in html
    assert "{{7*7}}" in html or "alert(1)" not in html


@pytest.mark.slow
class TestActions:
    @pytest.mark.parametrize("verb", ["cancel", "resume", "retry"])
    @pytest.mark.parametrize("status", Status)
    def test_an_action_changes_a_run_only_if_its_status_allows_it_and_reports_the_result(
        self, admin_client, verb, status
    ):
        run = run_in(status)
        told = act(admin_client, verb, run)
        now = WorkflowStatus.objects.get().status
        if status in sources(verb) and not (verb == "resume" and status == Status.ENQUEUED):
            assert now == (Status.CANCELLED if verb == "cancel" else Status.ENQUEUED)
            assert told[0].startswith("1 run ")
            assert LogEntry.objects.get().object_id == run.pk
        else:
            assert now == status
            assert f"(1 {LABELS[status].lower()})" in told[0]
            assert not LogEntry.objects.exists()

    def test_the_messages_count_both_the_changed_and_the_skipped_runs(self, admin_client):
        runs = [run_in(status) for status in (Status.ENQUEUED, Status.PENDING, Status.SUCCESS, Status.ERROR)]
        changed, skipped = act(admin_client, "cancel", *runs)
        assert "2 runs cancelled" in changed
        assert "1 failed, 1 succeeded" in skipped
        assert LogEntry.objects.count() == 2

    def test_an_action_can_apply_to_all_runs_that_match_a_filter(self, admin_client):
        runs = [run_in(Status.CANCELLED) for _ in range(3)]
        run_in(Status.MAX_RECOVERY_ATTEMPTS_EXCEEDED)
        form = {"action": "resume", "_selected_action": [runs[0].pk], "select_across": "1"}
        question = admin_client.post(f"{LIST}?status=CANCELLED", form, follow=True)
        assert WorkflowStatus.objects.filter(status=Status.CANCELLED).count() == 3
        assert "Resume 3 runs" in question.content.decode()
        admin_client.post(question.context["address"])
        assert WorkflowStatus.objects.filter(status=Status.ENQUEUED).count() == 3

    def test_the_cancel_reason_includes_the_admin_user(self, admin_client):
        run = run_in(Status.ENQUEUED)
        act(admin_client, "cancel", run)
        assert "cancelled in the admin by admin" in WorkflowStatus.objects.get().error

    @pytest.mark.parametrize("verb", ["cancel", "resume", "retry"])
    def test_each_action_requires_its_own_permission(self, staff, verb):
        others = {"cancel_workflow", "resume_workflow", "retry_workflow"} - {f"{verb}_workflow"}
        run = run_in({"cancel": Status.ENQUEUED, "resume": Status.CANCELLED, "retry": Status.ERROR}[verb])
        client = staff("view_workflowstatus", "view_payload", *others)
        before = WorkflowStatus.objects.values().get()
        client.post(LIST, {"action": verb, "_selected_action": [run.pk]}, follow=True)
        assert WorkflowStatus.objects.values().get() == before
        user = User.objects.get(username="staff")
        user.user_permissions.add(Permission.objects.get(codename=f"{verb}_workflow"))
        act(client, verb, run)
        assert WorkflowStatus.objects.values().get() != before

    def test_the_admin_has_no_action_to_delete_runs(self, admin_client):
        run = run_in()
        admin_client.post(LIST, {"action": "delete_selected", "_selected_action": [run.pk], "post": "yes"})
        assert WorkflowStatus.objects.exists()

    def test_a_retried_run_calls_its_failed_step_again(self, admin_client):
        errors = [ValueError("no van")]

        @step
        def ship():
            if errors:
                raise errors.pop()
            return "shipped"

        run = workflow(name="shop.deliver")(lambda: ship()).enqueue()
        drain()
        act(admin_client, "retry", run.record)
        drain()
        assert run.result() == "shipped"


@pytest.mark.parametrize("permissions", [(), ("view_queue",)])
def test_a_user_without_the_view_permission_gets_403(staff, permissions):
    run = run_in()
    client = staff(*permissions)
    for url in (LIST, page(run)):
        assert client.get(url).status_code == 403


def test_an_anonymous_visitor_is_redirected_to_the_login_page(client):
    response = client.get(LIST)
    assert response.status_code == 302
    assert response.headers["Location"].startswith("/admin/login/")


def test_an_ordered_run_waiting_behind_another_cannot_be_started_early(admin_client):
    _first, second = (enqueue_by_name("any", options=Options(limit_key="k", ordered=True)) for _ in range(2))
    (row,) = admin_client.get(LIST, {"q": second.id}).context["cl"].result_list
    assert "Start now" not in row.cells.button
    address = reverse("admin:durable_workflowstatus_do", args=[second.id, "start_now"])
    assert "1 run was skipped" in admin_client.post(address, follow=True).text
    assert not second.record.activity
