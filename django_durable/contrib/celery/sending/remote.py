"""Answers Celery's remote commands from the database, on behalf of the live workers.

Of the methods of `inspect()`, `reserved` lists only the tasks that are waiting for a rate limit, and
`registered` those that the calling process knows. The totals in `stats` cover the last hour.
"""

import json
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from functools import partial
from types import SimpleNamespace
from typing import Any

from celery.utils.functional import maybe_list
from celery.utils.nodenames import default_nodename, gethostname
from celery.worker.control import registered
from celery.worker.state import REVOKE_EXPIRES
from django.db.models import Count, Q, QuerySet
from django.db.models.functions import Now
from kombu.matcher import match
from kombu.utils import json as typed_json

from django_durable import Status, control
from django_durable.contrib.celery import support
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.executing import revocations, runs
from django_durable.contrib.celery.messages import TaskMessage
from django_durable.contrib.celery.models import Result, get_rows, has_atomic_block
from django_durable.contrib.celery.project import get_app, import_tasks
from django_durable.contrib.integration import call_on_thread, decode_call
from django_durable.models import Executor, Queue, WorkflowStatus
from django_durable.workflows.calls.handle import Handle

STATS_PERIOD = timedelta(hours=1)  # Health checks call stats(), so it must not count the whole history.


@dataclass
class Node:
    """The workers on one host, or with one `--worker-id`. To Celery they are a single worker."""

    name: str
    executors: list[Executor] = field(default_factory=list)
    queues: set[str] = field(default_factory=set)
    # A task that waits has no worker yet. It is listed once, by the first node that serves its queue.
    listed_queues: set[str] = field(default_factory=set)

    def build_filter(self, state: str) -> Q:
        """Return a filter for this node's runs in a Celery `state`: "active", "reserved" or "scheduled"."""
        if state == "active":
            return Q(executor__in=[each.id for each in self.executors])
        status = Status.WAITING if state == "reserved" else Status.DELAYED
        return Q(status=status, queue__in=self.listed_queues)


def execute(command: dict[str, Any]) -> list[dict[str, Any]]:
    """Execute a remote command, and return the reply of each node that it addresses."""
    name, arguments = command["method"], command["arguments"]
    if name == "revoke":
        terminate = bool(arguments.get("terminate"))
        revocations.revoke(arguments["task_id"], terminate=terminate, signal=arguments.get("signal"))
        return [{default_nodename(gethostname()): {"ok": revocations.REASON}}]
    if name not in ANSWERS:
        hint = support.COMMANDS.get(name, support.OTHER_COMMAND).hint
        raise NotImplementedError(f"`run_queues` doesn't receive Celery's remote command {name!r}. {hint}")
    if ANSWERS[name] is _list_registered:
        import_tasks(get_app())
    # Health checks ask from thread pools, in which Django would never replace a broken connection.
    return _ask_nodes(command) if has_atomic_block() else call_on_thread(partial(_ask_nodes, command))


def _ask_nodes(command: dict[str, Any]) -> list[dict[str, Any]]:
    answer = partial(ANSWERS[command["method"]], **command["arguments"])
    return [{node.name: answer(node)} for node in _list_nodes() if _is_addressed(node, command)]


def _is_addressed(node: Node, command: dict[str, Any]) -> bool:
    if command["destination"]:
        return node.name in command["destination"]
    return not command["pattern"] or bool(match(node.name, command["pattern"], command["matcher"]))


@allow_on_event_loop
def count_messages(queue: str) -> int:
    with control.use_database(runs.get_database(queue)):
        return sum(control.counts(queue=queue, status=Status.ENQUEUED).values())


@allow_on_event_loop
def count_consumers(queue: str) -> int:
    return sum(queue in node.queues for node in _list_nodes(queue))


def _list_nodes(*more_queues: str) -> list[Node]:
    nodes: dict[str, Node] = {}
    listed: set[str] = set()
    for alias in control.databases():
        paused_at = dict(Queue.objects.using(alias).values_list("name", "paused_at"))
        known = {*paused_at, *get_app().amqp.queues, *more_queues}
        for executor in Executor.objects.using(alias).alive().filter(is_worker=True).order_by("started_at"):
            name = default_nodename(executor.hostname)
            node = nodes.setdefault(name, Node(name))
            served = {
                queue
                for queue in executor.queues or known
                if executor.serves(queue) and runs.get_database(queue) == alias
            }
            node.executors.append(executor)
            node.queues |= {queue for queue in served if not paused_at.get(queue)}
            node.listed_queues |= served - listed
            listed |= served
    return list(nodes.values())


def _select_tasks(**filters: Any) -> Iterator[QuerySet[WorkflowStatus]]:
    """Yield, for each database, a queryset of the runs that execute Celery tasks and match `filters`.

    A run executes a Celery task if its `on_failure` handler is `report_ending`.
    """
    handler = runs.report_ending.declaration.name
    for alias in control.databases():
        yield WorkflowStatus.objects.using(alias).filter(headers__on_failure__name=handler, **filters)


def _read_tasks(condition: Q) -> Iterator[tuple[WorkflowStatus, TaskMessage]]:
    for tasks in _select_tasks():
        for run in tasks.filter(condition).order_by("delay_until", "created_at"):
            if run.attempt:  # A retry may have other arguments.
                yield run, runs.read_last_message(Handle(run.id, tasks.db))
            else:
                args, kwargs = decode_call(run.input, run.serialization)
                yield run, TaskMessage(*args, **kwargs)


def _describe(node: Node, run: WorkflowStatus, message: TaskMessage, *, safe: bool = False) -> dict[str, Any]:
    """Return a dict that describes a task, in the format of Celery's `Request.info()`."""
    if safe:
        args, kwargs = message.headers.get("argsrepr"), message.headers.get("kwargsrepr")
    else:  # Only JSON arguments are decoded. For other formats, these fields hold their repr().
        args, kwargs = typed_json.loads(json.dumps([message.args, message.kwargs]))
    pid = next((each.pid for each in node.executors if each.id == run.executor_id), None)
    delivery = {"priority": message.priority, "redelivered": message.envelope.get("redelivered", False)}
    return {
        "id": message.id,
        "name": message.headers.get("shadow") or message.name,
        "args": args,
        "kwargs": kwargs,
        "type": message.name,
        "hostname": node.name,
        "time_start": run.started_at.timestamp() if pid and run.started_at else None,
        "acknowledged": pid is not None,
        "delivery_info": message.envelope["properties"]["delivery_info"] | delivery,
        "worker_pid": pid,
    }


def _ping(node: Node, **_: Any) -> dict[str, str]:
    return {"ok": "pong"}


def _list_active(node: Node, safe: bool = False, **_: Any) -> list[dict[str, Any]]:
    tasks = _read_tasks(node.build_filter("active"))
    return [_describe(node, run, message, safe=safe) for run, message in tasks]


def _list_reserved(node: Node, **_: Any) -> list[dict[str, Any]]:
    """Answer Celery's `inspect reserved` command with the tasks that are waiting for a rate limit.

    Tasks that a worker has prefetched are listed by `inspect active` instead.
    """
    tasks = _read_tasks(node.build_filter("reserved"))
    return [_describe(node, run, message) for run, message in tasks]


def _list_scheduled(node: Node, **_: Any) -> list[dict[str, Any]]:
    return [
        {
            "eta": run.delay_until and run.delay_until.astimezone(UTC).isoformat(),
            "priority": message.priority,
            "request": _describe(node, run, message),
        }
        for run, message in _read_tasks(node.build_filter("scheduled"))
    ]


def _query_tasks(node: Node, ids: Any, **_: Any) -> dict[str, tuple[str, dict[str, Any]]]:
    """Answer Celery's `inspect query_task` command with {task id: (state, details)} for these ids.

    Only tasks that are active, reserved or scheduled on the node are included.
    """
    task_ids = [str(each) for each in maybe_list(ids) or ()]
    is_wanted = Q(pk__in=task_ids)
    for task_id in task_ids:  # A run has another id if that of its task was taken.
        is_wanted |= Q(attributes__contains={"task_id": task_id}) & ~Q(attributes={})
    return {
        message.id: (state, _describe(node, run, message))
        for state in ("scheduled", "reserved", "active")
        for run, message in _read_tasks(node.build_filter(state) & is_wanted)
    }


def _list_registered(node: Node, **arguments: Any) -> list[str]:
    """Answer Celery's `inspect registered` command with the tasks registered in the calling process.

    Workers don't store their lists of tasks in the database, so every node gives the same answer.
    """
    return list(registered(SimpleNamespace(app=get_app()), **arguments))


def _list_queues(node: Node, **_: Any) -> list[dict[str, Any]]:
    queues = get_app().amqp.queues
    return [
        (queues.get(name) or queues.new_missing(name)).as_dict(recurse=True) for name in sorted(node.queues)
    ]


def _list_revoked(node: Node, **_: Any) -> list[str]:
    notes = get_rows(Result).filter(key__startswith=revocations.PREFIX, expires_at__gt=Now())
    ids = {key.removeprefix(revocations.PREFIX) for key in notes.values_list("key", flat=True)}
    # Include cancelled runs, because a revocation is deleted once its run has been cancelled.
    since = Now() - timedelta(seconds=REVOKE_EXPIRES)
    for tasks in _select_tasks(status=Status.CANCELLED, completed_at__gt=since):
        ids |= {attributes.get("task_id", pk) for pk, attributes in tasks.values_list("pk", "attributes")}
    return sorted(ids)


def _get_stats(node: Node, **_: Any) -> dict[str, Any]:
    app, oldest = get_app(), node.executors[0]
    ids = [each.id for each in node.executors]
    total: Counter[str] = Counter()
    for tasks in (
        *_select_tasks(executor__in=ids),
        *_select_tasks(last_executor__in=ids, completed_at__gt=Now() - STATS_PERIOD),
    ):
        total.update(dict(tasks.order_by().values_list("name").annotate(Count("pk"))))
    slots = sum(each.slots or 0 for each in node.executors)
    return {
        "total": dict(total),
        "pid": oldest.pid,
        "clock": str(app.clock),
        "uptime": round((datetime.now(UTC) - oldest.started_at.astimezone(UTC)).total_seconds()),
        "pool": {
            "implementation": "run_queues",
            "max-concurrency": slots,
            "processes": [each.pid for each in node.executors],
            "max-tasks-per-child": app.conf.worker_max_tasks_per_child or "N/A",
            "timeouts": [app.conf.task_soft_time_limit or 0, app.conf.task_time_limit or 0],
        },
        "broker": {"transport": "durable"},
        "prefetch_count": slots,
        "rusage": "N/A",
    }


ANSWERS: dict[str, Callable[..., Any]] = {
    "ping": _ping,
    "query_task": _query_tasks,
    "stats": _get_stats,
    "active_queues": _list_queues,
    **dict.fromkeys(["active", "dump_active"], _list_active),
    **dict.fromkeys(["reserved", "dump_reserved"], _list_reserved),
    **dict.fromkeys(["scheduled", "dump_schedule"], _list_scheduled),
    **dict.fromkeys(["registered", "dump_tasks"], _list_registered),
    **dict.fromkeys(["revoked", "dump_revoked"], _list_revoked),
}
