"""Shortens and escapes values for messages, and suggests names for misspelled ones."""

import inspect
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from difflib import get_close_matches
from typing import Any

# Characters that break a line, control a terminal or reorder the text around them, and lone surrogates.
CONTROLS = re.compile(r"[\x00-\x08\x0a-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")

UNIQUE_PREFIX = '["'  # begins the deduplication ids that the option `unique` makes, which may have arguments

# Option names from other job queues, mapped to their equivalents here.
OTHER_NAMES = {
    "attempts": "max_attempts",
    "autoretry_for": "retry_on",
    "countdown": "delay",
    "dedup_id": "deduplication_id",
    "eta": "run_at",
    "expires": "expires_in",
    "job_id": "id",
    "max_retries": "max_attempts",
    "max_running": "concurrency",
    "queue_name": "queue",
    "queueing_lock": "deduplication_id",
    "retries": "max_attempts",
    "retry": "max_attempts",
    "retry_backoff": "backoff",
    "retry_delay": "interval",
    "schedule_at": "run_at",
    "schedule_in": "delay",
    "soft_time_limit": "soft_timeout",
    "state": "status",
    "task_id": "id",
    "time_limit": "timeout",
    "tries": "max_attempts",
    "wait": "delay",
}
LIMITS_HINT = "set limits on a queue in DURABLE['QUEUES'], or on a limit_key in DURABLE['LIMITS']"
ELSEWHERE = {  # options that are configured somewhere else
    "concurrency": LIMITS_HINT,
    "cron": "use @schedule(cron=…) to run a workflow on a schedule",
    "max_running": LIMITS_HINT,
    "rate_limit": LIMITS_HINT,
}
ATTEMPTS_HINT = " It includes the first attempt, so 3 retries means max_attempts=4."


def excerpt(text: str, limit: int) -> str:
    """Return `text` as a plain str, cutting out its middle if it is longer than `limit` characters."""
    text = "".join(["", text])
    if len(text) <= limit:
        return text
    half = limit // 2
    return f"{text[:half]}\n… {len(text) - 2 * half} characters omitted …\n{text[-half:]}"


def legible(text: str) -> str:
    """Escape lone surrogates and NUL, so that any column, page or log accepts the text."""
    return text.encode("utf-8", "backslashreplace").decode("utf-8").replace("\0", "\\x00")


def escape_controls(text: str, *, newline: str = "\\n") -> str:
    """Escape control characters, so that the text can't fake a log line or send commands to a terminal.

    Line feeds are replaced with `newline`.
    """
    return CONTROLS.sub(lambda found: newline if found[0] == "\n" else ascii(found[0])[1:-1], text)


def escape_controls_in_json(text: str) -> str:
    """Escape the control characters that remain in unindented output of `json.dumps(ensure_ascii=False)`."""
    return CONTROLS.sub(lambda found: f"\\u{ord(found[0]):04x}", text)


def is_written_call(deduplication_id: str) -> bool:
    """Return whether a deduplication id has the format that is generated for a task with `unique=True`.

    Such an id contains the task's arguments as JSON, so error messages and the admin don't show it.
    """
    return re.match(r'\["[^"]*", \[', deduplication_id) is not None


def shown(name: str) -> str:
    """Quote an id or name for an error message, shortening it only if it is too long to be valid."""
    return quoted(name, 260)


def quoted(value: object, limit: int = 80) -> str:
    """Return a shortened repr for an error message, or the value's type if repr() raises."""
    try:
        text = repr(value)
    except Exception:
        return f"a value of type {type(value).__name__}"
    return text if len(text) <= limit else f"{text[:limit]}…"


def first_line(error: BaseException) -> str:
    """Return the first line of an error's message, or of its repr if the message is empty."""
    return (str(error).strip() or repr(error)).splitlines()[0]


def describe_losses(names: Sequence[str]) -> str:
    """Return the note that names the arguments and attributes which a stored error lacks."""
    return excerpt(f"not stored with this error: {', '.join(names)}", 2_000)


def closest(name: str, known: Iterable[str]) -> str | None:
    """Return the known name that is most like `name`, or None if none is similar."""
    return next(iter(get_close_matches(name, known, n=1)), None)


def did_you_mean(name: str | None, *, as_sentence: bool = False) -> str:
    """Return a "did you mean ...?" hint to append to an error message, or "" if `name` is None."""
    return f"{'Did' if as_sentence else '; did'} you mean {shown(name)}?" if name else ""


def suggestion(name: str, known: Collection[str], kind: str = "options") -> str:
    """Return a hint for an error message about an unknown name, such as the closest match in `known`."""
    meant = OTHER_NAMES.get(name)
    close = meant if meant in known else closest(name, known)
    if not close and name in ELSEWHERE:
        return f"; {ELSEWHERE[name]}"
    if not close:
        return f"; known {kind}: {', '.join(known)}"
    return did_you_mean(close) + (ATTEMPTS_HINT if meant == close == "max_attempts" else "")


def check_option_names(decorator: str, given: Mapping[str, Any], known: Collection[str]) -> None:
    """Raise TypeError, with a hint, if a decorator was given any leftover keyword arguments."""
    if given:
        name = next(iter(given))
        raise TypeError(f"@{decorator} has no option {name!r}{suggestion(name, known)}")


def find_definition(function: Callable[..., Any]) -> str:
    """Return the file and line at which a function is defined."""
    code = getattr(inspect.unwrap(function), "__code__", None)
    return repr(function) if code is None else f"{code.co_filename}:{code.co_firstlineno}"
