"""Defines the stored form of a digest, which identifies the arguments of a recorded call.

`workflows.replay.arguments` builds and compares digests.
"""

import json
from collections.abc import Mapping, Sequence
from typing import NamedTuple

ENCODER = json.JSONEncoder(separators=(",", ":"))
DECODER = json.JSONDecoder()


class Digest(NamedTuple):
    """The hash of each argument of a call, by the name of its parameter. It is stored as a JSON object.

    A digest of 0.12.0 or earlier is a single hash instead. See `workflows.replay.outline_digests`.
    """

    by: str = ""  # identifies the SECRET_KEY, the run and the call for which the hashes were made
    passed: Mapping[str, str] = frozendict()
    defaults: Mapping[str, str] = frozendict()  # the parameters that the call has left out
    fields: Mapping[str, list[str]] = frozendict()  # those of the classes in the arguments, by class name
    ignored: Sequence[str] = ()  # parameters that aren't compared; update_accepted.sql adds to them

    @classmethod
    def loads(cls, text: str) -> Digest:
        return cls(**DECODER.raw_decode(text)[0])

    def dumps(self) -> str:
        return ENCODER.encode({name: part for name, part in zip(self._fields, self, strict=True) if part})


def is_single_hash(digest: str) -> bool:
    return not digest.startswith("{")
