"""Undoes a failed attempt's changes to the arguments of a step that is called outside a workflow function.

Such a step shares its arguments with its caller, like any function.
"""

import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from django.db.models import Model

from django_durable.core import compat
from django_durable.payloads.instance_search import find_instances, list_loaded
from django_durable.payloads.lazy_instances import Reference
from django_durable.payloads.model_rows import list_key_names
from django_durable.workflows.instances.containers import Containers

_executing: set[Containers] = set()  # those of the attempts that are executing now
_lock = threading.Lock()


@contextmanager
def undoing_failure(values: Sequence[Any]) -> Iterator[None]:
    """If the block fails, undo its changes to the instances and containers in these values."""
    found = find_instances(values)
    for each in found:
        if type(each) is Reference and compat.get_running_loop() is None:
            each._look_up()
    restorers = [remember(each) for each in list_loaded(found)]
    containers = Containers(values)
    with _lock:
        for other in _executing:  # Each would undo the other's changes, too.
            containers.forget_shared(other)
        _executing.add(containers)
    try:
        yield
    except BaseException:
        for restore in [*restorers, containers.restore]:
            restore()
        raise
    finally:
        with _lock:
            _executing.remove(containers)


def remember(instance: Model) -> Callable[[], None]:
    """Return a function that undoes all changes to an instance, other than the key of an insert."""
    attributes, related = Containers([vars(instance)]), {**instance._state.fields_cache}
    was_new = instance._state.adding

    def restore() -> None:
        key = {name: vars(instance).get(name) for name in list_key_names(type(instance)) if was_new}
        attributes.restore()
        vars(instance).update(key)
        instance._state.fields_cache.clear()
        instance._state.fields_cache.update(related)
        instance._state.adding &= was_new

    return restore
