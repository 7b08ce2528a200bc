"""Generates errors that hold circular, deep and wide values."""

from collections import OrderedDict, defaultdict, deque
from dataclasses import dataclass
from types import SimpleNamespace

from django_durable import register_exception


@dataclass(eq=False)
class Node:
    links: list


class Plain:
    def __init__(self, links):
        self.links = links


class Registered(Exception):
    pass


register_exception(Registered, lambda error: error.args, lambda args: Registered(*args))

# Each wraps a list, which gets its members later.
NODES = {
    "list": lambda links: links,
    "tuple": lambda links: (1, links),
    "dict": lambda links: {"name": "books", "links": links},
    "ordered dict": lambda links: OrderedDict(links=links),
    "default dict": lambda links: defaultdict(list, links=links),
    "deque": lambda links: deque([links]),
    "namespace": lambda links: SimpleNamespace(links=links),
    "dataclass": Node,
    "set": lambda links: {Node(links)},
    "object": Plain,
    "error": ValueError,
}
# Each returns the numbers of the nodes to which one node refers.
SHAPES = {
    "wide": lambda number, size: () if number else range(1, size),
    "deep": lambda number, size: range(number + 1, size)[:1],
    "shared": lambda number, size: [*range(number + 1, size)[:1]] * 2,
    "ring": lambda number, size: [(number + 1) % size],
    "tree with parents": lambda number, size: [0] if number else range(1, size),
    "dense": lambda number, size: [(number + step) % size for step in range(1, 13)],
}


def as_attribute(value):
    error = LookupError("refused")
    error.details = value
    return error


def as_cause(value):
    error = LookupError("refused")
    error.__cause__ = ValueError(value)
    return error


PLACES = {
    "argument": lambda value: LookupError("refused", value),
    "attribute": as_attribute,
    "cause": as_cause,
    "group": lambda value: ExceptionGroup("all", [KeyError(value), as_attribute(value)]),
}


def build_graph(shape, size, make_node):
    links = [[] for _ in range(size)]
    nodes = [make_node(each) for each in links]
    for number, each in enumerate(links):
        each += [nodes[other] for other in SHAPES[shape](number, size)]
    return nodes[0]


def choose_error(random):
    """Return a description of a random error, and the error."""
    shape, place = random.choice(list(SHAPES)), random.choice([*PLACES, "registered"])
    kinds, size = random.sample(list(NODES), 2), random.choice([3, 60, 2000])
    value = build_graph(shape, size, lambda links: NODES[random.choice(kinds)](links))
    return f"{shape} of {size} {kinds} in {place}", PLACES.get(place, Registered)(value)
