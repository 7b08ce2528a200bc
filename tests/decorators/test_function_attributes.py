"""The decorators preserve a function's attributes, and can't be applied twice."""

import functools
import inspect

import pytest

from django_durable import step, workflow
from django_durable.core.options import NAMES
from django_durable.decorators import UsingOptions


def tagged(**attributes):
    def put(function):
        for name, value in attributes.items():
            setattr(function, name, value)
        return function

    return put


def logged(function):
    @functools.wraps(function)
    def inner(*args, **kwargs):
        return function(*args, **kwargs)

    return inner


@pytest.fixture
def declare():
    made = []

    def declare(function, **options):
        made.append(workflow(name=f"likeness.{len(made)}", **options)(function))
        return made[-1]

    return declare


OTHERS = {
    "short_description": "a task",
    "enqueue": "of another queue",
    "options": {},
    "declaration": 1,
    "name": "",
}


def test_a_decorator_keeps_the_attributes_of_a_function_unless_they_clash_with_its_own(declare):
    @tagged(**OTHERS)
    def pack(item: str) -> str:
        """Pack it."""
        return item

    for made in (declare(pack, queue="mail"), step(name="pack", max_attempts=3)(pack)):
        assert made.short_description == "a task"
        assert made.__doc__ == "Pack it."
        assert str(inspect.signature(made)) == "(item: str) -> str"
        assert made.declaration.function is pack
        assert made.name in ("likeness.0", "pack")
    made = declare(pack, queue="mail")
    assert made.options.queue == "mail"
    assert callable(made.enqueue)


def test_a_step_wrapped_by_another_decorator_can_be_declared_as_a_new_step_or_workflow(declare):
    @step
    def charge(amount):
        return amount

    wrapped = logged(charge)
    assert declare(wrapped).declaration.function is wrapped
    again = step(name="again", max_attempts=4)(wrapped)
    assert again.declaration.retries.max_attempts == 4
    assert again.name == "again"


@pytest.mark.parametrize("outer", [step, step(max_attempts=5), workflow, workflow(queue="mail")])
def test_a_function_that_is_already_a_step_or_workflow_cannot_be_declared_again(declare, outer):
    for inner in (step(lambda: 1), declare(lambda: 1)):
        with pytest.raises(TypeError, match="already a step"):
            outer(inner)


def test_the_type_hints_of_the_using_method_match_the_accepted_options():
    assert UsingOptions.__optional_keys__ == set(NAMES)
