"""The function that one cell tests, and a record of what its runs do."""

import sys
from contextlib import contextmanager, nullcontext
from contextvars import Context
from datetime import timedelta
from typing import NamedTuple

from django.conf import settings
from django.test import override_settings
from django.utils import timezone, translation

from django_durable import Snooze, control, sleep, step, workflow_id
from django_durable.models import WorkflowStatus
from django_durable.payloads.lazy_instances import unsealed
from django_durable.testing import drain, shift
from tests.support.context import TenantHook, tenant

MINUTE, HOUR, DAY = 60, 3600, 86_400
# The function's only argument is the key of a row, so it can serve both `about` and templates. The run to
# probe has PLACE. An operation that changes arguments begins with OLD_PLACE.
OLD_PLACE, PLACE = "testapp.place:1", "testapp.place:2"
STAFF = {"language": "fr", "zone": "Asia/Tokyo", "tenant": "staff"}  # the context of whoever operates


@contextmanager
def in_context(language=None, zone=None, tenant=None):
    language = translation.override(language or settings.LANGUAGE_CODE)
    with language, timezone.override(zone), TenantHook().restored(tenant):
        yield


def with_version(version):
    return override_settings(DURABLE=settings.DURABLE | {"APP_VERSION": version})


class Start(NamedTuple):
    run: str
    language: str
    zone: str
    tenant: str | None


class Flaky(Exception):
    """The error of an attempt that an operation wants to have retried."""


def succeed():
    pass


def fail(error=ValueError):
    raise error


class Case:
    """One function of some `kind`, such as a task. Each of its executions calls `behaviour()`."""

    def __init__(self, kind, given, needs, operation, monkeypatch):
        self.kind, self.operation, self.monkeypatch = kind, operation, monkeypatch
        self.needs = {name: value for name, value in needs.items() if kind.offers(name)}
        options = self.needs | given
        self.context = {name: options[name] for name in STAFF if name in options}
        self.has_undo = "undo" in options
        self.decorator, self.using = kind.split(options)
        self.behaviour = succeed
        self.text = None  # If set, the function passes it to a step.
        self.starts = []  # the executions since the operation
        self.handled, self.undone, self.processes = [], [], []
        self.failures = 0  # how many attempts the operation has used up
        self.elapsed = 0  # the simulated seconds since the enqueue
        self.run = None  # the id of the run to probe
        self.name = f"{__name__}.job"

        @step
        def release():
            self.undone.append(workflow_id())

        @step(undo=release)
        def reserve():
            pass

        @step
        def write(text):
            pass

        self._reserve, self._write = reserve, write

    def declare(self, function_name="job", **options):
        """Deploy the function. `options` replace those of the cell."""

        def function(place):
            zone = timezone.get_current_timezone_name()
            self.starts.append(Start(workflow_id(), translation.get_language(), zone, tenant.get()))
            if self.has_undo:
                self._reserve()
            if self.text:
                self._write(self.text)
            self.behaviour()

        self.kind.forget(self.name)
        self.name = f"{__name__}.{function_name}"
        named = name_function(function_name, function)
        self.job = self.publish(self.kind.declare(self, named, options or self.decorator), function_name)

    def publish(self, job, name="caller"):
        """Make a task an attribute of this module, where a worker looks for it."""
        self.monkeypatch.setattr(sys.modules[__name__], name, job, raising=False)
        return job

    def configured(self, **changes):
        """Return the function with the cell's options of using()."""
        return self.kind.configure(self, self.using | changes)

    def as_caller(self):
        return in_context(**self.context)

    def enqueue(self, place=PLACE, **changes):
        with self.as_caller():
            return self.configured(**changes).enqueue(place).id

    def wait(self, seconds=0):
        """Let time pass at once, and then execute whatever is ready."""
        if seconds:
            shift(seconds)
            self.elapsed += seconds
        drain(replay=False)

    def linger(self, seconds):
        """Keep the executing run unfinished for a time. A task can't sleep, so it snoozes once."""
        if self.kind.name == "workflow":
            sleep(seconds)
        elif sum(start.run == workflow_id() for start in self.starts) == 1:
            raise Snooze(seconds)

    def execute(self, behaviour=succeed):
        """Execute the waiting run once, for an operation that needs it to have started."""

        def once():
            Context().run(control.pause_workflows, self.name)  # as an operator, not as the run
            behaviour()

        self.behaviour, version = once, self.using.get("app_version")
        self.starts.clear()
        with with_version(version) if version else nullcontext():
            self.wait()
            if not self.starts:  # It is delayed.
                self.wait(HOUR)
        assert self.starts, "the run didn't start"
        control.unpause_workflows(self.name)

    @contextmanager
    def paused(self):
        """Keep the function's runs from starting, while other runs execute."""
        control.pause_workflows(self.name)
        yield
        control.unpause_workflows(self.name)

    def find_unfinished(self):
        return WorkflowStatus.objects.active().get(name=self.name).id

    @property
    def status(self):
        return control.handle(self.run).status

    @property
    def started_runs(self):
        return list(dict.fromkeys(start.run for start in self.starts))


def name_function(name, function):
    function.__module__, function.__name__, function.__qualname__ = __name__, name, name
    return function


@unsealed()  # A workflow function builds the options too.
def to_time(seconds):
    return timezone.now() + timedelta(seconds=seconds)
