"""A workflow function only calls steps. Its other effects, the clock and chance are refused."""

import asyncio
import linecache
import logging
import os
import random
import re
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from functools import cache, partial
from importlib import import_module
from pathlib import Path
from queue import SimpleQueue
from unittest import mock

import freezegun
import psycopg
import pydantic
import pytest
from asgiref.sync import sync_to_async
from django.core import mail, signing
from django.core.cache import cache as django_cache
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.db import connection, connections
from django.tasks import task
from django.template import Context, Engine
from django.utils import timezone
from django.utils.crypto import get_random_string

from django_durable import Status, anow, now, patch, recv, send, step, uuid4, workflow
from django_durable.exceptions import AnotherThread, NeedsStep
from django_durable.testing import drain
from tests.support.declarations import undeclare
from tests.support.lenient_runs import begin_in_0_12
from tests.support.waiting import LONGEST
from tests.testapp.models import Customer, Ledger

pytestmark = pytest.mark.django_db

APPEND = "a"
MAIL = ("Welcome", "", "shop@example.org", ["ada@example.org"])


@pytest.fixture(autouse=True)
def folder(settings, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    settings.MEDIA_ROOT = tmp_path
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}
    Path("old").write_text("kept")
    return tmp_path


@step
def record(value=None):
    return value


def start(function, *args):
    undeclare("effects.body")
    run = workflow(name="effects.body")(function).enqueue(*args)
    drain()
    return run


def read_refusal(run):
    """Return the message of a run's refusal, and the source of the line that it names."""
    with pytest.raises(NeedsStep) as raised:
        run.result(timeout=0)
    path, line = re.search(r"\((\S+):(\d+)\)", str(raised.value)).groups()
    return str(raised.value), linecache.getline(path, int(line))


@dataclass
class Upload:
    id: object = field(default_factory=uuid.uuid4)


@dataclass
class Visit:
    at: object = field(default_factory=datetime.now)

    @property
    def is_today(self):
        return self.at.date() == date.today()


class Event(pydantic.BaseModel):
    at: float = pydantic.Field(default_factory=time.time, alias="time")
    day: date = pydantic.Field(default_factory=lambda: date.today())


def get_hour():
    return datetime.now(UTC).hour


@cache
def get_first_hour():
    return datetime.now(UTC).hour


def shuffle_key(_):
    return random.random()


def write(mode):
    with open("old", mode) as file:
        file.write("lost")


REFUSED = {
    "sent an email": [
        lambda: mail.send_mail(*MAIL),
        lambda: mail.send_mass_mail([MAIL]),
    ],
    "used a cache": [
        lambda: django_cache.get("flag"),
        lambda: django_cache.clear(),
    ],
    "used a file storage": [
        lambda: default_storage.save("new", ContentFile("text")),
        lambda: default_storage.delete("old"),
    ],
    "used the network": [lambda: socket.socket()],
    "started a process": [
        lambda: subprocess.run([sys.executable, "-c", "open('new', 'w')"], check=True),
        lambda: os.system("touch new"),
    ],
    "queried the database": [
        lambda: connection.cursor().callproc("now"),
        lambda: psycopg.connect("host=/missing"),
    ],
    "changed a file": [
        lambda: open("old", "w"),  # noqa: SIM115
        lambda: open(Path("new"), encoding="utf-8", mode="a"),  # noqa: SIM115
        lambda: write("r+"),
        lambda: open("old", APPEND),  # noqa: SIM115
        lambda: Path("old").write_text("lost"),
        lambda: Path("old").unlink(),
        lambda: os.remove("old"),
        lambda: shutil.copy("old", "new"),
        lambda: tempfile.mkdtemp(dir="."),
    ],
    "read the clock": [
        lambda: timezone.now(),
        lambda: timezone.localdate(),
        lambda: datetime.now(UTC),
        lambda: date.today(),
        lambda: time.time(),
        lambda: time.strftime("%Y"),
        lambda: partial(datetime.now, UTC)(),
        lambda: signing.dumps(1),
        lambda: Engine().from_string("{% now 'Y' %}").render(Context()),
        lambda: get_hour(),
        lambda: get_first_hour(),
        lambda: Visit(),
        lambda: Visit(datetime.min).is_today,
        lambda: Event(day=date.min),
        lambda: Event(time=0),
        lambda: Event.model_validate({"time": 0}),
    ],
    "used a random value": [
        lambda: uuid.uuid4(),
        lambda: random.choice("ab"),
        lambda: random.Random().random(),
        lambda: secrets.token_hex(),
        lambda: secrets.choice("ab"),
        lambda: get_random_string(8),
        lambda: os.urandom(1),
        lambda: hash("text"),
        lambda: sorted("ab", key=shuffle_key),
        lambda: Upload(),
        lambda: Customer(),
    ],
}
ALLOWED = [
    lambda: time.monotonic() and time.perf_counter(),
    lambda: time.strftime("%Y", time.gmtime(0)),
    lambda: datetime.fromtimestamp(0, UTC).astimezone(timezone.get_current_timezone()),
    lambda: timezone.localdate(now()),
    lambda: random.Random(7).choice("ab"),
    lambda: uuid.uuid5(uuid4(), "part"),
    lambda: hash(7),
    lambda: mock.call.anything(),
    lambda: Upload(id=1),
    lambda: Event(time=0, day=date.min),
    lambda: Path("old").read_text(),
    lambda: open("old", "rb").close(),
    lambda: mail.EmailMessage(*MAIL).recipients(),
    lambda: socket.socket(type=socket.SOCK_DGRAM).close(),
    lambda: asyncio.run(asyncio.sleep(0)),
]


def name_case(function):
    return (
        linecache.getline(__file__, function.__code__.co_firstlineno).partition("lambda:")[2].strip(" ,]\n")
    )


@pytest.mark.parametrize(
    ("told", "action"),
    [pytest.param(told, each, id=name_case(each)) for told, actions in REFUSED.items() for each in actions],
)
def test_an_effect_is_refused_before_it_happens_even_if_it_is_caught(told, action, folder):
    def body():
        with suppress(Exception):
            action()
        record()

    run = start(body)
    message, line = read_refusal(run)
    assert f"{told} outside a step" in message
    assert re.search(r"lambda|return|open\(", line)
    assert not run.steps()
    assert not mail.outbox
    assert {each.name: each.read_text() for each in folder.iterdir()} == {"old": "kept"}


def test_a_query_is_refused_on_a_connection_that_earlier_runs_have_not_watched(monkeypatch):
    assert start(lambda: None).status == Status.SUCCEEDED
    monkeypatch.setattr(connections["default"], "execute_wrappers", [])
    with pytest.raises(NeedsStep, match="queried the database"):
        start(lambda: Ledger.objects.count()).result()


@pytest.mark.parametrize("action", ALLOWED, ids=name_case)
def test_harmless_code_is_accepted(action):
    assert start(lambda: action() and None).status == Status.SUCCEEDED


def test_a_step_may_use_the_helpers_that_the_function_is_watched_in():
    ask = step(name="ask")(lambda: get_hour())
    assert start(lambda: get_hour() if ask() < 0 else "done").result() == "done"


def test_the_advice_names_the_call_for_this_kind_of_workflow():
    async def body():
        datetime.now(UTC)

    assert "package's now()" in read_refusal(start(lambda: time.time()))[0]
    assert "package's uuid4()" in read_refusal(start(lambda: uuid.uuid4()))[0]
    assert "package's await anow()" in read_refusal(start(body))[0]


@task
def notify():
    mail.send_mail(*MAIL)


@pytest.mark.parametrize("package", ["django.tasks.backends.immediate", "django_durable.tasks"])
def test_a_task_is_not_executed_in_the_function(settings, package):
    settings.TASKS = {"default": {"BACKEND": f"{package}.ImmediateBackend"}}
    assert "DurableBackend" in read_refusal(start(lambda: notify.enqueue()))[0]
    assert not mail.outbox


class TestSubstitutes:
    @pytest.mark.parametrize("action", [lambda: datetime.now(UTC), lambda: time.time(), lambda: get_hour()])
    def test_freezegun_hides_nothing(self, action):
        with freezegun.freeze_time(timezone.now(), tick=True):
            assert "read the clock" in read_refusal(start(action))[0]

    def test_nor_does_a_mock_of_the_clock(self):
        with mock.patch("django.utils.timezone.now", return_value=timezone.now()):
            assert "read the clock" in read_refusal(start(lambda: timezone.now()))[0]

    def test_the_verdict_does_not_depend_on_earlier_calls(self):
        def resolve(default):
            return default()

        for default, status in [(dict, Status.SUCCEEDED), (time.time, Status.FAILED)] * 2:
            resolve(default)
            assert start(lambda: resolve(default)).status == status  # noqa: B023


def test_no_code_stays_instrumented_after_the_function():
    def body():
        return get_hour

    start(body)
    [tool] = [each for each in range(6) if sys.monitoring.get_tool(each) == "django_durable"]
    assert not any(sys.monitoring.get_local_events(tool, each.__code__) for each in (body, get_hour))


class TestFreeCode:
    def test_a_log_handler_may_do_anything(self, monkeypatch):
        logger, handler = logging.getLogger("effects"), logging.Handler()
        handler.emit = lambda record: mail.send_mail(str(timezone.now()), *MAIL[1:])
        monkeypatch.setattr(logger, "handlers", [handler])
        assert start(lambda: logger.error("Late")).status == Status.SUCCEEDED
        assert len(mail.outbox) == 1

    def test_so_may_a_module_that_is_being_imported(self, folder, monkeypatch):
        source = "from django.utils import timezone\nLOADED = timezone.now()\nopen('new', 'w').close()"
        (folder / "effects_sdk.py").write_text(source)
        monkeypatch.syspath_prepend(folder)
        assert start(lambda: import_module("effects_sdk") and None).status == Status.SUCCEEDED
        assert sys.modules.pop("effects_sdk").LOADED


def in_thread(work):
    thread = threading.Thread(target=lambda: attempt(work))
    thread.start()
    thread.join()


def attempt(work):
    with suppress(NeedsStep):
        work()


def in_pool(work):
    with ThreadPoolExecutor(1) as pool:
        pool.submit(work).exception()


def query():
    try:
        Ledger.objects.count()
    finally:
        if threading.current_thread() is not threading.main_thread():
            connection.close()


@pytest.mark.parametrize("work", [query, lambda: mail.send_mail(*MAIL), lambda: timezone.now()])
class TestThreads:
    @pytest.mark.parametrize("elsewhere", [in_thread, in_pool])
    def test_those_of_a_sync_function_are_refused_too(self, elsewhere, work):
        read_refusal(start(lambda: elsewhere(work)))
        assert not mail.outbox

    @pytest.mark.parametrize(
        "elsewhere",
        [
            asyncio.to_thread,
            lambda work: sync_to_async(work)(),
            lambda work: asyncio.get_running_loop().run_in_executor(None, work),
        ],
    )
    def test_so_are_those_of_an_async_function(self, elsewhere, work):
        async def body():
            await elsewhere(work)

        read_refusal(start(body))
        assert not mail.outbox


def test_a_step_in_the_executor_of_an_async_function_is_refused():
    async def body():
        await asyncio.get_running_loop().run_in_executor(None, record)

    with pytest.raises(AnotherThread):
        start(body).result(timeout=0)


def test_a_thread_that_the_function_has_started_is_free_once_the_function_has_ended():
    requests, answers = SimpleQueue(), SimpleQueue()
    flusher = threading.Thread(target=lambda: requests.get(timeout=LONGEST) and answers.put(timezone.now()))
    assert start(lambda: None if flusher.ident else flusher.start()).status == Status.SUCCEEDED
    requests.put(True)
    assert answers.get(timeout=LONGEST)


class TestRepairs:
    def test_a_refused_run_continues_once_its_effect_is_in_a_step(self):
        charges = []
        charge = step(name="charge")(lambda: charges.append(1))
        welcome = step(name="welcome")(lambda: mail.send_mail(*MAIL))
        run = start(lambda: [charge(), mail.send_mail(*MAIL)])
        assert "patch()" not in read_refusal(run)[0]

        workflow(name="effects.body")(lambda: [charge(), welcome()])
        run.retry()
        drain()
        assert (run.status, charges, len(mail.outbox)) == (Status.SUCCEEDED, [1], 1)

    def test_an_async_run_continues_with_the_recorded_time(self):
        is_repaired = []

        async def body():
            await record.acall(await anow() if is_repaired else timezone.now())

        run = start(body)
        is_repaired.append(True)
        run.retry()
        drain()
        assert run.status == Status.SUCCEEDED

    def test_a_run_that_has_passed_the_line_before_is_told_to_use_a_patch(self):
        run = start(lambda: [record(), recv()])
        workflow(name="effects.body")(lambda: [timezone.now(), record(), recv()])
        send(run, None)
        drain()
        assert "patch()" in read_refusal(run)[0]

        workflow(name="effects.body")(lambda: [patch("time") and now(), record(), recv()])
        run.retry()
        drain()
        assert run.status == Status.SUCCEEDED


class TestEarlierRuns:
    @pytest.fixture
    def run(self):
        def body():
            record(timezone.now())
            in_pool(query)
            recv()
            mail.send_mail(*MAIL)

        run = begin_in_0_12(workflow(body).enqueue())
        drain()
        return run

    def test_a_run_that_0_12_has_begun_finishes(self, run):
        send(run, None)
        drain()
        assert (run.status, len(mail.outbox)) == (Status.SUCCEEDED, 1)

    @pytest.mark.parametrize(("from_step", "status"), [(1, Status.FAILED), (2, Status.WAITING)])
    def test_a_fork_keeps_the_rules_of_the_history_that_it_copies(self, run, from_step, status):
        fork = run.fork(from_step=from_step)
        drain()
        assert fork.status == status
