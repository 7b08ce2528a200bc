"""Masks passwords, tokens and cookies that an error holds, as in request headers, before it is stored."""

from __future__ import annotations

import re
from typing import Any

SECRET = re.compile(r"authorization|cookie|token|secret|password|api.?key", re.IGNORECASE)
SECRET_HEADER = re.compile(r"[\w-]{0,40}(authorization|cookie|-token|api-key)", re.IGNORECASE)
HIDDEN = "********"


def may_name_a_header(first: object) -> bool:
    return isinstance(first, bytes) or (isinstance(first, str) and SECRET_HEADER.fullmatch(first) is not None)


def masked(key: object, value: Any) -> Any:
    """Return the value, or asterisks in its place if its key names a credential."""
    if not isinstance(key, str | bytes) or not SECRET.search(f"{key!r}"):
        return value
    if isinstance(value, str | bytes):
        return HIDDEN if isinstance(value, str) else HIDDEN.encode()
    if isinstance(value, tuple) and value:
        return (*value[:-1], masked(key, value[-1]))
    return {} if key == "_cookies" else value
