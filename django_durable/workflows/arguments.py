"""Decodes the arguments of a run for one call of its body."""

from __future__ import annotations

from collections.abc import Callable

from django_durable.claimed_run import Run
from django_durable.payloads import serializer
from django_durable.payloads.model_references import looked_up_at_once
from django_durable.registry import Call
from django_durable.workflows.blocking_calls import in_thread


class Arguments:
    """Decoded only once the run's context is restored, because they may refer to the rows of a tenant.

    A failure is also kept in `error`, so that the caller can tell it from an error of the body.
    """

    def __init__(self, run: Run, check: Callable[..., object] | None = None) -> None:
        self._run = run
        self._check = check
        self.error: BaseException | None = None

    def decode(self) -> Call:
        return self._attempt(self._decode)

    async def adecode(self) -> Call:
        """Also fetch the model instances, which code on an event loop cannot do at first use."""
        if serializer.is_plain_text(self._run.input, self._run.serialization):
            return self.decode()
        return await in_thread(lambda: self._attempt(self._decode_and_fetch))

    def _attempt(self, decode: Callable[[], Call]) -> Call:
        try:
            call = decode()
            if self._check is not None:
                self._check(*call)
        except BaseException as error:
            self.error = error
            raise
        return call

    def _decode(self) -> Call:
        return serializer.decode_call(self._run.input, self._run.serialization)

    def _decode_and_fetch(self) -> Call:
        with looked_up_at_once():
            return self._decode()
