"""Feeds seeded inputs to the readers under an audit hook.

    python -m tests.system.fuzzed_data READER=COUNT... [--seed N]

It prints each kind of fault once, with the seed that repeats it, and then exits with 1. This is a process of
its own, because an audit hook cannot be removed and the inputs depend on the loaded classes. `exports` needs
an empty, migrated database in DATABASE_URL.
"""

# ruff: noqa: E402 - Django must be set up before the other imports

import argparse
import io
import json
import logging
import os
import sys
import tempfile
import traceback
import warnings
from contextlib import chdir, suppress
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from random import Random
from unittest import mock

import django

os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
django.setup()

from django.core.management import CommandError
from django.db import transaction

from django_durable import send, set_event, step, workflow
from django_durable.core import durations
from django_durable.core.cron import Cron
from django_durable.core.instants import time_zone
from django_durable.exceptions import InvalidOption, PayloadUnreadable, ReferenceLost, UnknownModel
from django_durable.payloads import errors, serializer
from django_durable.payloads.error_state import MAX_REGISTERED
from django_durable.testing import drain
from tests.support.commands import call_confirmed
from tests.system.fuzzed_data import graphs, watch
from tests.system.fuzzed_data.inputs import TEXTS, Inputs, loaded_classes

NOW = datetime(2027, 3, 28, tzinfo=UTC)


def read_payload(text):
    with suppress(PayloadUnreadable, ReferenceLost):  # a set fetches the rows that it refers to
        serializer.decode(text, "json")


def read_error(text):
    assert all(type(part) is str for part in errors.summary(text))
    for in_body, missing in ((False, UnknownModel), (True, PayloadUnreadable)):
        try:
            error = serializer.decode_error(text, in_body=in_body)
        except missing:  # A class or a model is missing.
            continue
        assert isinstance(error, BaseException)
        serializer.encode_error(
            error
        ).encode()  # a run that fails with the error renders and records it again


def write_error(given):
    """Store an error that holds a circular, deep or wide value. A fault may also show as a hang."""
    _, error = given
    text = serializer.encode_error(error)
    assert (
        len(text) < MAX_REGISTERED
        if isinstance(error, graphs.Registered)
        else len(text) < 3 * errors.SIZE_BUDGET
    )
    restored = serializer.decode_error(text, in_body=True)
    assert type(restored) is type(error)
    serializer.encode_error(restored)  # A workflow that doesn't catch a step's error stores it again.


def read_duration(text):
    with suppress(InvalidOption):
        length = durations.read(text)
        assert timedelta(0) <= length <= durations.LONGEST_DURATION
        assert durations.read(durations.in_words(length)) == length


def read_cron(given):
    with suppress(InvalidOption):
        times = Cron(*given)
        assert times.after(NOW) > NOW
        assert times.in_words()


def command(*arguments):
    out = io.StringIO()
    call_confirmed("durable_runs", *arguments, stdout=out)
    return out.getvalue()


def read_export(text):
    stdin = io.TextIOWrapper(io.BytesIO(text.encode()))
    with transaction.atomic(), mock.patch("sys.stdin", stdin):
        try:
            command("import", "-", "--id", "copy")
        except CommandError:
            pass
        else:
            assert "\x1b" not in command("show", "copy") + command("list") + command("export", "copy")
        transaction.set_rollback(True)


@step
def double(number):
    return 2 * number


@workflow(name="fuzz.exported")
def exported():
    set_event("doubled", double(1))
    raise ValueError("why")


@cache
def real_export():
    run = exported.using(id="original", attributes={"order": 1}, timeout=60).enqueue()
    send(run.id, "hello")
    drain()
    document = json.loads(command("export", run.id))
    command("delete", run.id)
    return document


READERS = {
    "payloads": (read_payload, lambda make: make.damaged(make.value())),
    "errors": (read_error, lambda make: make.damaged(make.error())),
    "graphs": (write_error, lambda make: graphs.choose_error(make.random)),
    "durations": (read_duration, Inputs.duration),
    "cron": (read_cron, lambda make: (make.cron(), make.pick(["UTC", "Europe/Berlin", make.pick(TEXTS)]))),
    "exports": (read_export, lambda make: make.damaged(make.mutated(real_export(), make.value, 2))),
}


def faults_of(read, given):
    watch.faults.clear()
    try:
        with watch.watching():
            read(given)
    except watch.Blocked:
        pass  # the hook has reported it
    except BaseException as error:
        frame = traceback.extract_tb(error.__traceback__)[-1]
        watch.faults.append(f"{type(error).__name__} at {Path(frame.filename).name}:{frame.lineno}")
    return watch.faults


def fuzz(name, seeds):
    """Return whether the reader passed."""
    read, make = READERS[name]
    seen = set()
    for seed in seeds:
        given = make(Inputs(Random(seed)))
        for fault in faults_of(read, given):
            if fault not in seen:
                seen.add(fault)
                shown = given[0] if name == "graphs" else given  # A graph can't be printed.
                print(f"{name}=1 --seed {seed}: {fault!a:.200}\n    {shown!a:.1000}")
    return not seen


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("readers", nargs="+", metavar="READER=COUNT", help=", ".join(READERS))
    parser.add_argument("--seed", type=int, default=0, help="the seed of the first input")
    options = parser.parse_args()
    counts = dict(each.split("=") for each in options.readers)
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        for name, source in (watch.SCRIPTS | watch.LIBRARY).items():
            Path(name).parent.mkdir(exist_ok=True)
            Path(name).write_text(source)
        sys.path.append(folder)
        warnings.simplefilter("ignore")
        logging.disable()
        loaded_classes()
        if "exports" in counts:
            read_export(json.dumps(real_export()))  # loads the modules that the commands need
        time_zone("utc")  # lists the zones, once
        watch.install()
        passed = [
            fuzz(name, range(options.seed, options.seed + int(count))) for name, count in counts.items()
        ]
    return not all(passed)


sys.exit(main())
