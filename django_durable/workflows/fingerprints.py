"""Hashes the arguments of an enqueue, so that a replay can compare them with the recorded ones."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any

from django.utils.crypto import salted_hmac

from django_durable.payloads import serializer
from django_durable.payloads.json_values import MARK
from django_durable.registry import Call, workflows

LENGTH = 20  # hex digits


@dataclass(slots=True)
class Fingerprints:
    """The column `fingerprints` of an enqueue's checkpoint.

    A workflow records one key for the whole call. A task records one for each run, in the order of the ids
    in the checkpoint's output. Checkpoints of earlier releases have no keys.
    """

    keys: list[str] | None = None
    # Only for tasks: the runs that earlier attempts enqueued at this step, by key.
    earlier: dict[str, str] = field(default_factory=dict)
    # Only for tasks: the run's `seq` when it was suspended after this step. Every retry gets a new one.
    suspended_seq: int | None = None

    @classmethod
    def loads(cls, text: str | None) -> Fingerprints:
        data = json.loads(text or "{}")
        return cls(data.get("keys"), data.get("earlier", {}), data.get("suspended_seq"))

    def dumps(self) -> str:
        data = {"keys": self.keys, "earlier": self.earlier or None, "suspended_seq": self.suspended_seq}
        return json.dumps({name: value for name, value in data.items() if value is not None})


def fingerprint_call(name: str, workflow_id: str | None, call: Call) -> str:
    """Hash a call of a workflow, with the id that the caller chose. Raises NotSerializable."""
    args, kwargs = call
    text = serializer.json_serializer.dumps({"args": list(args), "kwargs": kwargs})
    return fingerprint_input(name, workflow_id, text)


def fingerprint_input(name: str, workflow_id: str | None, text: str) -> str:
    """Hash encoded arguments. The order of dicts and sets is ignored, as it can differ between processes."""
    if name in workflows:  # a renamed workflow keeps its fingerprints
        name = next(iter(workflows.get(name).aliases), name)
    arguments = json.loads(text, object_hook=_sort_set)
    data = json.dumps([name, workflow_id, arguments], sort_keys=True)
    if serializer.own() is serializer.json_serializer:
        return sha256(data.encode()).hexdigest()[:LENGTH]
    # The project's serializer may encrypt the arguments, and a plain hash would let readers guess them.
    return salted_hmac(__name__, data, algorithm="sha256").hexdigest()[:LENGTH]


def combine(fingerprints: list[str]) -> str:
    """Return one fingerprint for all runs of a call."""
    if len(fingerprints) == 1:
        return fingerprints[0]
    return sha256(" ".join(fingerprints).encode()).hexdigest()[:LENGTH]


def number_repeats(fingerprints: Iterable[str], seen: Counter[str]) -> list[str]:
    """Make keys that tell equal calls apart: the second one with the same arguments is a second job."""
    keys = []
    for fingerprint in fingerprints:
        seen[fingerprint] += 1
        keys.append(fingerprint if seen[fingerprint] == 1 else f"{fingerprint}.{seen[fingerprint]}")
    return keys


def are_same_calls(keys: list[str], others: list[str]) -> bool:
    """Whether two lists of keys stand for the same arguments, however their repeats are numbered."""
    return [key[:LENGTH] for key in keys] == [key[:LENGTH] for key in others]


def _sort_set(value: dict[str, Any]) -> dict[str, Any]:
    if value.get(MARK) in ("set", "frozenset"):
        value["v"].sort(key=lambda member: json.dumps(member, sort_keys=True))
    return value
