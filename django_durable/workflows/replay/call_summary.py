"""Identifies a durable call by its arguments, so that a retry can recognize it."""

from collections.abc import Iterator
from typing import NamedTuple

from django_durable.payloads.supported_types import holds_frozendict
lazy from django_durable.payloads.canonical import CanonicalWriter
lazy from django_durable.runs.fingerprints import LENGTH, dump_call, hash_text, iter_secrets, normalize_call


class CallSummary(NamedTuple):
    """Identifies a durable call of any kind, such as a step or an enqueue."""

    title: str
    checksum: str | None = None  # None if its arguments can't be compared
    has_frozendict: bool = False  # Releases before 0.13.0 couldn't compare such arguments.

    @classmethod
    def of(cls, title: str, arguments: tuple[object, ...], writer: CanonicalWriter | None) -> CallSummary:
        """Summarize a call. A run that began before 0.13.0 has no `writer`, and hashes the stored form."""
        if writer is not None:
            text = writer.write(arguments)
            return cls(title, text if writer.is_complete else None)
        try:
            text = dump_call((arguments, {}))
        except Exception:  # A step may take anything, including values whose codec fails or needs a query.
            return cls(title)
        return cls(title, hash_text(normalize_call(text), None), holds_frozendict(text))

    def iter_hashes(self, key: str) -> Iterator[str]:
        """Yield the hash to store for this call, and then those that it had under earlier settings."""
        for secret in iter_secrets():
            yield hash_text(f"{key} {self.title} {self.checksum}", secret)[:LENGTH]
        if self.has_frozendict:
            yield from CallSummary(self.title).iter_hashes(key)
