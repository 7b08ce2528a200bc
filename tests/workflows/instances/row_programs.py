"""Generates random workflows that pass model instances to steps. `test_row_oracle.py` executes them.

A program is made of lines of Python, so what a failure prints is what was executed. It has the accounts "a"
and "b", and the owners "p" and "q", which it can query as `accounts` and `owners`. A step calls its two
instances `x` and `y`.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations
from random import Random
from typing import NamedTuple

MAX_ATTEMPTS = 3

# The workflow's arguments, and the names of their rows. Two of them are instances of one row.
ARGUMENTS = {"a": "a", "same_as_a": "a", "b": "b", "p": "p"}

WAYS_TO_CALL = [
    "{step}({x}, {y}, script=script)",
    "{step}(x={x}, y={y}, script=script)",
    "{step}([{x}, {y}], script=script)",
    "{step}(dict(x=[{x}], y=({y},)), script=script)",
    "{step}(Pair({x}, {y}), script=script)",
    "{x}.{step}({y}, script=script)",
    "Pair({x}, {y}).{step}(script=script)",
]

# Each of these saves what it changes, but an attempt can fail between any two lines.
ACTIONS = [
    ["read({row})"],
    ["{row}.balance += {n}", "{row}.save()"],
    ["{row}.visits = {n}", "{row}.save()"],
    ["{row}.notes.append({n})", "{row}.save()"],
    ["{row}.balance += {n}", "{row}.save(update_fields=['balance'])"],
    ["{row}.visits = {n}", "{row}.save(update_fields=['visits'])"],
    ["{row}.notes.append({n})", "{row}.save(update_fields=['notes'])"],
    ["{rows}.filter(pk={row}.pk).update(balance=F('balance') + {n})"],
    ["{rows}.filter(pk={row}.pk).update(notes=[{n}])"],
    ["{row}.refresh_from_db(fields=['balance'])"],
]
ACTIONS_OF_B = [
    ["{row}.owner = owners.get(name='{owner}')", "{row}.save()"],
    ["{row}.owner = owners.get(name='{owner}')", "{row}.save(update_fields=['owner'])"],
]

OTHER_CHANGES = [
    "accounts.update(balance=F('balance') + {n})",
    "accounts.update(visits={n}, notes=[{n}])",
    "owners.update(balance=F('balance') + {n})",
    "owners.update(visits={n}, notes=[{n}])",
    "accounts.filter(name='b').update(owner=owners.get(name='{owner}'))",
]


class Failure(NamedTuple):
    """An attempt that fails after some of its lines. Another connection then makes a change."""

    lines: int
    change: str


@dataclass(frozen=True)
class Script:
    """What a step does. Its first attempts fail, and all of them do if there are `MAX_ATTEMPTS` failures."""

    lines: list[str]
    failures: list[Failure]
    returns: str

    @property
    def succeeds(self) -> bool:
        return len(self.failures) < MAX_ATTEMPTS


@dataclass(frozen=True)
class Call:
    """One call of a step, and what happens before it."""

    change: str  # what another connection changes first, if anything
    expression: str
    script: Script
    variable: str  # the name that the workflow gives to the instance that the step returns

    def describe(self) -> Iterator[str]:
        if self.change:
            yield f"# Another connection: {self.change}"
        yield f"{self.variable} = {self.expression}"
        for position, line in enumerate([*self.script.lines, f"return {self.script.returns}"]):
            for attempt, failure in enumerate(self.script.failures, 1):
                if failure.lines == position:
                    then = f" Another connection: {failure.change}" if failure.change else ""
                    yield f"    # Attempt {attempt} fails here.{then}"
            yield f"    {line}"


@dataclass(frozen=True)
class Program:
    seed: int
    is_async: bool
    calls: list[Call]

    def count_changes(self) -> int:
        """Return how many changes the other connection makes."""
        events = [each for call in self.calls for each in (call, *call.script.failures)]
        return sum(bool(each.change) for each in events)

    def __str__(self) -> str:
        head = f"{'async ' * self.is_async}def seed_{self.seed}({', '.join(ARGUMENTS)}):"
        return "\n    ".join([head, *(line for call in self.calls for line in call.describe())])


class Instance(NamedTuple):
    """What the generator knows about a variable, or about another expression for an instance."""

    expression: str
    row: str  # "a", "b", or "p" for any owner
    origin: str  # the variable that it was reached through, which may be itself

    @property
    def owner(self) -> Instance:
        return Instance(f"{self.expression}.owner", "p", self.origin)


def generate(seed: int, steps: Sequence[str]) -> Program:
    """Return a program that calls the steps with these names."""
    random = Random(seed)
    is_async = seed % 2 == 1
    variables = [Instance(name, row, name) for name, row in ARGUMENTS.items()]
    calls = []
    for number in range(random.randint(2, 4)):
        # A step doesn't get one object twice, because a version with ids would load two.
        pairs = [(x, y) for x, y in combinations(variables, 2) if x.origin != y.origin]
        x, y = random.sample(random.choice(pairs), 2)

        step = random.choice(steps) + (".acall" if is_async else "")
        expression = random.choice(WAYS_TO_CALL).format(step=step, x=x.expression, y=y.expression)
        parameters = [x._replace(expression="x"), y._replace(expression="y")]
        instances = parameters + [each.owner for each in parameters if each.row != "p"]
        returned = random.choice(instances)
        script = _generate_script(random, instances, returned)
        variable = f"result{number}"
        if script.succeeds:
            variables.append(Instance(variable, returned.row, variable))
        change = _generate_change(random) if number else ""
        calls.append(Call(change, expression, script, variable))
    return Program(seed, is_async, calls)


def _generate_script(random: Random, instances: list[Instance], returned: Instance) -> Script:
    targets = random.choices(instances, k=random.randint(1, 3))
    lines = []
    if len(targets) > 1 or returned.expression.endswith(".owner"):
        # A row may be loaded at any time until its first use, so use each before anything is written.
        lines += [f"read({each.expression})" for each in dict.fromkeys([*targets, returned])]
    for target in targets:
        action = random.choice(ACTIONS + ACTIONS_OF_B if target.row == "b" else ACTIONS)
        values = _choose_values(random)
        rows = "owners" if target.row == "p" else "accounts"
        lines += [line.format(row=target.expression, rows=rows, **values) for line in action]
    failures = [
        Failure(random.randint(0, len(lines)), _generate_change(random) if attempt < MAX_ATTEMPTS else "")
        for attempt in range(1, random.choice([0, 0, 1, 1, 2, MAX_ATTEMPTS]) + 1)
    ]
    return Script(lines, failures, returned.expression)


def _generate_change(random: Random) -> str:
    return random.choice(OTHER_CHANGES).format(**_choose_values(random)) if random.random() < 0.6 else ""


def _choose_values(random: Random) -> dict[str, object]:
    return {"n": random.randint(1, 99), "owner": random.choice("pq")}
