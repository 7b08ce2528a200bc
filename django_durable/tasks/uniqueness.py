"""Builds the deduplication ids of tasks that have `unique`.

Each function lists the id to store, followed by those that an equal call may have been stored with under
other settings or by an earlier release. See `runs.fingerprints`.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any, NoReturn

from django_durable.core.validators import MAX_BYTES
from django_durable.payloads.configured import covers_errors
from django_durable.registry import get_signature
from django_durable.runs.fingerprints import (
    dump_call,
    hash_text,
    iter_fingerprints,
    iter_secrets,
    must_hide_arguments,
)
from django_durable.tasks.contract import AnyTask
from django_durable.tasks.declaration import bind_call, get_run_name


def list_deduplication_ids(task: AnyTask, *call: Any) -> list[str]:
    """Return a call's deduplication id, followed by the older forms that an equal call may have.

    An id is the JSON of the task's name and `call`. It is hashed if it is too long or could reveal arguments
    that the project's serializer may encrypt.
    """
    ids, texts = _describe_call(task, call, ensure_ascii=False)
    for text in texts:
        readable = [text] if len(text.encode()) <= MAX_BYTES else []
        hashed = [hash_text(text, None)] if must_hide_arguments() or not readable else []
        ids += hashed + readable if covers_errors() else readable + hashed
    return ids


def list_call_hashes(task: AnyTask, args: list[Any], kwargs: dict[str, Any]) -> list[str]:
    """Return the hash of a call's arguments, followed by the older forms that an equal call may have.

    The hash is the same whether an argument is positional, a keyword or left at its default. The
    deduplication id cannot be normalized in this way. It has to match the ids that earlier releases stored,
    so it holds the call as it was written.
    """
    signature = get_signature(task.func)
    call: object
    try:
        bound = bind_call(task, args, kwargs)
    except TypeError:  # The run will fail with the same error.
        call = args, kwargs
    else:
        given = bound.arguments.items()
        call = {
            name: value for name, value in given if not _is_default(value, signature.parameters[name].default)
        }
    keyed, texts = _describe_call(task, [call], ensure_ascii=True)
    return keyed + [hash_text(text, None) for text in texts]


def _describe_call(task: AnyTask, call: Sequence[Any], *, ensure_ascii: bool) -> tuple[list[str], list[str]]:
    """Return (hashes, JSON strings) of a task's name and arguments, from which deduplication ids are made.

    There is one hash for each secret key if the project has its own serializer, which may encrypt arguments,
    and otherwise none. For arguments that aren't plain JSON, the first list is always empty, and each JSON
    string holds a hash in place of the arguments.
    """
    name = get_run_name(task)
    try:
        text = _dump([name, *call], ensure_ascii=ensure_ascii)
    except TypeError:  # The arguments aren't JSON. Their fingerprints have a key if they need one.
        fingerprints = iter_fingerprints(name, None, dump_call((tuple(call), {})))
        return [], [_dump([name, each], ensure_ascii=ensure_ascii) for each in fingerprints]
    secrets = [each for each in iter_secrets() if each] if must_hide_arguments() else []
    return [hash_text(text, secret) for secret in secrets], [text]


def _is_default(value: Any, default: Any) -> bool:
    """Return whether an argument equals its default, compared as JSON, where 1 differs from True and 1.0."""
    try:
        return _dump(value) == _dump(default)
    except (TypeError, ValueError):  # One of them isn't JSON, or the parameter has no default.
        return type(value) is type(default) and (value == default) is True


def _dump(value: Any, *, ensure_ascii: bool = True) -> str:
    def refuse(_: object) -> NoReturn:
        raise TypeError  # The usual message would fetch a lazy instance to name its class.

    return json.dumps(value, sort_keys=True, ensure_ascii=ensure_ascii, default=refuse)
