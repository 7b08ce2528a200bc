"""Random histories of a queue, in which claims from cursors are compared with a full ranking."""

import random
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, ClassVar
from uuid import UUID, uuid4

import psycopg
import pytest
from django.db import connection
from django.test import override_settings

from django_durable.claims import cursors, readers
from django_durable.claims.claimer import Claimer
from django_durable.database import sql
from django_durable.models import Limit, Queue, WorkflowStatus
from django_durable.planner import cursors as cursors_module
from django_durable.planner import plan
from django_durable.planner.capacity import Candidate, FreeCapacity
from tests.support import oracle

ALWAYS = {"CURSORS": "always", "FULL_DISCOVERY_INTERVAL": 3600}
KEYS = [None, "a", "b", "c"]
idle_peers: list[psycopg.Connection[Any]] = []  # a new connection costs more than all that a peer does


@contextmanager
def closing_peers() -> Iterator[None]:
    try:
        yield
    finally:
        while idle_peers:
            idle_peers.pop().close()


class History:
    """One queue, some claimers with positions of their own, and peers with transactions that stay open."""

    PARTITIONS: ClassVar[list[str | None]] = [None, None, "p"]

    def __init__(self, seed: int) -> None:
        self.dice = random.Random(seed)
        self.queue = Queue.objects.create(name=f"line-{seed}", fair=self.dice.random() < 0.4)
        self.limits = {key: self.dice.randint(1, 3) for key in "ab" if self.dice.random() < 0.6}
        Limit.objects.bulk_create(Limit(key=key, max_running=most) for key, most in self.limits.items())
        self.claimers = [Claimer(uuid4(), "default") for _ in range(2)]
        self.peers: list[tuple[psycopg.Connection[Any], list[str]]] = []
        self.differences: list[str] = []

    def run(self, length: int) -> None:
        steps = [self.enqueue, self.enqueue_openly, self.hold, self.end_a_peer, self.requeue, self.settle]
        steps += [
            self.claim,
            self.claim,
            self.claim,
            self.claim_behind_a_look,
            self.restart,
            self.fail_a_claim,
        ]
        for _ in range(length):
            self.dice.choice(self.dice.choice([steps, steps, steps, [self.edit_limits, self.pause]]))()
        self.dismiss_peers()
        for _ in range(2):
            self.claim()

    def dismiss_peers(self) -> None:
        for peer, _ in self.peers:
            peer.rollback()
            idle_peers.append(peer)
        self.peers.clear()

    def enqueue(self) -> None:
        with connection.cursor() as cursor:
            for _ in range(self.dice.randint(1, 6)):
                cursor.execute(sql.load("insert_runs"), self._row())

    def enqueue_openly(self) -> None:
        peer = self._peer()
        for _ in range(self.dice.randint(1, 3)):
            peer.execute(sql.load("insert_runs"), self._row())
        self.peers.append((peer, []))

    def hold(self) -> None:
        """A peer has claimed rows and not yet committed."""
        free = sorted(self._in_line() - self._held())
        chosen = self.dice.sample(free, min(len(free), 2))
        peer = self._peer()
        if chosen:
            params = {
                "ids": chosen,
                "queue": self.queue.name,
                "executor": uuid4(),
                "token": uuid4(),
                "alone": True,
            }
            peer.execute(
                sql.load("update_claimed_planned"),
                {**params, "has_limits": False, "version": None, "newest": True, "skipped": None},
            )
        self.peers.append((peer, chosen))

    def end_a_peer(self) -> None:
        if self.peers:
            peer, _ = self.peers.pop(self.dice.randrange(len(self.peers)))
            self.dice.choice([peer.commit, peer.rollback])()
            idle_peers.append(peer)

    def requeue(self) -> None:
        for run in self._running(2):
            params = {"ids": [run.id], "tokens": [run.claim_token], "unstarted": []}
            self._execute("update_released", params)

    def settle(self) -> None:
        for run in self._running(3):
            WorkflowStatus.objects.filter(pk=run.id).delete()

    def edit_limits(self) -> None:
        """A key gets its first limit, another one, or loses it; the queue turns fair or back."""
        if self.dice.random() < 0.5:
            key = self.dice.choice("ab")
            self.limits.pop(key, None)
            if self.dice.random() < 0.7:
                self.limits[key] = self.dice.randint(1, 3)
            Limit.objects.filter(key=key).delete()
            most = self.limits.get(key)
            Limit.objects.bulk_create([Limit(key=key, max_running=most)] if most else [])
        elif self.dice.random() < 0.3:
            self.queue.fair = not self.queue.fair
            self.queue.save()

    def pause(self) -> None:
        """Nothing is taken meanwhile, and nothing missed afterwards."""
        queue = Queue.objects.filter(name=self.queue.name)
        queue.pause()
        for claimer in self.claimers:
            self.differences += [run.id for _ in range(2) for run in claimer.claim(self.queue.name, 3).runs]
        self.enqueue()
        queue.unpause()

    def restart(self) -> None:
        if self.dice.random() < 0.2:
            self.claimers[self.dice.randrange(2)] = Claimer(uuid4(), "default")

    def fail_a_claim(self) -> None:
        """A claim that raises at its end takes nothing and remembers nothing."""
        with raising_hook():
            self.dice.choice(self.claimers).claim(self.queue.name, 3)

    def claim(self) -> None:
        slots = self.dice.randint(1, 6)
        claimer = self.claimer_at_work()
        expected = self._expected(slots, claimer.hints[self.queue.name].served)
        taken = [run.id for run in claimer.claim(self.queue.name, slots).runs]
        if taken != expected:
            self.differences.append(f"took {taken}, the ranking says {expected}")

    def claimer_at_work(self) -> Claimer:
        return self.dice.choice(self.claimers)

    def claim_behind_a_look(self) -> None:
        """What arrives between the poll and the claim behind it is missed by no other."""
        claimer = self.dice.choice(self.claimers)
        claimer.queues_with_work([self.queue.name])
        self.dice.choice([self.enqueue, self.enqueue_openly, self.end_a_peer, self.requeue, self.hold])()
        claimer.claim(self.queue.name, self.dice.randint(1, 6))

    def _expected(self, slots: int, served: set[str]) -> list[str]:
        running = WorkflowStatus.objects.filter(queue=self.queue.name, claim_seq__isnull=False)
        busy: dict[str, int] = {}
        used = dict.fromkeys(self.limits, 0)
        for group, key in running.values_list("group_key", "limit_key"):
            busy[group] = busy.get(group, 0) + 1
            if key in used:
                used[key] += 1
        capacity = FreeCapacity(slots, keys={key: most - used[key] for key, most in self.limits.items()})
        return oracle.rank(
            self._candidates(), capacity, busy, self.queue.fair, held=self._held(), served=served
        )

    def _candidates(self) -> list[Candidate]:
        rows = WorkflowStatus.objects.filter(queue=self.queue.name, line__isnull=False)
        columns = rows.values_list("id", "rank", "line", "partition_key", "limit_key")
        return [Candidate(*row) for row in columns]

    def _in_line(self) -> set[str]:
        return {row.id for row in self._candidates()}

    def _held(self) -> set[str]:
        return {workflow_id for _, held in self.peers for workflow_id in held}

    def _running(self, most: int) -> list[WorkflowStatus]:
        running = list(WorkflowStatus.objects.filter(queue=self.queue.name, status="PENDING").order_by("seq"))
        return self.dice.sample(running, min(len(running), self.dice.randint(1, most)))

    def _row(self) -> dict[str, Any]:
        return {
            **NOTHING,
            "ids": [str(UUID(int=self.dice.getrandbits(128), version=4))],
            "inputs": ["[]"],
            "queue": self.queue.name,
            "priority": self.dice.choice([0, 0, 0, 5]),
            "limit_key": self.dice.choice(KEYS),
            "partition_key": self.dice.choice(self.PARTITIONS),
        }

    def _peer(self) -> psycopg.Connection[Any]:
        if idle_peers:
            return idle_peers.pop()
        return psycopg.connect(connection.connection.info.dsn, cursor_factory=psycopg.ClientCursor)

    def _execute(self, statement: str, params: dict[str, Any]) -> None:
        with connection.cursor() as cursor:
            cursor.execute(sql.load(statement), params)


NOTHING: dict[str, Any] = {
    **dict.fromkeys(("deduplication_id", "app_version", "partition_key", "limit_key")),
    **dict.fromkeys(("run_at", "delay", "expires_at", "expires_in", "timeout", "deadline")),
    **dict.fromkeys(("parent", "parent_step")),
    "name": "w",
    "priority": 0,
    "max_attempts": 1,
    "serialization": "json",
    "attributes": "{}",
    "headers": "{}",
    "notify": False,
    "limit_keys": [],
    "partition_keys": [],
    "schedules": [],
    "own_headers": [],
    "starts": [],
}


class Boom(BaseException):
    """Nothing that a claim leaves a run to others for."""


@contextmanager
def raising_hook() -> Iterator[None]:
    from django_durable.signals import transition

    def refuse(**_: object) -> None:
        raise Boom

    transition.connect(refuse)
    try:
        yield
    except Boom:
        pass
    finally:
        transition.disconnect(refuse)


@closing_peers()
def differences(seeds: range, length: int = 40, kind: type[History] = History) -> list[str]:
    found = []
    for seed in seeds:
        with override_settings(DURABLE=ALWAYS), pytest.MonkeyPatch.context() as sizes:
            history = kind(seed)
            read_in_small_parts(history.dice, sizes)
            try:
                history.run(length)
            finally:
                history.dismiss_peers()
        found += history.differences
        WorkflowStatus.objects.all().delete()
        Limit.objects.all().delete()
        if found:
            break
    return found


def read_in_small_parts(dice: random.Random, sizes: pytest.MonkeyPatch) -> None:
    """Make several windows, and a directory after some, happen in short lines too."""
    sizes.setattr(cursors, "POLL_MAX_AGE", 3600)
    sizes.setattr(plan, "FIRST_WINDOW", dice.choice([1, 2, 4]))
    sizes.setattr(cursors_module, "MIN_ROWS", dice.choice([1, 2]))
    sizes.setattr(readers, "FEW_CURSORS", dice.choice([0, 2, 500]))
    sizes.setattr(readers, "POSITIONS_PER_CURSOR", dice.choice([0, 1, 2]))
    sizes.setattr(readers, "GROWTH", dice.choice([1, 2, 4]))
    sizes.setattr(readers, "DEPTH", dice.choice([1, 4, 16]))
