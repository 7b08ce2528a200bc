"""Serializes arguments and results. Each row names the serializer that wrote it.

The default, `json_serializer`, restores each value with its original type. Besides JSON's own types, it
supports datetime, date, time, timedelta, Decimal, UUID, bytes, bytearray, tuple, set, frozenset, frozendict,
enum members, dataclass instances, named tuples, paths, pydantic's models and URLs, and the types added by
`register_codec`. These are stored with a tag. Any object with the key "$" is read as a tagged value, even in
JSON that another program wrote.

Identity is not preserved: an object that is referenced twice is restored as two objects.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from django.core.exceptions import ObjectDoesNotExist
from django.db import Error

from django_durable.core.conf import settings
from django_durable.exceptions import (
    DurableError,
    MalformedPayload,
    NotSerializable,
    PayloadTooLarge,
    PayloadUnreadable,
    UnknownSerialization,
)
from django_durable.payloads import supported_types, values
from django_durable.payloads.classes import type_name
from django_durable.payloads.configured import Serializer as Serializer
from django_durable.payloads.configured import own as own
from django_durable.payloads.errors import Purpose, describe, restore, unseal
from django_durable.payloads.values import ROOT, UNREADABLE, from_json, to_json

NATIVE = "json"
CALL = {"args", "kwargs"}
FROM_DECODING = "_django_durable_decoding"  # the attribute that marks an error of `Serializer.loads()`


class JsonSerializer:
    tag = NATIVE

    def dumps(self, value: Any, where: str = ROOT) -> str:
        # Another serializer may compress this text or store it elsewhere.
        limit = settings().max_payload if own() is self else None
        try:
            return to_json(value, where, limit)
        except NotSerializable as error:
            raise _locate(error, where, ROOT) from error.__cause__

    def loads(self, text: str) -> Any:
        return from_json(text)


json_serializer = JsonSerializer()


def encode(value: Any, where: str, tag: str) -> str:
    """Serialize a value with the serializer that `tag` names, or raise NotSerializable or PayloadTooLarge.

    `where` describes the value in error messages, for example "the arguments".
    """
    return _dump(value, where, ROOT, by_tag(tag))


def decode(text: str, tag: str) -> Any:
    """Deserialize `text` with the serializer that `tag` names, or raise PayloadUnreadable."""
    serializer = by_tag(tag)
    try:
        return serializer.loads(text)
    except MalformedPayload as error:
        if serializer is json_serializer:
            raise
        # The stored text may be intact. For example, it may have been decrypted with the wrong key.
        raise PayloadUnreadable(f"serializer {tag!r} failed: {error.reason}") from error
    except DurableError, Error, ObjectDoesNotExist:  # No other worker would find a deleted row either.
        raise
    except UNREADABLE as error:
        raise PayloadUnreadable(f"serializer {tag!r} failed: {error}") from error
    except Exception as error:
        vars(error)[FROM_DECODING] = True
        raise


def is_unreadable(error: BaseException) -> bool:
    """Return whether `error` is a failure to decode stored data that another process might be able to read.

    For example, this process's serializer or codec may lack a decryption key, or its storage may be down.
    """
    if isinstance(error, PayloadUnreadable):
        return not isinstance(error, MalformedPayload)
    return isinstance(error, UnknownSerialization) or FROM_DECODING in vars(error)


def encode_call(args: tuple[Any, ...], kwargs: dict[str, Any], names: Sequence[str] = ()) -> str:
    """Serialize a run's arguments.

    `names` lists the function's positional parameters, so that an error can name the invalid argument.
    """
    serializer = own()
    try:
        if serializer is json_serializer and (text := values.flat_call_to_json(args, kwargs)):
            _check_size(text, "the arguments", serializer)
            return text
        return _dump({"args": list(args), "kwargs": kwargs}, "the arguments", ROOT, serializer)
    except NotSerializable:
        for where, root, value in label_arguments(args, kwargs, names):
            _dump(value, where, root, serializer)
        raise


def decode_call(text: str, tag: str) -> tuple[tuple[Any, ...], dict[str, Any]]:
    """Deserialize a run's arguments, or raise PayloadUnreadable.

    Another program may leave out `args` or `kwargs` if they are empty.
    """
    call = decode(text, tag)
    if not isinstance(call, dict) or not call.keys() <= CALL:
        raise MalformedPayload('the arguments must be an object with only the keys "args" and "kwargs"')
    args, kwargs = call.get("args", []), call.get("kwargs", {})
    if not isinstance(args, list) or not isinstance(kwargs, dict):
        raise MalformedPayload('"args" must be an array and "kwargs" an object')
    return tuple(args), kwargs


def _dump(value: Any, where: str, root: str, serializer: Serializer) -> str:
    try:
        text = serializer.dumps(value, where)
    except NotSerializable as error:
        # In the message, `where` describes the value, and `root` begins the path to its invalid part.
        raise _locate(error, where, root) from error.__cause__
    except DurableError:
        raise
    except Exception as error:
        hint = f"serializer {serializer.tag!r} failed: {str(error) or type(error).__name__}"
        raise NotSerializable(where, root, type_name(type(value)), hint) from error
    _check_size(text, where, serializer)
    return text


def label_arguments(
    args: tuple[Any, ...], kwargs: dict[str, Any], names: Sequence[str]
) -> Iterator[tuple[str, str, Any]]:
    """Yield the description, the path and the value of each argument, for error messages."""
    for index, value in enumerate(args):
        name = f" ({names[index]!r})" if index < len(names) else ""
        yield f"argument {index + 1}{name}", f"args[{index}]", value
    for key, value in kwargs.items():
        yield f"argument {key!r}", f"kwargs[{key!r}]", value


def _locate(error: NotSerializable, where: str, root: str) -> NotSerializable:
    path = root + error.path.removeprefix(ROOT)
    return NotSerializable(where, path, error.type_name, error.hint)


def _check_size(text: str, where: str, serializer: Serializer) -> None:
    max_bytes = settings().max_payload
    if len(text) > max_bytes:
        raise PayloadTooLarge(where, len(text), max_bytes)
    try:
        size = len(text) if text.isascii() else len(text.encode("utf-8"))
    except UnicodeEncodeError:
        raise _build_unstorable_error(where, serializer, "lone surrogates") from None
    if size > max_bytes:
        raise PayloadTooLarge(where, size, max_bytes)
    if "\0" in text:
        raise _build_unstorable_error(where, serializer, "a NUL character")


def _build_unstorable_error(where: str, serializer: Serializer, what: str) -> NotSerializable:
    hint = f"serializer {serializer.tag!r} produced {what}, which PostgreSQL cannot store"
    return NotSerializable(where, ROOT, "str", hint)


def by_tag(tag: str) -> Serializer:
    """Return the serializer that a stored tag names. Raise UnknownSerialization if this process lacks it."""
    if (configured := own()).tag == tag:
        return configured
    if tag == json_serializer.tag:
        return json_serializer
    raise UnknownSerialization(tag, sorted({json_serializer.tag, own().tag}))


def is_plain(value: Any, tag: str) -> bool:
    """Return whether encoding the value runs no project code, and so is safe on an event loop."""
    return tag == json_serializer.tag and values.is_plain(value)


def is_plain_text(text: str, tag: str) -> bool:
    """Return whether decoding `text` runs no project code, and so is safe on an event loop."""
    return tag == json_serializer.tag and values.is_plain_text(text)


def may_query(text: str, tag: str) -> bool:
    """Return whether decoding the text may call a custom serializer or a registered codec."""
    if tag != NATIVE:
        return True
    if values.is_plain_text(text):
        return False
    return any(f'"{codec.tag}"' in text for codec in supported_types.FAMILIES.values())


def convert_to_json(text: str, tag: str) -> str | None:
    """Return a payload as the default serializer would store it, or None if this process can't convert it."""
    if tag == NATIVE:
        return text
    try:
        return to_json(decode(text, tag), ROOT, None)
    except Exception as error:
        if is_unreadable(error) or isinstance(error, DurableError | ObjectDoesNotExist):
            return None
        raise


def is_outdated(tag: str) -> bool:
    """Return whether `tag` names the default JSON serializer although the project now uses another one."""
    return tag == NATIVE != own().tag


def convert_from_json(text: str) -> str:
    """Re-encode a payload from the default JSON serializer with the project's configured serializer."""
    return encode(decode(text, NATIVE), "a copied payload", own().tag)


def is_same(text: str, tag: str, other: str, other_tag: str) -> bool:
    """Return whether two payloads decode to the same value, even if encryption has made their text differ."""
    if (text, tag) == (other, other_tag):
        return True
    plain = convert_to_json(text, tag)
    return plain is not None and plain == convert_to_json(other, other_tag)


encode_error = describe


def decode_error(text: str, *, in_body: bool = False) -> BaseException:
    """Rebuild a stored error. Raise PayloadUnreadable if the project's serializer can't decode it.

    Pass `in_body=True` if a workflow function may catch the error. A missing class then raises that too.
    """
    return restore(unseal(text), Purpose.CATCH if in_body else Purpose.SHOW)
