"""Keeps the retry of a task from repeating the workflows that it has enqueued and the messages it has sent.

A task has no history, so each of these gets an id that is the same in every attempt. The id is a hash of the
call's arguments, of how many equal calls came before it, and of a random salt that is stored with the task.

If the task is declared as a workflow later, its function makes the same calls, and finds them by those ids.
"""

import json
import secrets
import threading
from collections import Counter
from collections.abc import Sequence
from weakref import WeakKeyDictionary

from django.db import transaction
from django.db.models.functions import Now

from django_durable.core.record_names import SALT_STREAM, TASK_STEP
from django_durable.database.retry import retry_on_outage
from django_durable.declarations.registry import Call, workflows
from django_durable.exceptions import NotSerializable
from django_durable.models import StreamEntry
from django_durable.payloads import serializer
from django_durable.runs.fingerprints import dump_call, hash_text, normalize_rows
from django_durable.runs.tenant_keys import find_tenant
from django_durable.workflows.runtime.context import WorkflowContext

ID_LENGTH = 32  # hex digits

_by_execution: WeakKeyDictionary[WorkflowContext, TaskEffects] = WeakKeyDictionary()
_lock = threading.Lock()


class TaskEffects:
    """Identifies the enqueues and the sends of one attempt of a task."""

    def __init__(self, context: WorkflowContext) -> None:
        self._journal = context.journal
        self._seen: Counter[str] = Counter()
        self._earlier = context.earlier_effects
        self._salt = secrets.token_hex(16)
        self._is_salt_committed = False
        self.closed_streams: set[str] = set()  # the keys of those that this attempt has closed

    @classmethod
    def of(cls, context: WorkflowContext) -> TaskEffects:
        with _lock:
            if context not in _by_execution:
                _by_execution[context] = cls(context)
            return _by_execution[context]

    @classmethod
    def find_earlier(cls, context: WorkflowContext) -> TaskEffects | None:
        """Return the effects of a run's attempts as a task, if it had any before it became a workflow."""
        salts = StreamEntry.objects.using(context.using).filter(workflow_id=context.run.id, key=SALT_STREAM)
        if (entry := retry_on_outage(salts.first, context.using)) is None:
            return None
        effects = cls(context)
        effects._salt = serializer.decode(str(entry.value), entry.serialization)
        effects._note_commit()
        return effects

    def identify_runs(self, name: str, calls: Sequence[Call]) -> list[str]:
        """Return an id for the run of each of these calls of a workflow."""
        self._store_salt()
        # A renamed workflow keeps its ids.
        first_name = next(iter(workflows.get(name).aliases), name) if name in workflows else name
        ids, tenant = [], find_tenant()
        for call in calls:
            text = _dump(call)
            earlier = None if text is None or self._earlier is None else self._earlier.find_run(name, text)
            ids.append(earlier or self._identify([first_name, tenant], _normalize(call, text)))
        return ids

    def identify_messages(
        self, recipients: Sequence[str], topic: str, message: object, payload: str
    ) -> dict[str, str]:
        """Return the message's idempotency key for each recipient that may not have it yet."""
        self._store_salt()
        call: Call = ((message,), {})
        text, tag = _normalize(call, _dump(call)), serializer.own().tag
        return {
            each: self._identify([each, topic], text)
            for each in recipients
            if self._earlier is None or not self._earlier.has_sent(each, topic, payload, tag)
        }

    def _identify(self, target: object, arguments: str) -> str:
        call = hash_text(json.dumps([self._salt, self._journal.run.id, target, arguments]), None)
        with _lock:
            self._seen[call] += 1
            return hash_text(f"{call} {self._seen[call]}", None)[:ID_LENGTH]

    def _store_salt(self) -> None:
        """Store the salt together with the first effect, or read the one of an earlier attempt.

        It has a row of its own, because a transaction of the task may last long and mustn't lock the run.
        """
        if self._is_salt_committed:
            return
        using, tag = self._journal.host.writer.using, serializer.own().tag
        # If the project encrypts its payloads, nobody must be able to confirm a guess at them by their ids.
        value = serializer.encode(self._salt, "the salt", tag)
        entry, _ = StreamEntry.objects.using(using).get_or_create(
            workflow_id=self._journal.run.id,
            key=SALT_STREAM,
            position=0,
            defaults={"step": TASK_STEP, "value": value, "serialization": tag, "written_at": Now()},
        )
        self._salt = serializer.decode(str(entry.value), entry.serialization)
        transaction.on_commit(self._note_commit, using=using)

    def _note_commit(self) -> None:
        self._is_salt_committed = True


def _dump(call: Call) -> str | None:
    """Return the arguments as JSON, or None if only the project's own serializer can encode them."""
    try:
        return dump_call(call)
    except NotSerializable:
        return None


def _normalize(call: Call, text: str | None) -> str:
    return serializer.encode_call(*call) if text is None else normalize_rows(text)
