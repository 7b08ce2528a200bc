"""Checks random programs, and shrinks those that fail.

A program is a tree of dictionaries. Each node has a `kind`, an `id`, its options, and perhaps `parts`. Every
construct accepts any parts, and any number of them from one upwards, so a program stays valid when nodes are
removed from it. The simplest kind is "async_step".
"""

import json
import os
import time
from collections import defaultdict
from typing import NamedTuple

import pytest

SHRINK_SECONDS = float(os.environ.get("SHRINK_SECONDS", "20"))


class Fault(NamedTuple):
    kind: str
    details: str


def choose_programs(generate, seeds, seeds_variable, program_variable):
    """Return programs by seed: for `seeds`, unless these environment variables ask for others."""
    if chosen := os.environ.get(seeds_variable):
        first, _, end = chosen.partition(":")
        seeds = range(int(first), int(end or int(first) + 1))
    if program := os.environ.get(program_variable):
        return dict.fromkeys(seeds, json.loads(program))
    return {seed: generate(seed) for seed in seeds}


def walk(node):
    yield node
    for part in node.get("parts", ()):
        yield from walk(part)


def render(node, indent=""):
    """Return a program as an outline, with one line for each node."""
    options = [f"{name}={value!r}" for name, value in node.items() if name not in ("kind", "id", "parts")]
    line = " ".join([f"{indent}{node['kind']}#{node['id']}", *options])
    return "\n".join([line, *(render(part, indent + "    ") for part in node.get("parts", ()))])


class Shrinker:
    variable = ""  # the environment variable with which a single program can be tried again
    flags = ()  # the options that a node can do without
    tries = 6  # runs of each candidate while shrinking, since a race may go either way
    candidates = 6  # how many are tried together

    def run(self, programs):
        """Return a list of faults for each program."""
        raise NotImplementedError

    def check(self, programs):
        """Fail if any of these programs has a fault, and show a small program for each kind of fault."""
        seeds = defaultdict(dict)  # by kind of fault, each with its first fault
        for seed, faults in zip(programs, self.run(programs.values()), strict=True):
            for fault in faults:
                seeds[fault.kind].setdefault(seed, fault)
        if failed := {seed for each in seeds.values() for seed in each}:
            reports = [self.report(programs, faults) for faults in seeds.values()]
            pytest.fail(
                "\n\n".join([f"{len(failed)} of {len(programs)} seeds fail.", *reports]), pytrace=False
            )

    def report(self, programs, faults):
        seed = min(faults, key=lambda seed: self.measure(programs[seed]))
        program, fault = self.shrink(programs[seed], faults[seed])
        return (
            f"=== {fault.kind}: {len(faults)} seeds, {list(faults)[:20]}\n"
            f"Seed {seed} shrinks to:\n{render(program, '    ')}\n{fault.details}\n"
            f"{self.variable}='{json.dumps(program)}'"
        )

    def shrink(self, program, fault):
        """Return the smallest program that was found to have the same kind of fault, and its fault."""
        deadline = time.monotonic() + SHRINK_SECONDS
        untried = self.list_reductions(program)
        while untried and time.monotonic() < deadline:
            candidates, untried = untried[: self.candidates] * self.tries, untried[self.candidates :]
            found = [
                (candidate, each)
                for candidate, faults in zip(candidates, self.run(candidates), strict=True)
                for each in faults
                if each.kind == fault.kind
            ]
            if found:
                program, fault = min(found, key=lambda pair: self.measure(pair[0]))
                untried = self.list_reductions(program)
        return program, fault

    def measure(self, program):
        """Return a size that each of `list_reductions()` lowers."""
        return sum(
            10 + (node["kind"] != "async_step") + len(node.keys() & self.flags) for node in walk(program)
        )

    def list_reductions(self, program):
        """Return the programs that are one change simpler, the smallest first."""
        distinct = {json.dumps(each): each for each in self.reduce(program)}
        return sorted(distinct.values(), key=self.measure)

    def reduce(self, node):
        parts = node.get("parts", [])
        yield from parts
        if node["kind"] != "async_step":
            yield {"kind": "async_step", "id": node["id"], "ms": node.get("ms", 5)}
        for flag in self.flags:
            if flag in node:
                yield {name: value for name, value in node.items() if name != flag}
        for index, part in enumerate(parts):
            before, after = parts[:index], parts[index + 1 :]
            if before or after:
                yield node | {"parts": before + after}
            for smaller in self.reduce(part):
                yield node | {"parts": [*before, smaller, *after]}
