"""An export and a dry run see one state of a run, whatever a worker does meanwhile."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from functools import partial
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.db import connection, transaction

from django_durable import continue_as_new, control, recv, send, set_event, step, workflow
from django_durable.testing import drain

pytestmark = pytest.mark.django_db(transaction=True)


@workflow
def count_points():
    total = 0
    while True:
        total += recv()
        set_event("total", total)


@step
def note(number):
    pass


@workflow
def count_rounds(number=0):
    note(number)
    continue_as_new(number + recv())


def add_point():
    send("run", 1)
    drain()


def meanwhile(action):
    """Return a context in which another connection calls `action` after each query for runs or records."""

    def act():
        try:
            action()
        finally:
            connection.close()

    def wrapper(execute, sql, *more):
        result = execute(sql, *more)
        if "durable_" in sql:
            with ThreadPoolExecutor() as pool:
                pool.submit(act).result()
        return result

    return connection.execute_wrapper(wrapper)


def export():
    call_command("durable_runs", "export", "run", stdout=(output := StringIO()))
    return json.loads(output.getvalue())


@pytest.mark.parametrize("block", [nullcontext, transaction.atomic])
def test_an_export_has_the_step_of_each_message_that_was_received(block):
    count_points.using(id="run").enqueue()
    with block(), meanwhile(add_point):
        document = export()
    received = [row["step"] for row in document["steps"] if row["name"] == "durable.recv"]
    assert [row["consumed_step"] for row in document["messages"]] == received
    assert document["events"][0]["value"] == str(len(received))


def test_a_run_that_is_deleted_meanwhile_is_not_exported_without_its_steps():
    count_points.using(id="run").enqueue()
    add_point()
    control.cancel("run")
    prune = partial(
        call_command, "durable_runs", "delete", "--status=cancelled", "--noinput", stdout=StringIO()
    )
    with meanwhile(prune), pytest.raises(CommandError, match="has been deleted"):
        export()


def test_a_dry_run_does_not_mix_the_arguments_of_one_round_with_the_steps_of_the_next():
    run = count_rounds.using(id="run").enqueue()
    add_point()
    with meanwhile(add_point):
        assert control.replay(run).divergence == ""
