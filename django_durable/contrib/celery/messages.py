"""Converts between Celery's messages and the arguments of a run."""

import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any, Self

from celery.utils.nodenames import default_nodename, gethostname
from celery.utils.saferepr import saferepr
from celery.utils.time import maybe_iso8601, maybe_make_aware
from kombu.compression import decompress
from kombu.serialization import loads, prepare_accept_content
from kombu.utils import json as typed_json
from kombu.utils.encoding import ensure_bytes

from django_durable.contrib.celery.project import get_app

HIGHEST_PRIORITY = 100
DESCRIPTIONS = {"args": "argsrepr", "kwargs": "kwargsrepr"}
PUNCTUATION = re.compile(r"[][(),'\"]")  # JSON turns tuples into lists, and keys into strings.


@dataclass
class TaskMessage:
    """A Celery task message in a JSON-compatible form, which is stored as the arguments of a run."""

    # The task's arguments if the body is JSON, otherwise Celery's `argsrepr` and `kwargsrepr` strings.
    args: Any
    kwargs: Any
    envelope: dict[str, Any]

    @classmethod
    def from_kombu(cls, published: dict[str, Any], queue: str) -> Self:
        envelope = {**published, "body": None, "queue": queue}
        try:
            envelope = json.loads(json.dumps(envelope))
        except TypeError:
            # Celery turns each option that it doesn't know into a property, and RabbitMQ accepts any value.
            envelope["properties"] = json.loads(json.dumps(published["properties"], default=str))
            envelope = json.loads(typed_json.dumps(envelope))
        headers, body = envelope["headers"], published["body"]
        if envelope["content-type"] == "application/json" and not headers.get("compression"):
            # Split the body, so that the admin can show, redact and edit its parts.
            args, kwargs, canvas = json.loads(body)
            return cls(args, kwargs, envelope | {"canvas": canvas})
        # Any other body, such as a pickle, stays encoded until the task executes.
        envelope["body"] = b64encode(ensure_bytes(body)).decode()
        return cls(headers.get("argsrepr"), headers.get("kwargsrepr"), envelope)

    def as_arguments(self) -> dict[str, Any]:
        return {"args": self.args, "kwargs": self.kwargs, "envelope": self.envelope}

    @cached_property
    def headers(self) -> dict[str, Any]:
        """The message's headers, decoded to Python values such as dates, decimals and UUIDs."""
        return dict(typed_json.loads(json.dumps(self.envelope["headers"])))

    def get_header(self, name: str) -> Any:
        """Return the decoded value of one header, or None if it is missing."""
        value = self.envelope["headers"].get(name)
        return self.headers[name] if isinstance(value, dict | list) else value

    @property
    def id(self) -> str:
        return str(self.get_header("id"))

    @property
    def name(self) -> str:
        return str(self.get_header("task"))

    @property
    def queue(self) -> str:
        return str(self.envelope["queue"])

    @property
    def priority(self) -> int:
        return int(self.envelope["properties"].get("priority") or 0)

    @property
    def time_limits(self) -> list[float | None] | None:
        """The [hard, soft] time limits that the task was sent with, or None if it has neither."""
        encoded = self.envelope["headers"].get("timelimit") or ()
        return list(self.headers["timelimit"]) if any(encoded) else None  # Decoding the headers is slow.

    def get_time(self, header: str) -> datetime | None:
        """Return the "eta" or "expires" header as an aware datetime, or None if it isn't set."""
        given = self.get_header(header)
        return maybe_make_aware(maybe_iso8601(given), get_app().timezone) if given else None

    def is_retry_of(self, other: TaskMessage) -> bool:
        is_same = (self.id, self.name) == (other.id, other.name)
        return is_same and self.headers["retries"] > other.headers["retries"]

    def find_descriptions(self) -> dict[str, str]:
        """Return the `argsrepr` and `kwargsrepr` headers as a dict, omitting any that have the default value.

        Celery displays these strings in place of the task's arguments.
        """
        headers = self.envelope["headers"]
        return {
            name: headers[name]
            for part, name in DESCRIPTIONS.items()
            if headers.get(name) is not None and not _is_default(headers[name], getattr(self, part), name)
        }

    def copy_descriptions(self, other: TaskMessage) -> None:
        """Copy a custom `argsrepr` and `kwargsrepr` from the message `other`, as retry() drops them."""
        own = self.find_descriptions() if self.envelope["body"] is None else {}
        self.envelope["headers"] |= other.find_descriptions() | own
        if self.envelope["body"] is not None:
            self.args, self.kwargs = map(self.envelope["headers"].get, DESCRIPTIONS.values())

    def build_request(self) -> dict[str, Any]:
        """Decode the message into the dict from which Celery builds `task.request`.

        Raise an error if Celery's `accept_content` setting doesn't allow the message's content type.
        """
        envelope, properties = self.envelope, self.envelope["properties"]
        if envelope["body"] is None:
            body = json.dumps([self.args, self.kwargs, envelope["canvas"]]).encode()
        else:
            body = b64decode(envelope["body"])
            if compression := self.headers.get("compression"):
                body = decompress(body, compression)
        accept = prepare_accept_content(get_app().conf.accept_content)
        args, kwargs, canvas = loads(body, envelope["content-type"], envelope["content-encoding"], accept)
        delivery = {"priority": properties.get("priority"), "redelivered": envelope.get("redelivered", False)}
        return {
            **self.headers,
            **(canvas or {}),
            "args": args,
            "kwargs": kwargs,
            "properties": properties,
            "reply_to": properties.get("reply_to"),
            "correlation_id": properties.get("correlation_id"),
            "hostname": default_nodename(gethostname()),
            "delivery_info": properties["delivery_info"] | delivery,
        }


def walk_signatures(value: Any) -> Iterator[dict[str, Any]]:
    """Yield each Celery signature in `value`, including chains, groups and chords, and those inside them."""
    if isinstance(value, list | tuple):
        for each in value:
            yield from walk_signatures(each)
    elif isinstance(value, dict):
        yield value
        if value.get("subtask_type"):
            yield from walk_signatures([value["kwargs"].get(part) for part in ("tasks", "header", "body")])


def clamp_priority(priority: int) -> int:
    return max(-HIGHEST_PRIORITY, min(priority, HIGHEST_PRIORITY))


def _is_default(description: Any, arguments: Any, header: str) -> bool:
    if isinstance(arguments, str):  # The body isn't JSON, so there is nothing to compare with.
        return False
    app, decoded = get_app(), typed_json.loads(json.dumps(arguments))
    size, depth = getattr(app.amqp, f"{header}_maxsize"), app.conf.get("task_repr_maxlevels", 3)
    return PUNCTUATION.sub("", str(description)) == PUNCTUATION.sub("", saferepr(decoded, size, depth))
