"""Applies DURABLE["REDACT"], which decides what people may see of a payload.

Redaction affects only what is displayed. It changes neither the stored data nor the arguments, results and
errors that code receives.
"""

import json
from typing import Any

from django.utils.module_loading import import_string

from django_durable.core.conf import settings
from django_durable.payloads.errors import Failure
from django_durable.payloads.supported_types import FROZENDICT
from django_durable.payloads.values import DATA, MARK

HIDDEN = "•••"


def redacts() -> bool:
    return settings().redact is not None


def redacted(value: Any, workflow: str, what: str, step: str | None = None) -> Any:
    """Return a JSON value as it may be displayed, after applying the project's DURABLE["REDACT"] function.

    `what` says whether it is the "input", "output" or "error" of the run, or of `step` if one is given.
    """
    path = settings().redact
    if path is None:
        return value
    try:
        return call_redaction(value, workflow, what, step)
    except Exception as error:
        return f"hidden because {path} raised {type(error).__name__}"


def call_redaction(value: Any, workflow: str, what: str, step: str | None = None) -> Any:
    redact = import_string(str(settings().redact))
    return _thaw(redact(_expose_fields(value), workflow=workflow, what=what, step=step))


def _thaw(value: Any) -> Any:
    if isinstance(value, dict | frozendict):
        return {key: _thaw(each) for key, each in value.items()}
    return [_thaw(each) for each in value] if isinstance(value, list) else value


def _expose_fields(value: Any) -> Any:
    """Unwrap frozendicts and parse the JSON in pydantic-ai's messages, so that fields are found by name."""
    if isinstance(value, list):
        return [_expose_fields(each) for each in value]
    if not isinstance(value, dict):
        return value
    if value.get(MARK) == FROZENDICT.tag:
        return _expose_fields(value.get(DATA))
    parsed = {key: _expose_fields(each) for key, each in value.items()}
    if "part_kind" in value or "part_delta_kind" in value:
        for key in ("args", "content"):
            if isinstance(text := value.get(key), str) and text.lstrip().startswith(("{", "[")):
                try:
                    parsed[key] = json.loads(text)
                except ValueError:  # It may be JSON that was cut off.
                    parsed[key] = HIDDEN if '":' in text else text
        # A piece of a streamed response has no fields. The whole response is recorded too.
        parsed |= {key: HIDDEN for key in ("args_delta", "content_delta") if value.get(key)}
    return parsed


def redacted_failure(failure: Failure, workflow: str, step: str | None = None) -> Failure:
    """Return `failure` with its message and traceback redacted for display. Its type is never redacted.

    The project's redaction function receives both texts in one dict. It can't hide the package's advice.
    """
    if not redacts():
        return failure
    texts = {"message": failure.message, "traceback": failure.traceback}
    shown = redacted(texts, workflow, "error", step)
    if not isinstance(shown, dict):
        shown = {"message": f"{shown}"}
    message, traceback = f"{shown.get('message', '')}", f"{shown.get('traceback', '')}"
    if failure.is_advice:  # A traceback is shown instead of the message, so it has to end with that.
        return failure._replace(traceback=traceback if failure.message in traceback else "")
    return Failure(failure.type, message, traceback)
