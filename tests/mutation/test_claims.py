"""Each rule of reading, counting and writing that the oracle test must notice when it is broken."""

from __future__ import annotations

import random
from itertools import chain

import pytest
from django.db import DatabaseError, connection

from django_durable.claims import limited
from django_durable.claims.readers import FrontReader, Window
from django_durable.claims.usage import UsageCounter
from django_durable.models import workflow
from django_durable.planner.limits import Usage
from tests.claims.test_claim_oracle import (
    CHOSEN,
    assert_written,
    claimer_of,
    read_in_small_parts,
    read_in_smallest_parts,
)
from tests.mutants import Break, Mutant, in_every_statement, in_python, in_sql
from tests.queue_world import HERE, QueueWorld, random_world

WORLDS = 400
WINDOW = "AND s.started_at > statement_timestamp() - make_interval(secs => extract(epoch FROM {})::float8)"


def reads_stretches_as_ends(self, planner):
    rows, ended, reached = right_window(self, planner)
    return Window(rows, ended or reached is not None)


def forgets_how_far_it_read(self, planner):
    return right_window(self, planner)._replace(reached=None)


def takes_a_part_for_all(self, planner, busy):
    return right_walk(self, planner, busy) or self._walked or None


right_window, right_walk = FrontReader.next_window, FrontReader.walk

MUTANTS = [
    Mutant("a rate has a window", in_sql("select_start_counts", WINDOW.format("%(period)s::interval"), "")),
    Mutant(
        "the rate of a key has a window", in_sql("select_capacity_of_limits", WINDOW.format("l.window"), "")
    ),
    Mutant(
        "what waits keeps its slot",
        in_sql("select_capacity_of_limits", "w.claim_seq IS NOT NULL", "w.status = 'PENDING'"),
    ),
    Mutant(
        "a key is counted over all queues",
        in_sql("select_capacity_of_limits", "w.limit_key = l.key", "false"),
    ),
    Mutant(
        "a key is full at its bound",
        in_sql("select_full_limits", "capacity.free <= 0", "capacity.free <= 1"),
    ),
    Mutant(
        "the rate of a full key has a window", in_sql("select_full_limits", WINDOW.format("l.window"), "")
    ),
    Mutant(
        "a walk leaves out what is full alone",
        in_sql(
            "select_waiting_groups",
            "SELECT unnest(string_to_array(%(full)s, E'\\x1f'))",
            "SELECT group_key FROM walk",
        ),
    ),
    Mutant(
        "a partition is full at its bound",
        in_sql("select_full_partitions", "count(*) >= %(of_fleet)s", "count(*) >= %(of_fleet)s - 1"),
    ),
    Mutant("partitions are full by queue", in_sql("select_full_partitions", "w.queue = %(queue)s", "true")),
    Mutant("a queue counts its own", in_sql("select_running_count", "w.queue = %(queue)s", "true")),
    Mutant("groups are counted by queue", in_sql("select_running_by_group", "w.queue = %(queue)s", "true")),
    Mutant(
        "a worker counts its own",
        in_sql("select_running_count", "count(*) FILTER (WHERE w.executor_id = %(executor)s)", "count(*)"),
    ),
    Mutant(
        "the null partition is one",
        in_sql("select_running_by_partition", "coalesce(w.partition_key, '')", "w.partition_key"),
    ),
    Mutant("busy groups wait", in_python(Usage, "busy", property(lambda self: {}, lambda self, value: None))),
    Mutant("expired rows do not run", in_every_statement("w.expires_at > statement_timestamp()", "true")),
    Mutant("a version runs its own", in_every_statement("w.app_version = %(version)s", "true")),
    Mutant(
        "windows join",
        in_sql(
            "select_waiting_except_full",
            "(%(rank)s::int, %(line)s::bigint)\n        ORDER",
            "(%(rank)s::int, %(line)s::bigint + 1)\n        ORDER",
        ),
    ),
    Mutant("a stretch is not the line", in_python(FrontReader, "next_window", reads_stretches_as_ends)),
    Mutant("a part of the walk is not all", in_python(FrontReader, "walk", takes_a_part_for_all)),
    Mutant(
        "a key is not a partition",
        in_sql("select_waiting_except_full", "OR w.partition_key IS NOT NULL\n", "\n"),
    ),
    Mutant(
        "groups go on by rank",
        in_sql(
            "select_waiting_of_groups",
            "(w.rank, w.group_line) > (seek.rank, seek.line)",
            "w.group_line > seek.line",
        ),
    ),
    Mutant("starts are counted", in_python(limited, "list_starts", lambda *_: [])),
    Mutant(
        "keys are counted as they are met", in_python(UsageCounter, "_count_keys", lambda self, keys: False)
    ),
    Mutant(
        "partitions are counted as they are met",
        in_python(UsageCounter, "_count_partitions", lambda self, new: False),
    ),
    Mutant(
        "the head may carry a limit",
        in_sql("update_claimed_from_front", "l.key = ", "l.key = '' AND l.key = "),
    ),
    Mutant("the fast path keeps the order", in_python(workflow, "attrgetter", lambda *_: lambda run: run.id)),
    Mutant("a claim leaves the line", in_sql("update_claimed_planned", "enqueued_xid = NULL, ", "")),
    Mutant(
        "a claim counts itself",
        in_sql("update_claimed_planned", "claims = w.claims + 1", "claims = w.claims"),
    ),
]


@pytest.mark.parametrize("mutant", MUTANTS, ids=lambda mutant: mutant.rule)
def test_a_broken_rule_is_noticed(mutant, monkeypatch, db):
    mutant.break_it(monkeypatch)
    chosen = (is_wrong(world, read_in_smallest_parts, monkeypatch) for world in CHOSEN.values())
    at_random = (is_wrong(random_world(seed), small_parts_of(seed), monkeypatch) for seed in range(WORLDS))
    assert any(chain(chosen, at_random))


def small_parts_of(seed: int) -> Break:
    return lambda monkeypatch: read_in_small_parts(monkeypatch, random.Random(seed))


def is_wrong(world: QueueWorld, read_in_parts: Break, monkeypatch) -> bool:
    with monkeypatch.context() as parts:
        read_in_parts(parts)
        before = connection.savepoint()
        try:
            return differs(world)
        except (AssertionError, DatabaseError):
            return True
        finally:
            connection.savepoint_rollback(before)


def differs(world: QueueWorld) -> bool:
    world.load_limits()
    claimer = claimer_of(world)
    claimer.queues_with_work([HERE])
    claimer.claim(HERE, 1)
    world.load_line()
    claims = claimer.claim(HERE, world.slots)
    assert_written(world, claims)
    return [run.id for run in claims.runs] != world.expected()
