"""Decoding input never opens a file, starts a process, imports a script or raises an undocumented error."""

import json
import os
import platform
import subprocess
import sys
from pathlib import Path

import pytest
from django.core.management import CommandError, call_command

from django_durable import workflow
from django_durable.exceptions import PayloadUnreadable
from django_durable.inspection.export import run_document
from django_durable.payloads.serializer import decode, decode_error
from tests.support.sizes import FIRST_FRESH_SEED, size
from tests.support.workers import database_url
from tests.system.fuzzed_data import watch

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

INPUTS = {"payloads": 2000, "errors": 1000, "graphs": 15, "durations": 1000, "cron": 300, "exports": 20}


@pytest.mark.django_db(transaction=True)
@pytest.mark.timeout(900)
@pytest.mark.parametrize("reader", INPUTS)
def test_decoders_handle_fuzzed_input_safely(reader):
    count = INPUTS[reader] * size(1, thorough=2, nightly=10)
    seed = size(0, thorough=FIRST_FRESH_SEED)
    done = subprocess.run(
        [sys.executable, "-m", "tests.system.fuzzed_data", f"{reader}={count}", f"--seed={seed}"],
        cwd=Path(__file__).parents[3],
        env={**os.environ, "DATABASE_URL": database_url()},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.parametrize("zone", ["Europe", "x" * 5000], ids=["folder", "too long"])
def test_an_invalid_stored_time_zone_raises_payload_unreadable(zone):
    with pytest.raises(PayloadUnreadable, match="zone"):
        decode(json.dumps({"$": "datetime", "v": {"iso": "2027-01-01T00:00", "zone": zone}}), "json")


def restore_with(**state):
    whole = {"class": "builtins:ValueError", "args": [], "state": state}
    return decode_error(json.dumps({"type": "builtins:ValueError", "message": "", "whole": whole}))


def describe_object(path, *arguments):
    return {"class": path, "call": False, "new": arguments, "state": None, "items": [], "pairs": []}


def test_a_stored_error_cannot_hold_a_named_tuple_that_starts_a_process():
    assert type(restore_with(host=describe_object("platform:uname_result")).host) is not platform.uname_result


def test_restoring_an_error_does_not_iterate_over_an_object_in_it():
    watch.faults.clear()
    with watch.watching():
        restore_with(args=describe_object("tests.system.fuzzed_data.watch:CanaryData"))
    assert "call of __iter__" not in watch.faults


@workflow(name="fuzz.nothing")
def nothing():
    pass


@pytest.mark.django_db
@pytest.mark.parametrize(
    "column",
    [
        *('"name": "\\ud800"', '"name": "\\u0000"', '"headers": []', '"timeout": "999999999 00:00:00"'),
        *('"created_at": "9999-12-31T23:59:59-23:00"', f'"attributes": {"[" * 100_000}'),
    ],
    ids=["surrogate", "NUL", "headers", "timeout", "year 10000", "nested"],
)
def test_an_export_with_a_bad_column_is_rejected(tmp_path, column):
    document = run_document(nothing.enqueue().record)
    document["run"]["last"] = None
    (tmp_path / "run.json").write_text(json.dumps(document).replace('"last": null', column))
    with pytest.raises(CommandError, match="document"):
        call_command("durable_runs", "import", tmp_path / "run.json", "--id", "copy")
