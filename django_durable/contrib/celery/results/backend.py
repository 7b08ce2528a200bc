"""Celery's result backend, in the project's database."""

import logging
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext
from contextvars import ContextVar
from functools import partial
from typing import Any

from celery import states
from celery.backends.base import KeyValueStoreBackend
from celery.exceptions import ChordError
from celery.result import GroupResult, allow_join_result
from django.core.exceptions import ImproperlyConfigured
from django.db import connections, transaction
from django.db.models import F, Q
from django.db.models.functions import Now
from kombu.utils.encoding import bytes_to_str, ensure_bytes

from django_durable.contrib import integration
from django_durable.contrib.celery import project
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.context import (
    current_attempt,
    is_interruption,
    keep_trying,
    result_transaction,
)
from django_durable.contrib.celery.models import (
    Chord,
    ChordMember,
    Result,
    expires_after,
    get_results_alias,
    get_rows,
    has_atomic_block,
)
from django_durable.contrib.celery.results import waits

CLEANUP_BATCH = 1000
LEFTOVER_URL = (
    "A broker URL selects the transport {!r} instead of PostgreSQL. Remove it from the settings and "
    "the environment."
)

FOREVER = 1000 * 365 * 24 * 3600  # seconds

logger = logging.getLogger("django_durable.celery")

_unwritten: ContextVar[dict[str, Any] | None] = ContextVar("durable_celery_unwritten", default=None)
_is_reporting: ContextVar[bool] = ContextVar("durable_celery_is_reporting", default=False)


def reporting_state() -> AbstractContextManager[object]:
    """Within the block, read and write task states outside the current task's transaction and event loop.

    Nothing is written if the task's run has been cancelled or taken over.
    """
    return _is_reporting.set(True)


def _commit_at_once(write: Callable[[], object], statement: str, params: dict[str, Any]) -> None:
    """Call `write` to change the result backend, without waiting for the current task's transaction.

    If the task has opened a transaction, have the worker execute the equivalent SQL `statement` instead, so
    that the change is visible immediately.
    """
    attempt = current_attempt.get()
    if attempt is not None and (_is_reporting.get() or attempt.has_opened_transaction):
        using = get_results_alias()
        integration.fetch_outside_transaction(statement, params, using, if_owned=_is_reporting.get())
    else:
        keep_trying(write)


def _read_on_thread(results: Iterator[Any]) -> Iterator[Any]:
    return iter(partial(integration.call_on_thread, partial(next, results, None)), None)


class Backend(KeyValueStoreBackend):  # type: ignore[misc]
    """A Celery result backend that stores task states and results in the project's database.

    It also tracks chords, and enqueues each chord's callback exactly once.
    """

    key_t = staticmethod(bytes_to_str)
    supports_native_join = True
    supports_result_compression = True

    def on_task_call(self, producer: Any, task_id: str) -> None:
        """Raise ImproperlyConfigured if a broker URL would divert a task that is meant for PostgreSQL."""
        connection = producer.connection
        # This happens if the app connected before ignore_broker_url() could be applied.
        if connection.uri_prefix and project.has_transport(self.app) and self._is_default(connection):
            raise ImproperlyConfigured(LEFTOVER_URL.format(connection.transport_cls))

    def _is_default(self, connection: Any) -> bool:
        return bool(connection.hostname == self.app.pool.connection.hostname)

    def get(self, key: str) -> bytes | None:
        attempt = current_attempt.get()
        if attempt is not None and attempt.missing_key == key and _unwritten.get() is not None:
            return None
        return self.mget([key])[0]

    @allow_on_event_loop
    def mget(self, keys: Sequence[str]) -> list[bytes | None]:
        if _is_reporting.get():  # The task's transaction may have failed, or have an old snapshot.
            params = {"keys": integration.text_array(keys)}
            rows = integration.fetch_outside_transaction("select_celery_results", params, get_results_alias())
            found = {key: bytes(value) for key, value in rows}
        else:
            found = keep_trying(partial(Result.read, keys))
        return list(map(found.get, keys))

    @allow_on_event_loop
    def set(self, key: str, value: str | bytes) -> None:
        attempt = current_attempt.get()
        if attempt is not None and attempt.missing_key == key:
            attempt.missing_key = None
        if (row := _unwritten.get()) is not None and row["key"] == key:
            row.update(value=ensure_bytes(value), expires=self.expires or None)
        else:
            write = partial(Result.write, [key], ensure_bytes(value), self.expires)
            params = {"key": key, "value": ensure_bytes(value), "expires": self.expires or None}
            _commit_at_once(write, "insert_celery_result", params)

    def build_success(self, request: Any, value: Any) -> dict[str, Any] | None:
        """Build the result backend's row for a successful task as a dict, without saving it.

        Return None if Celery would not overwrite the state that is already stored.
        """
        row = {"key": self.get_key_for_task(request.id)}
        with _unwritten.set(row):
            self.store_result(request.id, value, states.SUCCESS, request=request)
        return row if "value" in row else None

    @allow_on_event_loop
    def delete(self, key: str) -> None:
        _commit_at_once(get_rows(Result).filter(key=key).delete, "delete_celery_result", {"key": key})

    def exception_safe_to_retry(self, exc: Exception) -> bool:
        """Tell Celery whether to retry a query that raised `exc`, if `result_backend_always_retry` is on."""
        if not integration.is_transient(exc) or has_atomic_block():
            return False
        # Make the next attempt open a new connection.
        allow_on_event_loop(integration.discard_connection)(get_results_alias())
        return True

    def cleanup(self) -> None:
        """Delete expired results and chords. Celery's `celery.backend_cleanup` task calls this daily."""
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
        is_hidden = self._prepare_wait([task_id], timeout)
        with waits.ResultWait(timeout, on_interval) as wait:
            poll = partial(super().wait_for, task_id, None, 0, no_ack, wait.pause)
            meta = integration.call_on_thread(poll) if is_hidden else poll()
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
        task_ids = list(task_ids)
        is_hidden = self._prepare_wait(task_ids, timeout)
        wait = waits.ResultWait(timeout, kwargs.pop("on_interval", None))
        results = super().get_many(task_ids, None, 0, on_interval=wait.pause, **kwargs)
        return wait.iterate(_read_on_thread(results) if is_hidden else results)

    def _prepare_wait(self, task_ids: Iterable[str], timeout: float | None) -> bool:
        """Return whether waiting for these results needs a second connection, as under REPEATABLE READ.

        Raise TimeoutInTransaction if waiting inside the caller's transaction could hang.
        """
        if not has_atomic_block():
            return False
        unfinished = [each for each in task_ids if self.get_state(each) not in states.READY_STATES]
        if not unfinished:
            return False
        if timeout is None or waits.is_uncommitted(unfinished):
            raise waits.TimeoutInTransaction(waits.WAIT_IN_TRANSACTION)
        return waits.keeps_snapshot(get_results_alias())

    @allow_on_event_loop
    def apply_chord(self, header_result_args: tuple[str, Any], body: Any, **kwargs: Any) -> None:
        group_id, members = header_result_args
        # A chord that has ended may be sent again.
        has_ended = Q(arrived=F("size") + F("added")) | Q(expires_at__isnull=False)
        keep_trying(get_rows(Chord).filter(has_ended, id=group_id).delete)
        # A lazy header is a subclass of list, and must not be consumed here.
        if type(members) in (list, tuple) and any(isinstance(each, GroupResult) for each in members):
            self.app.GroupResult(group_id, members).save(backend=self)  # The callback needs nested results.

    @allow_on_event_loop
    def set_chord_size(self, group_id: str, chord_size: int) -> None:
        options: dict[str, Any] = {
            "update_conflicts": True,
            "unique_fields": ["id"],
            "update_fields": ["size"],
        }
        keep_trying(lambda: get_rows(Chord).bulk_create([Chord(id=group_id, size=chord_size)], **options))

    @allow_on_event_loop
    def add_to_chord(self, chord_id: str, result: Any) -> None:
        keep_trying(lambda: get_rows(Chord).get_or_create(id=chord_id))
        get_rows(Chord).filter(id=chord_id).update(added=F("added") + 1)

    def on_chord_part_return(self, request: Any, state: str, result: Any, **kwargs: Any) -> None:
        """Record that a task in a chord's header has finished. If it was the last, enqueue the callback.

        Both happen in one transaction. A task that is executed again isn't counted twice.
        """
        if not (request.group and request.id):
            return
        value = self.encode({"status": state, "result": self.encode_result(result, state)})
        member = {"task": request.id, "position": request.group_index, "value": ensure_bytes(value)}
        keep_trying(partial(self._count_member, request, member))

    def _count_member(self, request: Any, member: dict[str, Any]) -> None:
        with result_transaction(using := get_results_alias()):
            rows = integration.fetch("insert_chord_member", {"chord": request.group, **member}, using)
            is_due, is_first_time = rows[0] if rows else (False, False)
            if is_due:
                # A chord that has failed can still succeed, if its failed members are retried.
                is_sent = self._send_body(request.group, self.app.signature(request.chord), is_first_time)
                failures = 0 if is_sent else self._forget_failed_members(request.group)
                get_rows(Chord).filter(id=request.group).update(
                    is_sent=is_sent,
                    arrived=F("arrived") - failures,
                    expires_at=expires_after(self.chord_expires or FOREVER),
                )

    def _forget_failed_members(self, chord_id: str) -> int:
        """Delete a chord's failed members and count them. It is due again once they have all come back."""
        members = get_rows(ChordMember).filter(chord=chord_id)
        failed = [
            each.pk for each in members if self.decode(bytes(each.value))["status"] in states.PROPAGATE_STATES
        ]
        return get_rows(ChordMember).filter(pk__in=failed).delete()[0]

    def _send_body(self, chord_id: str, body: Any, reports_failure: bool) -> bool:
        """Enqueue a chord's callback (`body`) with its header tasks' results. Return whether it was sent."""
        members = get_rows(ChordMember).filter(chord=chord_id)
        try:
            with allow_join_result(), transaction.atomic(members.db):
                results = [self._read_member(each) for each in members.order_by("position", "id")]
                nested = self.restore_group(chord_id)
                body.delay(results if nested is None else nested.join())
                members.delete()
        except Exception as error:
            if is_interruption(error):
                raise
            # ChordError means that a header task has failed. Any other error always fails the callback.
            if reports_failure or not isinstance(error, ChordError):
                extra = {"event": "chord_failed"}
                logger.error("Chord %s has failed", chord_id, exc_info=not integration.redacts(), extra=extra)
                self.chord_error_from_stack(body, error)
            return False
        return True

    def _call_task_errbacks(self, *args: Any) -> None:
        """Call the errbacks, in a savepoint if a transaction is open, so a failed query can't break it."""
        using = get_results_alias()
        with transaction.atomic(using) if connections[using].in_atomic_block else nullcontext():
            super()._call_task_errbacks(*args)

    def _read_member(self, member: ChordMember) -> Any:
        meta = self.decode_result(bytes(member.value))
        if meta["status"] in states.PROPAGATE_STATES:
            raise ChordError(f"Dependency {member.task_id} raised {meta['result']!r}") from meta["result"]
        return meta["result"]
