"""Deploys versions of the shop in `everyday_edits.py`, and parks its orders at each kind of point."""

import sys
from collections import defaultdict
from contextlib import contextmanager
from contextvars import copy_context
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path
from tempfile import mkdtemp
from typing import NamedTuple

from django.db import connection

from django_durable import send, workflow_id
from django_durable.claims.claimer import Claimer
from django_durable.declarations.registry import workflows
from django_durable.runs.writer import Writer
from django_durable.testing import drain, shift
from django_durable.testing.draining import _claim_ready, _recover_crashed, _register_executor
from django_durable.workflows.runner import Runner
from django_durable.workflows.runtime.context import enclosing_workflow
from django_durable.workflows.state.host import Host
from tests.support.crashes import die
from tests.workflows.replay.everyday_edits import NAMES, WORKFLOWS_MODULE

DAY = 86_400
QUEUED, STOPPED, CUT_OFF, RETRYING, WAITING = "queued", "stopped", "cut off", "retrying", "waiting"


class Point(NamedTuple):
    """Where an order is when the deploy begins."""

    kind: str
    call: str
    stops_during: str | None = None  # the call during which its worker begins to stop

    @property
    def calls_begun(self):
        return NAMES.index(self.call) + (self.kind not in (QUEUED, STOPPED))


# The keys are the ids of the orders, and of their runs.
POINTS = {
    "queued": Point(QUEUED, "reserve"),
    "stopped before charge": Point(STOPPED, "charge", stops_during="reserve"),
    "stopped before send_invoice": Point(STOPPED, "send_invoice", stops_during="charge"),
    "stopped before pay_seller": Point(STOPPED, "pay_seller", stops_during="ship"),
    "cut off in reserve": Point(CUT_OFF, "reserve"),
    "cut off in charge": Point(CUT_OFF, "charge"),
    "cut off in send_invoice": Point(CUT_OFF, "send_invoice"),
    "cut off in pay_seller": Point(CUT_OFF, "pay_seller"),
    "awaiting a retry of charge": Point(RETRYING, "charge"),
    "awaiting a retry of send_invoice": Point(RETRYING, "send_invoice"),
    "awaiting a retry of pay_seller": Point(RETRYING, "pay_seller"),
    "sleeping": Point(WAITING, "sleep"),
    "awaiting a message": Point(WAITING, "recv"),
    "awaiting a child": Point(WAITING, "ship"),
}
SLOW_PARCEL = "awaiting a child"  # the only order whose child waits


class Request(NamedTuple):
    order_id: str
    name: str
    key: str | None
    run_id: str


class Outside:
    """The services that the shop calls, and the trouble that parks its orders."""

    def reset(self):
        self.requests = []
        self.troubles = dict(POINTS)

    def do(self, order_id, name, key=None):
        """Accept a request. Any trouble comes afterwards, as when the response is lost."""
        self.requests.append(Request(order_id, name, key, workflow_id()))
        self.meet_trouble(order_id, name)

    def meet_trouble(self, order_id, name):
        point = self.troubles.get(order_id)
        if point is None or point.kind in (QUEUED, WAITING) or name != (point.stops_during or point.call):
            return
        del self.troubles[order_id]
        if point.kind == CUT_OFF:
            die()
        if point.kind == RETRYING:
            raise TimeoutError
        close_gate(enclosing_workflow().host)

    def list_effects(self, order_id):
        """Return the requests that took effect for an order. One that repeats a key has no effect."""
        unique = {}
        for index, request in enumerate(self.requests):
            unique.setdefault(request.key or index, request)
        return [request for request in unique.values() if request.order_id == order_id]


outside = Outside()


def close_gate(host):
    """Make a worker suspend its order before the next step, as it does toward the end of a shutdown.

    A pause closes the same gate, and doesn't depend on the time.
    """
    host.paused_names = (f"{WORKFLOWS_MODULE}.fulfil",)


class Deployer:
    """Replaces the shop's modules, so that nothing remains of the previous version, as in a new process."""

    def __init__(self, folder):
        self.folder = folder
        self.modules = ()

    def deploy(self, edit):
        self.unload()
        self.modules = tuple(edit.modules)
        release = Path(mkdtemp(dir=self.folder))
        for name, source in edit.modules.items():
            path = release / f"{name}.py"
            path.write_text(source)
            spec = spec_from_file_location(name, path)
            sys.modules[name] = module_from_spec(spec)
            spec.loader.exec_module(sys.modules[name])

    def unload(self):
        for declaration in list(workflows):
            if declaration.name.startswith(self.modules):
                workflows.remove(declaration)
        for alias, path in list(workflows._task_paths.items()):
            if path.startswith(self.modules):
                del workflows._task_paths[alias]
        for name in self.modules:
            sys.modules.pop(name, None)


def execute_once(hosts):
    """Execute each ready run once. Unlike drain(), don't continue those that are stopped or cut off."""
    with _register_executor("default") as executor:
        claimer = Claimer(executor, "default")
        claimed = []
        while runs := _claim_ready(claimer, (), "default"):
            claimed += runs
        for run in claimed:
            copy_context().run(Runner(hosts[run.parent or run.id]).run, run)
        _recover_crashed(executor, "default")


def park_orders():
    """Bring one order to each of the `POINTS`.

    Those that wait come first, and their tasks finish. Those whose workers stop leave their tasks queued.
    """
    fulfil = sys.modules[WORKFLOWS_MODULE].fulfil

    def enqueue(ids):
        for id in ids:
            fulfil.using(id=id).enqueue(id)

    def pack(ids):
        for id in ids:
            send(id, None, "packed")

    late = {id for id, point in POINTS.items() if NAMES.index(point.call) > NAMES.index("sleep")}
    waiting = [id for id, point in POINTS.items() if point.kind in (RETRYING, WAITING)]
    interrupted = [id for id, point in POINTS.items() if point.kind in (STOPPED, CUT_OFF)]

    enqueue(id for id in POINTS if id in late)
    drain(replay=False)
    shift(DAY)
    pack(id for id in waiting if id in late and POINTS[id].call != "recv")
    enqueue(id for id in waiting if id not in late)
    drain(replay=False)

    hosts = defaultdict(lambda: Host(Writer("default")))  # a worker for each order and its children
    pack(id for id in interrupted if id in late)
    execute_once(hosts)  # They enqueue `ship`,
    execute_once(hosts)  # which finishes.
    enqueue(id for id in interrupted if id not in late)
    execute_once(hosts)
    enqueue(["queued"])
    outside.troubles.clear()


@contextmanager
def restoring_orders():
    """Put the orders back at their points after the block, which is quicker than parking them again."""
    requests = list(outside.requests)
    savepoint = connection.savepoint()  # drain() can't be called inside atomic().
    yield
    connection.savepoint_rollback(savepoint)
    outside.requests = requests


def send_messages(topic):
    """Tell the orders that haven't received the message yet that their parcels are packed."""
    for id, point in POINTS.items():
        if NAMES.index(point.call) <= NAMES.index("recv"):
            send(id, None, topic)


def let_runs_finish():
    for _ in ("the wait that has begun", "a sleep that begins after it"):
        shift(DAY)
        drain(replay=False)
