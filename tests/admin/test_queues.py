"""Queues, limits and workers in the admin."""

import re
from datetime import timedelta
from html import unescape

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.admin.utils import quote
from django.contrib.auth.models import Permission, User
from django.contrib.staticfiles import finders
from django.db import connection
from django.db.models.functions import Now
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import translation

from django_durable import Status, control, schedules, workflow
from django_durable.models import Limit, Queue, RateStart
from django_durable.planner.limits import limit_bucket
from tests.admin.runs import run_in
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory
from tests.support.sent_statements import texts

pytestmark = pytest.mark.django_db

QUEUES = "/admin/durable/queue/"
LIMITS = "/admin/durable/limit/"
EMPTY = dict.fromkeys(
    [
        "concurrency",
        "worker_concurrency",
        "rate_limit",
        "rate_period",
        "partition_concurrency",
        "partition_worker_concurrency",
        "partition_rate_limit",
        "partition_rate_period",
        "polling_interval",
    ],
    "",
)


def page(queue):
    return reverse("admin:durable_queue_change", args=[quote(queue.pk)])


def save(client, queue, **fields):
    """Send the form; the errors it came back with."""
    response = client.post(page(queue), {**EMPTY, "waiting_holds_slot": "on", **fields})
    return {} if response.status_code == 302 else response.context["adminform"].errors


def act(client, action, *queues):
    form = {"action": action, "_selected_action": [queue.pk for queue in queues]}
    response = client.post(QUEUES, form, follow=True)
    return [str(message) for message in response.context["messages"]]


def list_linked_counts(client, html, column):
    """Each number in a column, with the number of runs that its link finds."""
    links = re.findall(rf'class="field-{column}"><a href="([^"]*)"[^>]*>(\d+)<', html)
    return [(shown, client.get(unescape(address)).context["cl"].result_count) for address, shown in links]


def test_the_list_of_queues_shows_their_load_and_a_missing_worker(admin_client):
    QueueFactory(name="mail")
    ExecutorFactory(queues=["default"])
    for status in (Status.ENQUEUED, Status.ENQUEUED, Status.PENDING):
        run_in(status, queue="mail")
    html = admin_client.get(QUEUES).text
    assert list_linked_counts(admin_client, html, "queued") == [("0", 0), ("2", 2)]
    assert list_linked_counts(admin_client, html, "running") == [("0", 0), ("1", 1)]
    assert html.index(">Active<") < html.index(">No worker<")


@pytest.mark.slow
class TestQueueLimits:
    def test_the_form_saves_the_limits(self, admin_client):
        queue = QueueFactory.create()
        assert (
            save(admin_client, queue, concurrency=5, rate_limit=10, rate_period="00:01:00", fair="on") == {}
        )
        queue.refresh_from_db()
        assert (queue.concurrency, queue.rate_limit, queue.rate_period) == (5, 10, timedelta(minutes=1))
        assert queue.fair

    @pytest.mark.parametrize(
        ("fields", "at", "told"),
        [
            ({"concurrency": 0}, "concurrency", "greater than or equal to 1"),
            ({"concurrency": -1}, "concurrency", "greater than or equal to 1"),
            ({"concurrency": "many"}, "concurrency", "Enter a whole number"),
            ({"concurrency": 10**10}, "concurrency", "less than or equal to 2147483647"),
            (
                {"concurrency": 2, "worker_concurrency": 3},
                "worker_concurrency",
                "cannot be above the concurrency (2)",
            ),
            ({"rate_limit": 5}, "rate_period", "both"),
            ({"rate_period": "60"}, "rate_limit", "both"),
            ({"rate_limit": 5, "rate_period": "0"}, "rate_period", "longer than zero"),
            ({"rate_limit": 5, "rate_period": "-60"}, "rate_period", "longer than zero"),
            ({"rate_limit": 5, "rate_period": "999999999 00:00:00"}, "rate_period", "the maximum is"),
            ({"rate_limit": 5, "rate_period": "soon"}, "rate_period", "30s, 1m, 1h30m or 1d."),
            (
                {"rate_limit": 1, "rate_period": "1s"}
                | {"partition_rate_limit": 100, "partition_rate_period": "1m"},
                "partition_rate_limit",
                "100 in 1 min",
            ),
            ({"polling_interval": "1e9"}, "polling_interval", "less than or equal to 86400"),
            ({"polling_interval": "nan"}, "polling_interval", "Enter a number"),
            ({"polling_interval": "0"}, "polling_interval", "greater than or equal to 0.01"),
        ],
    )
    def test_an_invalid_value_is_refused_with_an_error_at_its_field(self, admin_client, fields, at, told):
        queue = QueueFactory.create()
        before = Queue.objects.filter(pk=queue.pk).values().get()
        errors = save(admin_client, queue, **fields)
        assert told in " ".join(errors[at])
        assert sum(map(len, errors.values())) == 1
        assert Queue.objects.filter(pk=queue.pk).values().get() == before

    @pytest.mark.parametrize("name", ["", " ", "\x00", "\u200b", "x" * 256, "a\nb"])
    def test_an_invalid_name_is_refused(self, admin_client, name):
        response = admin_client.post(f"{QUEUES}add/", {**EMPTY, "name": name})
        assert response.status_code == 200
        assert "name" in response.context["adminform"].errors
        assert Queue.objects.count() == 1

    @pytest.mark.parametrize(
        "name", ["x'; DROP TABLE t;--", "a/b?c=d#e", "%s", '"', "naïve \U0001f600", "_5F"]
    )
    def test_a_queue_with_special_characters_in_its_name_can_be_added_and_edited(self, admin_client, name):
        assert admin_client.post(f"{QUEUES}add/", {**EMPTY, "name": name}).status_code == 302
        assert save(admin_client, Queue.objects.get(name=name), concurrency=3) == {}
        assert Queue.objects.get(name=name).concurrency == 3

    @pytest.mark.parametrize("period", ["90", "1m30s", "1 min 30 s", "00:01:30"])
    def test_the_rate_period_accepts_several_formats_and_is_shown_with_units(self, admin_client, period):
        queue = QueueFactory.create()
        assert save(admin_client, queue, rate_limit=10, rate_period=period) == {}
        assert 'value="1 min 30 s"' in admin_client.get(page(queue)).content.decode()
        assert save(admin_client, queue, rate_limit=10, rate_period="1 min 30 s") == {}
        queue.refresh_from_db()
        assert queue.rate_period == timedelta(seconds=90)

    def test_a_queue_cannot_be_renamed(self, admin_client):
        queue = QueueFactory.create()
        save(admin_client, queue, name="other", concurrency=3)
        assert set(Queue.objects.values_list("name", flat=True)) == {"default", queue.name}

    def test_saving_a_queue_does_not_overwrite_a_concurrent_pause(self, admin_client, monkeypatch):
        queue = QueueFactory.create()
        cleaned = Queue.clean

        def clean(self):
            Queue.objects.filter(pk=self.pk).pause()
            cleaned(self)

        monkeypatch.setattr(Queue, "clean", clean)
        assert save(admin_client, queue, concurrency=3) == {}
        queue.refresh_from_db()
        assert queue.paused_at is not None

    def test_the_page_of_a_queue_declared_in_settings_shows_its_limits_and_where_to_set_them(
        self, admin_client
    ):
        queue = QueueFactory.create(code_owned=True, concurrency=4)
        response = admin_client.post(page(queue), {**EMPTY, "concurrency": 9}, follow=True)
        assert "Nothing was changed." in response.text
        queue.refresh_from_db()
        assert queue.concurrency == 4
        html = admin_client.get(page(queue)).content.decode()
        assert "declared in DURABLE[" in html
        assert 'name="_save"' not in html

    def test_the_queue_list_describes_limits_in_plain_language(self, admin_client):
        QueueFactory(concurrency=5, worker_concurrency=2, rate_limit=10, rate_period=timedelta(minutes=1))
        assert "Concurrency 5, 2 per worker, 10 per minute" in admin_client.get(QUEUES).content.decode()


class TestPausing:
    def test_the_actions_pause_and_unpause_queues_and_log_each_change(self, admin_client):
        queue, other = QueueFactory.create(), QueueFactory.create()
        assert act(admin_client, "pause", queue, other) == [
            f"Queue '{name}' is paused." for name in sorted([queue.name, other.name])
        ]
        assert act(admin_client, "pause", queue) == [f"Queue '{queue.name}' was already paused."]
        assert "Paused</span>" in admin_client.get(QUEUES).content.decode()
        assert act(admin_client, "unpause", queue) == [f"Queue '{queue.name}' is no longer paused."]
        assert list(Queue.objects.filter(paused_at__isnull=False)) == [other]
        assert LogEntry.objects.count() == 3

    def test_a_user_who_may_only_view_and_pause_queues_finds_the_buttons(self, client):
        user = User.objects.create_user("staff", is_staff=True)
        user.user_permissions.set(Permission.objects.filter(codename__in=["view_queue", "pause_queue"]))
        client.force_login(user)
        queue = Queue.objects.get()
        control.pause(queue.name)
        assert f"{QUEUES}default/unpause/" in client.get(page(queue)).text
        for url in ("/admin/durable/", QUEUES, page(queue)):
            assert f"{QUEUES}pauses/" in client.get(url).text

    def test_a_user_without_the_permission_cannot_pause_a_queue(self, client):
        user = User.objects.create_user("staff", is_staff=True)
        user.user_permissions.set(Permission.objects.filter(codename__in=["view_queue", "change_queue"]))
        client.force_login(user)
        queue = QueueFactory.create()
        client.post(QUEUES, {"action": "pause", "_selected_action": [queue.pk]}, follow=True)
        queue.refresh_from_db()
        assert queue.paused_at is None


class TestDeletingAQueue:
    def delete(self, client, queue):
        client.post(QUEUES, {"action": "delete_selected", "_selected_action": [queue.pk], "post": "yes"})
        client.post(reverse("admin:durable_queue_delete", args=[quote(queue.pk)]), {"post": "yes"})
        return not Queue.objects.filter(pk=queue.pk).exists()

    def test_an_unused_queue_can_be_deleted(self, admin_client):
        queue = QueueFactory.create()
        run_in(Status.SUCCESS, queue=queue.name)
        assert self.delete(admin_client, queue)

    @pytest.mark.parametrize("status", [Status.DELAYED, Status.ENQUEUED, Status.PENDING, Status.WAITING])
    def test_a_queue_with_runs_that_have_not_ended_cannot_be_deleted(self, admin_client, status):
        queue = QueueFactory.create()
        run_in(status, queue=queue.name)
        assert not self.delete(admin_client, queue)

    def test_the_default_queue_and_queues_from_settings_cannot_be_deleted(self, admin_client):
        assert not self.delete(admin_client, Queue.objects.get(name="default"))
        assert not self.delete(admin_client, QueueFactory.create(code_owned=True))

    @pytest.mark.parametrize("through_schedule", [True, False])
    def test_a_queue_that_a_later_run_would_create_again_cannot_be_deleted(
        self, admin_client, through_schedule
    ):
        queue = Queue.objects.set("mail", concurrency=1)
        if through_schedule:
            job = workflow(name="job", schedulable=True)(lambda: None)
            schedules.set("nightly", job.using(queue="mail"), every=60)
        else:
            workflow(name="job", queue="mail")(lambda: None)
        assert not self.delete(admin_client, queue)
        assert "uses this queue" in admin_client.get(f"{QUEUES}mail/delete/").text

    @pytest.mark.parametrize(
        ("url", "told"), [(QUEUES, "is the default queue"), (LIMITS, "declared in DURABLE")]
    )
    def test_deleting_all_rows_gives_the_reason_instead_of_blaming_permissions(self, admin_client, url, told):
        LimitFactory(key="default", code_owned=True)
        form = {"action": "delete_selected", "_selected_action": "default", "select_across": 1, "index": 0}
        text = admin_client.post(url, form).text
        assert told in text
        assert "permission" not in text


class TestLimits:
    def test_a_limit_can_be_added_edited_and_deleted(self, admin_client):
        assert admin_client.post(f"{LIMITS}add/", {"key": "stripe", "max_running": 5}).status_code == 302
        url = reverse("admin:durable_limit_change", args=["stripe"])
        form = {"key": "other", "max_running": "", "max_starts": 3, "window": "60"}
        assert admin_client.post(url, form).status_code == 302
        limit = Limit.objects.get()
        assert (limit.key, limit.max_running, limit.max_starts) == ("stripe", None, 3)
        assert "0 of 3 per minute" in admin_client.get(LIMITS).content.decode()
        admin_client.post(reverse("admin:durable_limit_delete", args=["stripe"]), {"post": "yes"})
        assert not Limit.objects.exists()

    def test_the_limit_list_shows_current_usage(self, admin_client):
        LimitFactory(key="full", max_running=2)
        LimitFactory(key="rate", max_running=None, max_starts=3, window=timedelta(minutes=1))
        for key in ("full", "full", "rate"):
            run_in(Status.PENDING, limit_key=key)
        run_in(Status.SUCCESS, limit_key="rate")
        run_in(Status.ENQUEUED, limit_key="full")
        for age in (1, 30, 90):
            RateStart.objects.create(bucket=limit_bucket("rate"), started_at=Now() - timedelta(seconds=age))
        html = admin_client.get(LIMITS).content.decode()
        assert 'durable-warn">2 of 2<' in html
        assert ">2 of 3 per minute<" in html
        assert list_linked_counts(admin_client, html, "queued") == [("1", 1), ("0", 0)]

    @pytest.mark.parametrize(
        "fields",
        [
            {},
            {"max_running": 0},
            {"max_starts": 5},
            {"window": "60"},
            {"window": "0"},
            {"max_starts": 5, "window": "soon"},
            {"max_starts": 5, "window": "-1"},
            {"max_starts": 5, "window": "999999999 00:00:00"},
        ],
        ids=str,
    )
    def test_an_invalid_limit_is_refused_with_a_form_error(self, admin_client, fields):
        form = {"key": "stripe", "max_running": "", "max_starts": "", "window": "", **fields}
        response = admin_client.post(f"{LIMITS}add/", form)
        assert response.status_code == 200
        ((error,),) = response.context["adminform"].form.errors.values()
        assert "Constraint" not in error
        assert not Limit.objects.exists()


def test_workers_are_shown_as_alive_or_lost_and_cannot_be_edited(admin_client):
    alive, lost = ExecutorFactory.create(hostname="alive"), ExecutorFactory.create(hostname="lost", lost=True)
    html = admin_client.get("/admin/durable/executor/").content.decode()
    assert html.count(">Alive</span>") == html.count(">Lost</span>") == 1
    for executor in (alive, lost):
        url = reverse("admin:durable_executor_change", args=[executor.pk])
        assert admin_client.get(url).status_code == 200
        assert admin_client.post(url, {"pid": 1}).status_code == 403


def test_the_run_count_of_a_worker_links_to_its_runs(admin_client):
    for worker in (ExecutorFactory.create(), ExecutorFactory.create()):
        run = run_in(Status.PENDING, worker=worker)
        model_admin = admin_client.get("/admin/durable/executor/").context["cl"].model_admin
        row = model_admin.get_queryset(None).get(pk=worker.pk)
        (address, count) = re.findall(r'href="(.*)">(\d+)<', model_admin.running(row))[0]
        found = admin_client.get(unescape(address)).context["cl"].result_list
        assert ([each.pk for each in found], count) == ([run.pk], "1")


@pytest.mark.parametrize("url", [QUEUES, LIMITS, f"{QUEUES}add/", "/admin/durable/workflowstatus/"])
def test_admin_pages_use_the_stylesheet_and_have_no_inline_styles_or_click_handlers(admin_client, url):
    LimitFactory()
    html = admin_client.get(url).content.decode()
    assert "django_durable/admin.css" in html
    assert finders.find("django_durable/admin.css")
    assert "style=" not in html
    assert "onclick=" not in html


def test_the_admin_index_lists_runs_queues_limits_schedules_and_workers(admin_client):
    html = admin_client.get("/admin/durable/").content.decode()
    for name in ("Runs", "Queues", "Limits", "Schedules", "Workers"):
        assert name in html


class TestQueueWaitReason:
    def test_the_queue_page_explains_why_its_first_run_is_waiting(self, admin_client):
        queue = QueueFactory.create(concurrency=1)
        ExecutorFactory.create()
        run_in(Status.PENDING, queue=queue.name)
        head = run_in(Status.ENQUEUED, queue=queue.name)
        (reason,) = admin_client.get(page(queue)).context["durable"]["reasons"]
        assert reason.text.startswith(f"Concurrency limit reached for queue '{queue.name}' (1 of 1 running).")
        assert control.why_waiting(head.pk)[0].text in reason.text

    def test_viewing_a_queues_admin_page_neither_locks_nor_writes_rows(self, admin_client):
        queue = QueueFactory.create(concurrency=5)
        LimitFactory(key="k", max_running=1)
        run_in(Status.ENQUEUED, queue=queue.name, limit_key="k")
        with CaptureQueriesContext(connection) as asked:
            admin_client.get(page(queue))
        sent = [text.upper() for text in texts(asked.captured_queries)]
        assert sent
        assert not [text for text in sent if "FOR NO KEY" in text or text.startswith(("UPDATE", "INSERT"))]


class TestRunsLeftWithoutAWorker:
    def told(self, client, queue):
        """How many wait, of which versions."""
        return re.findall(r"(\d+) runs? of version (\S+) count", client.get(page(queue)).content.decode())

    def waiting(self, queue, version):
        run_in(Status.WAITING, queue=queue.name, app_version=version)

    def test_runs_are_reported_if_their_queue_has_no_live_worker_with_their_app_version(self, admin_client):
        queue = QueueFactory.create(concurrency=2)
        for version in ("1", "1", "2", "3", None):
            self.waiting(queue, version)
        ExecutorFactory.create(app_version="2")
        ExecutorFactory.create(app_version="3", queues=["another"])
        ExecutorFactory.create(app_version="1", lost=True)
        assert self.told(admin_client, queue) == [("2", "1"), ("1", "3")]

    def test_no_version_problem_is_reported_if_a_worker_accepts_any_version(self, admin_client):
        queue = QueueFactory.create()
        self.waiting(queue, "1")
        ExecutorFactory.create(app_version=None, queues=[queue.name])
        assert self.told(admin_client, queue) == []


@pytest.mark.parametrize(
    ("language", "labels"),
    [
        ("en", ["Concurrency", "Rate limit", "Rate period"]),
        ("de", ["Parallelität", "Ratenlimit", "Zeitraum"]),
    ],
)
def test_the_limit_form_uses_the_same_labels_as_the_queue_form(admin_client, language, labels):
    with translation.override(language):
        form = admin_client.get("/admin/durable/limit/add/").context["adminform"].form
        assert [form[name].label for name in ("max_running", "max_starts", "window")] == labels
