"""Turns many calls into one run: each call postpones it and replaces its arguments, options and context."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import timedelta
from hashlib import sha256
from typing import Any

from django.db import transaction

from django_durable.database import routing, statements
from django_durable.exceptions import Deduplicated, InvalidOption
from django_durable.ids_and_keys import MAX_BYTES, check_identifier
from django_durable.options import Options, duration
from django_durable.registry import Call
from django_durable.runs import enqueue as enqueue_runs
from django_durable.workflows.context import current
from django_durable.workflows.durable_call import Operation, at_once, converted
from django_durable.workflows.guarded_writes import guarded
from django_durable.workflows.handle import Handle
from django_durable.workflows.recorded_enqueues import Enqueue, record_enqueue
from django_durable.workflows.replay import DEBOUNCE

TRIES = 5


class Debounce:
    """Merges calls with the same `key` until none comes for `period`, or `max_wait` has passed."""

    def __init__(self, key: str, period: timedelta | float, max_wait: timedelta | float | None) -> None:
        self.key = check_identifier("debounce key", key)
        length = duration("period", period)
        self.max_wait = duration("max_wait", max_wait)
        if not length:
            raise InvalidOption("period must be longer than zero")
        self.period = length

    def deduplication_id(self, name: str) -> str:
        """Build the deduplication id from the workflow name and the key; hash it if it is too long."""
        own = json.dumps([name, self.key], ensure_ascii=False)
        return own if len(own.encode()) <= MAX_BYTES else sha256(own.encode()).hexdigest()


def enqueue(debounce: Debounce, name: str, options: Options, call: Call) -> Operation:
    """Postpone the key's pending run, or enqueue one. Inside a body this is a recorded step."""
    if options.deduplication_id is not None or options.delay is not None or options.run_at is not None:
        raise InvalidOption("a debounced run has its own delay and deduplication_id; leave them out")
    context = current()
    if context is None:
        return at_once(lambda: guarded(lambda: _bounce(debounce, name, options, call), own_row_first=False))

    def insert(number: int, calls: Sequence[Call]) -> list[str]:
        routing.require_queue_in(context.using, options.queue, routing.NO_CHILDREN)
        return [_bounce(debounce, name, options, call).id]

    return converted(record_enqueue(context, Enqueue(DEBOUNCE, name, [call], insert)), Handle)


def _bounce(debounce: Debounce, name: str, options: Options, call: Call) -> Handle:
    using, held = routing.for_enqueue(options.queue), debounce.deduplication_id(name)
    params: dict[str, Any] = {
        **enqueue_runs.run_params(name, options, enqueue_runs.NO_PARENT),
        "deduplication_ids": [held, debounce.key],  # older runs have the key alone as their id
        "period": debounce.period,
        "input": enqueue_runs.encoded(name, call),
    }
    delay = min(debounce.period, debounce.max_wait or debounce.period)
    own = options.changed(deduplication_id=held, delay=delay, on_duplicate="reject")
    for attempt in range(1, TRIES + 1):
        moved = statements.fetch("update_debounced", params, using)
        if moved:
            return Handle(moved[0][0], using)
        try:
            with transaction.atomic(using=using):  # other calls must not find the run before it is marked
                run = enqueue_runs.enqueue_one(name, own, params["input"]).id
                statements.change("update_debounce_begun", {"id": run, "max_wait": debounce.max_wait}, using)
        except Deduplicated:
            if attempt == TRIES:  # an ordinary run of the queue holds this deduplication id
                raise
            continue
        return Handle(run, using)
    raise AssertionError("unreachable")
