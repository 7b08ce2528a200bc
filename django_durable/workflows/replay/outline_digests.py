"""Hashes an outline of all of a call's arguments together. Runs that began before 0.13.0 have such digests.

Their workflow functions may read the clock, so they can't be held to the whole values of their arguments.
"""

import hmac
from collections.abc import Iterator, Sequence
from functools import lru_cache
from inspect import Parameter
from itertools import chain
from typing import NamedTuple

from django.utils.crypto import salted_hmac

from django_durable.declarations.registry import Call
from django_durable.payloads.outlines import FROZEN, MAX_VALUES, OPAQUE, Outline, build_outline
from django_durable.workflows.replay.arguments import Arguments
from django_durable.workflows.replay.digests import list_secrets

SALT = "django_durable.digests.2"
LENGTH = 8  # hex digits of each hash
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)


class OutlinedCall(NamedTuple):
    """A call's arguments, reduced to the parts that a replay can compare. See `payloads.outlines`."""

    args: list[Outline]
    kwargs: dict[str, Outline]

    @classmethod
    def of(cls, call: Call) -> OutlinedCall:
        args, kwargs = call
        if len(args) + len(kwargs) > MAX_VALUES:
            return cls([build_outline(call)], {})
        return cls([*map(build_outline, args)], {name: build_outline(each) for name, each in kwargs.items()})

    def hash(self, run_id: str, number: int, secret: str | bytes) -> str:
        """Return the hash of these arguments that is stored with the call's checkpoint.

        The step number is hashed too, so that stored hashes don't reveal which calls had equal arguments.
        """
        parts = list(chain.from_iterable(self.args))
        for name in sorted(self.kwargs):
            parts += [f"{name}=", *self.kwargs[name]]
        hasher = _build_hasher(secret).copy()
        # The first half of a digest tells whether it can be compared with another. That prevents false alarms
        # after a change of SECRET_KEY, of the run's id (which may be an argument, and differs in a fork), or
        # of the number of values that can't be compared, such as unsaved model instances. It also sets apart
        # stored digests of another algorithm.
        hasher.update(f"{run_id} {number} {parts.count(OPAQUE)} ".encode())
        if FROZEN in parts:  # Releases before 0.13.0 didn't look into a frozendict.
            hasher.update(FROZEN.encode())
        first = hasher.hexdigest()[:LENGTH]
        hasher.update("\0".join(parts).encode(errors="surrogatepass"))
        return first + hasher.hexdigest()[:LENGTH]

    def iter_spellings(self, parameters: Sequence[Parameter]) -> Iterator[OutlinedCall]:
        """Yield equivalent forms of this call, such as `f(1)`, `f(x=1)` and `f(1, y=2)` for `f(x, y=2)`."""
        names = [each.name for each in parameters if each.kind in POSITIONAL]
        if len(self.args) > len(names):
            return
        defaults = {
            each.name: build_outline(each.default) for each in parameters if each.default is not each.empty
        }
        given = dict(zip(names, self.args, strict=False)) | self.kwargs
        without_defaults = {name: each for name, each in given.items() if each != defaults.get(name)}
        for arguments in (given, without_defaults, defaults | given):
            for count in range(len(names) + 1):
                positional = names[:count]
                if arguments.keys() >= set(positional):
                    keywords = {name: each for name, each in arguments.items() if name not in positional}
                    yield OutlinedCall([arguments[name] for name in positional], keywords)


def build_digest(run_id: str, number: int, call: Call) -> str | None:
    """Return a hash of a call's arguments, or None if the project has no SECRET_KEY."""
    secrets = list_secrets()
    return OutlinedCall.of(call).hash(run_id, number, secrets[0]) if secrets else None


def has_changed(recorded: str, run_id: str, number: int, arguments: Arguments) -> bool | None:
    """Return whether a call's arguments differ from the `recorded` ones, or None if there is no telling."""
    if arguments.ignored and arguments.passed.keys() <= set(arguments.ignored):
        return False  # It isn't possible to leave out only some of them.
    outlined = OutlinedCall.of(arguments.call)
    for secret in list_secrets():
        if (hashed := outlined.hash(run_id, number, secret)) == recorded:
            return False
        if hashed[:LENGTH] == recorded[:LENGTH]:
            spellings = outlined.iter_spellings(arguments.parameters.declared)
            return all(each.hash(run_id, number, secret) != recorded for each in spellings)
    return None


@lru_cache
def _build_hasher(secret: str | bytes) -> hmac.HMAC:
    return hmac.new(salted_hmac(SALT, "", secret, algorithm="sha256").digest(), digestmod="sha256")
