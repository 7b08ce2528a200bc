"""Generates almost valid inputs: real tags, loaded classes, and mutations of stored values."""

import copy
import dataclasses
import json
import re
import subprocess
import sys
from collections import OrderedDict, deque
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from uuid import UUID
from zoneinfo import ZoneInfo

import requests
from django.core.exceptions import ValidationError
from django.utils.safestring import mark_safe

from django_durable.exceptions import StepRetriesExhausted
from django_durable.payloads.error_state import LOCKS, REGISTERED
from django_durable.payloads.serializer import encode, encode_error
from django_durable.payloads.supported_types import BY_TAG
from tests.payloads import broken, stored
from tests.system.fuzzed_data import watch

TEXTS = [
    *("", "a", "RED", "touch", "unlink", "made", "../made", "/etc/hostname", "fuzz_script", "invalid syntax"),
    *("\0", "\ud800", "\x1b[2J\n", "\u0663", "\xb2", "9" * 5000, "1e999999999", "-1", "NaN", "{0.__class__}"),
    *("UTC", "Europe", "Europe/Berlin", "auth.User", "default", "PENDING", "WAITING", "ERROR", "json"),
    *("2027-01-01", "0001-01-01T00:00:00+23:00", "9999-12-31T23:59:59-23:00", "999999999 00:00:00"),
]
SCALARS = [None, True, False, 0, 1, -1, 2**31, 2**63, 10**30, 0.5, 1e308, float("inf"), float("nan"), *TEXTS]
ATTRIBUTES = [
    *("hook", "append", "args", "name", "name_from", "filename", "msg", "_metadata", "errors", "reason"),
    *(
        "_setupfunc",
        "_wrapped",
        "add_note",
        "__class__",
        "__dict__",
        "__notes__",
        "__cause__",
        "__setstate__",
    ),
]
# Classes that do something when pickle's protocol is applied to them.
GADGETS = [
    *("operator:methodcaller", "operator:attrgetter", "functools:partial", "types:SimpleNamespace"),
    *("pathlib:Path", "subprocess:Popen", "tempfile:_TemporaryFileCloser", "logging:FileHandler"),
    *("django.utils.functional:SimpleLazyObject", "collections:deque", "requests.models:Response"),
    *("builtins:ImportError", "builtins:SyntaxError"),
    *(f"{watch.__name__}:{name}" for name in ("Canary", "CanaryError", "CanaryData")),
    *(f"{module}:Colour" for module in watch.UNLOADED),
]


@cache
def loaded_classes():
    """Return the paths of all loaded classes, of the exceptions among them, and of the payload types."""
    found = {
        f"{module_name}:{name}": value
        for module_name, module in sorted(sys.modules.items())
        for name, value in getattr(module, "__dict__", {}).items()
        if issubclass(type(value), type) and value.__module__ == module_name
    }
    errors = [path for path, kind in found.items() if issubclass(kind, BaseException)]
    values = [
        path
        for path, kind in found.items()
        if issubclass(kind, Enum | tuple) or dataclasses.is_dataclass(kind)
    ]
    return list(found), errors, values


@cache
def stored_errors():
    response = requests.Response()
    response.status_code, response._content = 429, b"{}"
    errors = [
        *(ImportError("no x", name="fuzz_script"), SyntaxError("invalid syntax", ("made", 1, 1, ""))),
        *(broken.Declined(402, "no"), broken.OneSlot(7), ValidationError({"name": ["short"]})),
        *(OSError(2, "gone", "file"), subprocess.CalledProcessError(1, [Path("ls")])),
        ValueError(OrderedDict(a=deque([1])), SimpleNamespace(a=stored.Plain()), KeyError(stored.Colour)),
        requests.HTTPError("busy", response=response),
        ExceptionGroup("all", [ValueError(1), KeyError("k")]),
        StepRetriesExhausted("charge", [ConnectionError("down")]),
    ]
    records = [json.loads(encode_error(error)) for error in errors]
    # With these attributes, newer versions of Python import the module or read the file to print the error.
    records[0]["whole"]["state"]["name_from"] = "x"
    records[1]["whole"]["state"]["_metadata"] = {"tuple": [1, 0, None]}
    return records


@cache
def stored_values():
    values = [
        *(datetime(2027, 1, 1, tzinfo=ZoneInfo("Europe/Berlin")), datetime(2027, 1, 1, tzinfo=UTC).timetz()),
        *(
            date(2027, 1, 1),
            timedelta(1),
            Decimal("1.5"),
            UUID(int=1),
            b"a",
            bytearray(b"a"),
            10**5000,
            float("inf"),
        ),
        *({(1, 2): {3}}, frozenset({1}), "\ud83d\ude00", mark_safe("<b>"), ValueError(1)),
        *(stored.Kind.CARD, stored.Right(1), stored.Point(1, 2), stored.Money(1), stored.Frozen(1)),
    ]
    reference = {"$": "model", "v": ["auth.User", 1, "default"]}
    return [
        reference,
        {"$": "set", "v": [reference]},
        *(json.loads(encode(value, "a value", "json")) for value in values),
    ]


class Inputs:
    def __init__(self, random):
        self.random = random
        self.pick = random.choice

    def some(self, make, depth):
        return [make(depth - 1) for _ in range(self.random.randrange(3) if depth > 0 else 0)]

    def path(self):
        return self.pick(self.pick([GADGETS, GADGETS, *loaded_classes()]))

    def value(self, depth=3):
        """Return the JSON of a payload."""
        match self.random.randrange(8):
            case 0:
                return self.some(self.value, depth)
            case 1 if depth > 0:
                return {"$": self.pick(list(BY_TAG)), "v": self.value(depth - 1)}
            case 2:
                fields = {self.pick(ATTRIBUTES): each for each in self.some(self.value, depth)}
                content = self.pick([fields, self.pick(SCALARS)])
                return {"$": self.pick(["enum", "dataclass", "namedtuple"]), "v": [self.path(), content]}
            case 3 if depth > 0:
                return {"$": "error", "v": json.dumps(self.error(depth - 1))}
            case 4 | 5:
                return self.mutated(self.pick(stored_values()), self.value, depth)
        return self.pick(SCALARS)

    def error(self, depth=3):
        """Return the record of an error, in the current format or in the first release's."""
        if self.random.random() < 0.4:
            return self.mutated(self.pick(stored_errors()), self.part, depth)
        path = self.pick([self.path(), "builtins:ValueError", self.pick(loaded_classes()[1])])
        record = {"type": path, "bases": [self.path()], "message": self.pick(TEXTS)}
        if self.random.random() < 0.7:
            return record | {"whole": self.held_error(path, depth)}
        state = {self.pick(ATTRIBUTES): json.dumps(each) for each in self.some(self.value, depth)}
        args = json.dumps(self.some(self.value, depth))
        return record | {"called": self.pick([True, False]), "args": args, "state": state}

    def held_error(self, path, depth):
        state = {self.pick(ATTRIBUTES): each for each in self.some(self.part, depth)}
        return {"class": path, "args": self.some(self.part, depth), "state": state}

    def part(self, depth):
        """Return something that an error holds."""
        match self.random.randrange(10):
            case 0:
                return {self.pick(["list", "tuple"]): self.some(self.part, depth)}
            case 1:
                return {"dict": self.pairs(depth)}
            case 2:
                return self.pick([{"number": self.random.randrange(-1, 4)}, {"lock": self.pick(list(LOCKS))}])
            case 3 if depth > 0:
                return {"registered": self.pick([*REGISTERED][-2:]), "of": self.part(depth - 1)}
            case 4:
                return self.held_error(self.path(), depth)
            case 5 | 6 | 7:
                return {
                    "class": self.path(),
                    "call": self.pick([True, False]),
                    "new": self.some(self.part, depth),
                    "state": self.pick([None, {"dict": self.pairs(depth)}]),
                    "items": self.some(self.part, depth),
                    "pairs": self.pick([[], self.pairs(depth)]),
                }
        return {"value": json.dumps(self.pick([self.pick(TEXTS), self.value(depth - 1)]))}

    def pairs(self, depth):
        return [[{"value": json.dumps(self.pick(ATTRIBUTES))}, each] for each in self.some(self.part, depth)]

    def mutated(self, original, make, depth):
        """Return a copy of JSON data in which a few members are replaced or missing."""
        data = copy.deepcopy(original)
        places, waiting = [], [data]
        for each in waiting:
            keys = each if isinstance(each, dict) else range(len(each)) if isinstance(each, list) else ()
            places += [(each, key) for key in keys]
            waiting += [each[key] for key in keys]
        for _ in range(self.pick([0, 1, 1, 1, 2]) if depth > 0 else 0):
            holder, key = self.pick(places)
            if isinstance(holder, dict) and self.random.random() < 0.15:
                holder.pop(key, None)
            else:
                holder[key] = self.pick([self.pick(SCALARS), self.pick(TEXTS), self.path(), make(depth - 1)])
        return data

    def damaged(self, data):
        """Return data as JSON text, which now and then is cut off, garbled or nested very deeply."""
        text = json.dumps(data)
        at = self.random.randrange(len(text))
        match self.random.randrange(30):
            case 0:
                return text[:at]
            case 1:
                return text[:at] + self.pick('"\\{[,:$0') + text[at + 1 :]
            case 2:
                levels = self.pick([400, 900, 5000])
                return re.sub(r"\[\]|null", "[" * levels + "]" * levels, text, count=1)
        return text

    def duration(self):
        numbers = ["0", "1", "90", "1.5", "0.0000001", "36526", ".5", "1_0", *TEXTS[10:19]]
        units = ["", " ", "ms", "s", "m", "min", "h", "d", " D", "w", "\u017f", "\u212a"]
        return "".join(self.pick(numbers) + self.pick(units) for _ in range(self.random.randrange(4)))

    def cron(self):
        fields = self.pick(
            ["* * * * *", "0 9 * * mon-fri", "*/5 0 0 1 jan *", "0 0 29 2 *", "@daily"]
        ).split()
        atoms = ["*", "0", "1", "7", "31", "60", "L", "LW", "5L", "sun", "dec", "?", "", *TEXTS[10:19]]
        for _ in range(self.random.randrange(3)):
            rest = "".join(self.pick(",-/# ") + self.pick(atoms) for _ in range(self.random.randrange(3)))
            fields[self.random.randrange(len(fields))] = self.pick(atoms) + rest
        return " ".join(fields)
