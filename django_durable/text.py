"""Shortens and escapes values for messages, pages and logs, and suggests names for misspelled ones."""

from __future__ import annotations

from collections.abc import Iterable
from difflib import get_close_matches


def excerpt(text: str, limit: int) -> str:
    """Return the text as a plain str, without its middle if it is longer than `limit` characters."""
    text = "".join(["", text])
    if len(text) <= limit:
        return text
    half = limit // 2
    return f"{text[:half]}\n… {len(text) - 2 * half} characters left out …\n{text[-half:]}"


def legible(text: str) -> str:
    """Escape lone surrogates and NUL, so that any column, page or log accepts the text."""
    return text.encode("utf-8", "backslashreplace").decode("utf-8").replace("\0", "\\x00")


def shown(name: str) -> str:
    """Quote an id or name for an error message; one of valid length is not shortened."""
    return quoted(name, 260)


def quoted(value: object, limit: int = 80) -> str:
    """Return a shortened repr for an error message, or the value's type if repr() raises."""
    try:
        text = repr(value)
    except Exception:
        return f"of type {type(value).__name__}"
    return text if len(text) <= limit else f"{text[:limit]}…"


def first_line(error: BaseException) -> str:
    """Return the first line of an error's message, or of its repr if the message is empty."""
    return (str(error).strip() or repr(error)).splitlines()[0]


def closest(name: str, known: Iterable[str]) -> str | None:
    """Return the known name that is most like `name`, or None if none is similar."""
    return next(iter(get_close_matches(name, known, n=1)), None)


def did_you_mean(name: str | None, *, as_sentence: bool = False) -> str:
    """Return a clause that suggests `name` at the end of a message; empty without a name."""
    return f"{'Did' if as_sentence else '; did'} you mean {shown(name)}?" if name else ""
