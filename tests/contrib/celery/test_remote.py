"""Remote commands, which are answered from the database."""

import socket
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from uuid import uuid4

import pytest
from celery import signals
from django.db import connection
from django.test.utils import CaptureQueriesContext
from kombu import Queue

from django_durable import models, workflow
from django_durable.testing import drain
from tests.contrib.celery.project import echo, flaky, limited

pytestmark = pytest.mark.slow

PONG = {"ok": "pong"}


def add_worker(hostname, lease=3600, **fields):
    now = datetime.now(UTC)
    times = {"started_at": now, "heartbeat_at": now, "lease_expires_at": now + timedelta(seconds=lease)}
    models.Executor.objects.create(id=uuid4(), hostname=hostname, pid=7, slots=2, **times, **fields)


def test_only_live_workers_reply_to_remote_commands(app):
    add_worker("crashed", lease=-1)
    add_worker("web", is_worker=False)
    assert (app.control.ping(timeout=3600), app.control.inspect().active()) == ([], None)


def test_remote_commands_select_workers_by_destination_and_pattern_as_in_celery(app):
    for hostname in ("a", "a", "b", "mail@b"):
        add_worker(hostname)
    seen = []
    assert app.control.ping(callback=seen.append) == [
        {"celery@a": PONG},
        {"celery@b": PONG},
        {"mail@b": PONG},
    ]
    assert (len(seen), len(app.control.ping(limit=1))) == (3, 1)
    assert app.control.ping(["celery@b", "celery@c"]) == [{"celery@b": PONG}]
    assert app.control.ping(pattern="mail@*", matcher="glob") == [{"mail@b": PONG}]
    assert app.control.inspect(["celery@a"]).stats()["celery@a"]["pool"]["max-concurrency"] == 4


def test_inspect_lists_a_running_task_as_active_and_counts_it_in_stats(app):
    seen = []

    def look(**_):
        inspect = app.control.inspect()
        seen[:] = [each[node] for each in (inspect.active(), inspect.active(safe=True), inspect.stats())]

    node = f"celery@{socket.gethostname()}"
    echo.delay(0)
    result = echo.apply_async([Decimal("1.5")], argsrepr="(hidden)")
    signals.task_prerun.connect(look)
    drain()
    signals.task_prerun.disconnect(look)
    (active,), (safe,), stats = seen
    assert (active["id"], active["name"], active["args"]) == (result.id, "echo", [Decimal("1.5")])
    assert (active["hostname"], active["delivery_info"]["routing_key"]) == (node, "celery")
    assert (safe["args"], stats["total"]) == ("(hidden)", {"echo": 2})


def test_inspect_query_task_returns_only_the_requested_active_and_scheduled_tasks(app):
    replies = []

    def look(**_):
        replies.extend(app.control.inspect().query_task("shared", "later", "unknown").values())

    echo.apply_async([1], task_id="shared")
    echo.apply_async([3], task_id="later", countdown=3600)
    echo.apply_async([4], task_id="other", countdown=3600)
    signals.task_prerun.connect(look)
    drain()
    echo.apply_async([2], task_id="shared")
    drain()
    signals.task_prerun.disconnect(look)
    assert [{id: (state, info["args"]) for id, (state, info) in each.items()} for each in replies] == [
        {"shared": ("active", [1]), "later": ("scheduled", [3])},
        {"shared": ("active", [2]), "later": ("scheduled", [3])},
    ]


def test_inspect_scheduled_lists_a_delayed_task_under_only_one_worker_of_its_queue(app):
    @workflow(queue="celery")
    def not_a_task():
        pass

    eta = datetime(2100, 1, 1, tzinfo=UTC)
    result = echo.apply_async([1], eta=eta)
    not_a_task.using(run_at=eta).enqueue()
    add_worker("mail", queues=["mail"])
    add_worker("a")
    add_worker("b")
    scheduled = app.control.inspect().scheduled()
    (entry,) = scheduled.pop("celery@a")
    assert (entry["eta"], entry["request"]["id"]) == (eta.isoformat(), result.id)
    assert scheduled == {"celery@mail": [], "celery@b": []}


def test_inspect_lists_retries_as_scheduled_and_rate_limited_tasks_as_reserved(app):
    models.Limit.objects.set("celery:limited", rate_limit=1, rate_period=3600)
    retrying, _, held = flaky.delay(1), limited.delay(1), limited.delay(2)
    drain()
    add_worker("a")
    inspect = app.control.inspect()
    assert [each["request"]["id"] for each in inspect.scheduled()["celery@a"]] == [retrying.id]
    assert [each["id"] for each in inspect.reserved()["celery@a"]] == [held.id]


def test_inspect_active_queues_lists_only_the_unpaused_queues_that_each_worker_serves(new_app):
    app = new_app(task_queues=[Queue("celery"), Queue("mail"), Queue("paused")])
    models.Queue.objects.create(name="paused", paused_at=datetime.now(UTC))
    add_worker("a", queues=["unused", "paused"])
    add_worker("b", excluded_queues=["mail"])
    a, b = ({each["name"] for each in queues} for queues in app.control.inspect().active_queues().values())
    assert (a, b & {"celery", "mail", "paused"}) == ({"unused"}, {"celery"})


def test_registered_and_revoked_tasks_are_listed(app):
    echo.apply_async([1], task_id="queued")
    app.control.revoke(["queued", "unsent"])
    drain()
    add_worker("a")
    assert app.control.inspect().revoked() == {"celery@a": ["queued", "unsent"]}
    assert {"echo", "limited [rate_limit=2/m]"} <= set(app.control.inspect().registered()["celery@a"])


@pytest.mark.parametrize("passive", [False, True])
def test_queue_declare_returns_the_number_of_tasks_and_workers(app, passive):
    add_worker("a")
    echo.delay(1)
    with app.connection() as broker:
        before = broker.default_channel.queue_declare("celery", passive=passive)
        echo.delay(2)
        after = Queue("celery")(broker).queue_declare(passive=passive)
        assert (before, tuple(after), after[1]) == (("celery", 1, 1), ("celery", 2, 1), 2)


def test_sending_a_task_does_not_count_the_backlog(app):
    with app.connection() as broker, CaptureQueriesContext(connection) as queries:
        echo.apply_async([1], connection=broker)
    assert not [each for each in queries if "durable_executor" in each["sql"] or "COUNT(" in each["sql"]]
