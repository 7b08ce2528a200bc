"""Celery's result backend, in the project's database."""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from celery import states
from celery.backends.base import KeyValueStoreBackend
from celery.exceptions import ChordError
from celery.result import GroupResult, allow_join_result
from django.db import transaction
from django.db.models import F
from django.db.models.functions import Now
from kombu.utils.encoding import bytes_to_str, ensure_bytes

from django_durable.contrib.celery.attempts import current_attempt
from django_durable.contrib.celery.blocking import allow_on_event_loop, call_on_thread
from django_durable.contrib.celery.models import (
    Chord,
    ChordMember,
    Result,
    expires_after,
    get_rows,
    is_in_transaction,
)

POLL_INTERVAL = 0.1  # seconds. Code that was written for Redis expects a result without Celery's half second.
CLEANUP_BATCH = 1000
WAIT_IN_TRANSACTION = (
    "Don't wait for a task inside a transaction, because a task that was sent in it can't start before the "
    "commit. Wait after the atomic block. In a TestCase, call django_durable.testing.drain() first."
)

logger = logging.getLogger("django_durable.celery")


def _commit_at_once(write: Callable[[], object]) -> None:
    """Write outside a transaction that a task has opened, or nobody would see its progress until the end."""
    attempt = current_attempt.get()
    if attempt is not None and attempt.has_opened_transaction:
        call_on_thread(write)
    else:
        write()


class Backend(KeyValueStoreBackend):  # type: ignore[misc]
    """Stores states and results, and sends the body of a chord exactly once."""

    key_t = staticmethod(bytes_to_str)
    supports_native_join = True
    supports_result_compression = True

    def get(self, key: str) -> bytes | None:
        return self.mget([key])[0]

    @allow_on_event_loop
    def mget(self, keys: Sequence[str]) -> list[bytes | None]:
        return list(map(Result.read(keys).get, keys))

    @allow_on_event_loop
    def set(self, key: str, value: str | bytes) -> None:
        _commit_at_once(lambda: Result.write([key], ensure_bytes(value), self.expires))

    @allow_on_event_loop
    def delete(self, key: str) -> None:
        _commit_at_once(lambda: get_rows(Result).filter(key=key).delete())

    def cleanup(self) -> None:
        """Delete what has expired. Celery's task `celery.backend_cleanup` calls this once a day."""
        for model in (Result, Chord):
            expired = get_rows(model).filter(expires_at__lt=Now())
            while batch := list(expired.values_list("pk", flat=True)[:CLEANUP_BATCH]):
                expired.filter(pk__in=batch).delete()

    def wait_for(
        self,
        task_id: str,
        timeout: float | None = None,
        interval: float = 0.5,
        no_ack: bool = True,
        on_interval: Callable[[], object] | None = None,
    ) -> Any:
        self._check_may_wait([task_id])
        meta = super().wait_for(task_id, timeout, min(interval, POLL_INTERVAL), no_ack, on_interval)
        if meta["status"] != states.SUCCESS and on_interval is not None:
            on_interval()  # This raises the error of a failed parent, however early that has failed.
        return meta

    def get_many(
        self,
        task_ids: Iterable[str],
        timeout: float | None = None,
        interval: float | None = 0.5,
        **kwargs: Any,
    ) -> Any:
        self._check_may_wait(task_ids := list(task_ids))
        return super().get_many(task_ids, timeout, min(interval or POLL_INTERVAL, POLL_INTERVAL), **kwargs)

    def _check_may_wait(self, task_ids: Iterable[str]) -> None:
        if is_in_transaction() and any(self.get_state(each) not in states.READY_STATES for each in task_ids):
            raise RuntimeError(WAIT_IN_TRANSACTION)

    @allow_on_event_loop
    def apply_chord(self, header_result_args: tuple[str, Any], body: Any, **kwargs: Any) -> None:
        group_id, members = header_result_args
        get_rows(Chord).filter(id=group_id, arrived=F("size") + F("added")).delete()  # It is sent again.
        # A lazy header is a subclass of list, and must not be consumed here.
        if type(members) in (list, tuple) and any(isinstance(each, GroupResult) for each in members):
            self.app.GroupResult(group_id, members).save(backend=self)  # The body needs the nested results.

    @allow_on_event_loop
    def set_chord_size(self, group_id: str, chord_size: int) -> None:
        get_rows(Chord).update_or_create(id=group_id, defaults={"size": chord_size})

    def add_to_chord(self, chord_id: str, result: Any) -> None:
        get_rows(Chord).get_or_create(id=chord_id)
        get_rows(Chord).filter(id=chord_id).update(added=F("added") + 1)

    def on_chord_part_return(self, request: Any, state: str, result: Any, **kwargs: Any) -> None:
        """Count each member once. The last one sends the body, in the transaction that counts it."""
        if not (request.group and request.id):
            return
        value = self.encode({"status": state, "result": self.encode_result(result, state)})
        with transaction.atomic(get_rows(Chord).db):
            chord, _ = get_rows(Chord).select_for_update().get_or_create(id=request.group)
            if chord.is_sent:
                return
            _, is_new = get_rows(ChordMember).update_or_create(
                chord=chord,
                task_id=request.id,
                defaults={"position": request.group_index, "value": ensure_bytes(value)},
            )
            chord.arrived += is_new
            if chord.is_complete:
                # A chord that has failed can still succeed, if its failed members are retried.
                self._finish_chord(chord, self.app.signature(request.chord), reports_failure=is_new)
            chord.save()

    def _finish_chord(self, chord: Chord, body: Any, *, reports_failure: bool) -> None:
        chord.expires_at = expires_after(self.expires)
        members = get_rows(ChordMember).filter(chord=chord)
        try:
            with allow_join_result(), transaction.atomic(members.db):
                results = [self._read_member(each) for each in members.order_by("position", "id")]
                nested = self.restore_group(chord.id)
                body.delay(results if nested is None else nested.join())
                members.delete()
        except Exception as error:
            if reports_failure or not isinstance(error, ChordError):
                logger.exception("Chord %s has failed", chord.id, extra={"event": "chord_failed"})
                self.chord_error_from_stack(body, error)
        else:
            chord.is_sent = True

    def _read_member(self, member: ChordMember) -> Any:
        meta = self.decode_result(bytes(member.value))
        if meta["status"] in states.PROPAGATE_STATES:
            raise ChordError(f"Dependency {member.task_id} raised {meta['result']!r}") from meta["result"]
        return meta["result"]
