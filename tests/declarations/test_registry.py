"""The registry maps each name and alias to exactly one workflow."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import pytest

from django_durable.declarations.registry import Registry
from django_durable.exceptions import DuplicateDeclaration, UnknownWorkflow


class Declared(NamedTuple):
    name: str
    aliases: tuple[str, ...] = ()
    origin: str = "shop.workflows.fulfil"
    source: None = None


@pytest.fixture
def registry():
    return Registry()


def test_a_function_is_found_by_its_name_and_its_former_names(registry):
    fulfil = Declared("fulfil", ("ship", "send"))
    registry.add(fulfil)
    assert all(registry.get(name) is fulfil and name in registry for name in ("fulfil", "ship", "send"))
    assert list(registry) == [fulfil]


def test_reloading_a_module_replaces_its_declarations(registry):
    registry.add(Declared("fulfil"))
    again = Declared("fulfil")
    registry.add(again)
    assert registry.get("fulfil") is again
    assert list(registry) == [again]


@pytest.mark.parametrize(
    "other", [Declared("fulfil", origin="b"), Declared("x", ("fulfil",), "b"), Declared("ship", (), "b")]
)
def test_a_duplicate_name_is_rejected_with_both_locations_and_is_not_registered(registry, other):
    first = Declared("fulfil", ("ship",), "a")
    registry.add(first)
    with pytest.raises(DuplicateDeclaration) as refused:
        registry.add(other)
    assert "a and b" in str(refused.value)
    assert list(registry) == [first]
    assert "x" not in registry


def test_the_error_for_an_unknown_workflow_says_which_modules_are_searched(registry):
    with pytest.raises(UnknownWorkflow, match=r"workflows\.py or tasks\.py"):
        registry.get("nothing")


def test_removing_a_workflow_also_removes_its_aliases(registry):
    fulfil = Declared("fulfil", ("ship",))
    registry.add(fulfil)
    registry.remove(fulfil)
    assert "fulfil" not in registry
    assert "ship" not in registry
    registry.remove(fulfil)


def test_unregistering_an_old_declaration_keeps_a_newer_one_with_the_same_name(registry):
    former, successor = Declared("fulfil", ("old",)), Declared("fulfil")
    registry.add(former)
    registry.add(successor)
    registry.remove(former)
    assert list(registry) == [successor]


@pytest.mark.parametrize("read", [list, lambda registry: registry.meant_by("fulfil")], ids=["list", "hint"])
def test_the_registry_can_be_read_while_another_thread_declares_a_task(registry, read):
    """A worker's threads register each task when they first execute it."""

    def declare():
        for number in range(300):
            registry.add(Declared(f"task {number}"))
            time.sleep(0)

    interval = sys.getswitchinterval()
    sys.setswitchinterval(1e-6)
    try:
        with ThreadPoolExecutor(1) as pool:
            declaring = pool.submit(declare)
            while not declaring.done():
                read(registry)
    finally:
        sys.setswitchinterval(interval)
    assert len(list(registry)) == 300
