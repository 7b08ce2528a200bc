"""Registers how to store third-party errors that can't be copied attribute by attribute, such as pydantic's.

This module does not import those packages up front. A process that records such an error has already loaded
its package.

The class of a botocore error is a guess from the clients in `gc.get_objects()`. If that fails, the error
comes back without its own class, so the code that handles it can take another path.
"""

import gc
from functools import cache
from http.client import HTTPMessage
from importlib import import_module
from io import BytesIO
from types import SimpleNamespace
from typing import Any
from urllib.error import HTTPError

from django_durable.core.observed_calls import after_calls
from django_durable.payloads.classes import check_type
from django_durable.payloads.error_classes import CLASS_FACTORIES, adopt_new_classes
from django_durable.payloads.error_state import TEXT
from django_durable.payloads.error_state import register_exception as register_exception

LOG_ENTRY = ("message", "line", "column", "filename", "level_name", "domain_name", "type_name")


class ErrorLog(list[SimpleNamespace]):
    """A substitute for lxml's `error_log`, used when an lxml exception is rebuilt from the database."""

    def __str__(self) -> str:
        shown = "{filename}:{line}:{column}:{level_name}:{domain_name}:{type_name}: {message}"
        return "\n".join(shown.format(**vars(entry)) for entry in self)

    @property
    def last_error(self) -> SimpleNamespace | None:
        return self[-1] if self else None


def _write_log(log: Any) -> list[dict[str, Any]]:
    return [{name: getattr(entry, name) for name in LOG_ENTRY} for entry in log]


def _read_log(entries: list[dict[str, Any]]) -> ErrorLog:
    return ErrorLog(SimpleNamespace(**check_type(dict, entry)) for entry in check_type(list, entries))


def _read_pydantic(parts: tuple[Any, ...]) -> Any:
    return import_module("pydantic_core").ValidationError.from_exception_data(*check_type(tuple, parts))


def _read_pydantic_custom(parts: tuple[Any, ...]) -> Any:
    return import_module("pydantic_core").PydanticCustomError(*check_type(tuple, parts))


def _write_type_checker(checker: Any) -> str:
    """Store a jsonschema type checker by name, because it holds anonymous functions."""
    return next(name for name, each in vars(import_module("jsonschema._types")).items() if each is checker)


def _read_type_checker(name: str) -> Any:
    module = import_module("jsonschema._types")
    checker = vars(module)[name]
    if type(checker) is not module.TypeChecker:
        raise TypeError(f"{name!r} is not a type checker")
    return checker


class ResponseBody(BytesIO):
    """The body of a urllib HTTPError, which stays readable after the error has been closed.

    An HTTPError that isn't closed emits a ResourceWarning, even if its body is in memory.
    """

    def close(self) -> None:
        pass


def _write_response(error: Any) -> tuple[Any, ...]:
    """Return the (url, code, message, headers, start of the body) to store for a urllib HTTPError."""
    try:
        with error:
            body = error.file.read(TEXT)
    except Exception:
        body = b""
    parts = (error.filename, error.code, error.msg)
    # Reading has consumed the response, so give the error an in-memory copy.
    error.__init__(*parts, error.hdrs, ResponseBody(body))
    error.close()
    return (*parts, dict(error.hdrs or {}), body)


def _read_response(parts: tuple[Any, ...]) -> HTTPError:
    url, code, message, given, body = check_type(tuple, parts)
    headers = HTTPMessage()
    for name, value in check_type(dict, given).items():
        headers[name] = value
    error = HTTPError(url, code, message, headers, ResponseBody(body))
    error.close()
    return error


def _write_headers(headers: Any) -> list[tuple[bytes, str]]:
    """Store aiohttp's headers, which the repr() of its errors needs. They are masked as those of httpx."""
    return [(name.encode(errors="replace"), value) for name, value in headers.items()]


def _read_headers(pairs: list[tuple[bytes, str]]) -> Any:
    module = import_module("multidict")
    named = [(check_type(bytes, name).decode(), value) for name, value in check_type(list, pairs)]
    return module.CIMultiDictProxy(module.CIMultiDict(named))


def _make_botocore_classes() -> None:
    """Make every botocore client create its exception classes, which it does on first access."""
    kind = import_module("botocore.client").BaseClient
    for client in [each for each in gc.get_objects() if issubclass(type(each), kind)]:
        _ = client.exceptions
    _observe_botocore_clients()


@cache
def _observe_botocore_clients() -> None:
    """Let a restored error match a client that the `except` clause itself creates."""
    base = import_module("botocore.exceptions").ClientError
    factory = "botocore.errorfactory:ClientExceptionsFactory._create_client_exceptions"
    after_calls(factory, lambda *_: adopt_new_classes(base))


CLASS_FACTORIES["botocore.errorfactory"] = _make_botocore_classes
register_exception(
    "pydantic_core._pydantic_core:ValidationError", lambda error: error.__reduce__()[1], _read_pydantic
)
register_exception(
    "pydantic_core._pydantic_core:PydanticCustomError",
    lambda error: (error.type, error.message_template, error.context),
    _read_pydantic_custom,
)
register_exception("jsonschema._types:TypeChecker", _write_type_checker, _read_type_checker)
register_exception("lxml.etree:_ListErrorLog", _write_log, _read_log)
register_exception("multidict._multidict:CIMultiDictProxy", _write_headers, _read_headers)
register_exception(HTTPError, _write_response, _read_response)
