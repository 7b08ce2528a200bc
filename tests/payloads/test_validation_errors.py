"""A stored ValidationError keeps its messages, fields, codes and parameters."""

from itertools import chain
from typing import Any

import pytest
from django.core.exceptions import ValidationError
from django.utils.translation import gettext_lazy

from django_durable.exceptions import StepRetriesExhausted
from django_durable.payloads.errors import describe, restore

LEAF = ValidationError("no %(what)s", code="none", params={"what": "room"})


def again(error: BaseException) -> Any:
    return restore(describe(error))


class Refused(ValidationError):
    """As a project derives one, with an attribute of its own."""


def told(error):
    """All that a caller can ask of it, through Django's own methods."""
    by_field = error.message_dict if hasattr(error, "error_dict") else None
    found = list(chain(*error.error_dict.values())) if by_field else error.error_list
    return (
        *(type(error), str(error), error.messages, by_field),
        [(each.message, each.code, each.params) for each in found],
    )


@pytest.mark.parametrize(
    "error",
    [
        *(ValidationError("bad"), LEAF, ValidationError(["a", LEAF]), ValidationError([])),
        ValidationError({"name": ["short", LEAF], "__all__": ["never"]}),
        ValidationError(gettext_lazy("Enter a valid value.")),
        StepRetriesExhausted("check", [ValidationError({"name": LEAF})]),
    ],
    ids=repr,
)
def test_a_validation_error_is_restored_with_its_messages_codes_and_parameters(error):
    back = again(error)
    if isinstance(error, StepRetriesExhausted):
        (back,), (error,) = back.errors, error.errors
    assert told(back) == told(error)


def test_a_subclass_is_restored_with_its_attributes():
    error = Refused({"name": [LEAF]})
    vars(error)["form"] = "order"
    back = again(error)
    assert (told(back), back.form) == (told(error), "order")


@pytest.mark.parametrize(
    "make", [lambda e: e, lambda e: ValidationError([e]), lambda e: ValidationError({"f": e})]
)
def test_a_stored_validation_error_keeps_its_message_if_its_params_are_not_serializable(make):
    error = make(ValidationError("%(file)s is too large", code=ValueError, params={"file": open}))
    back = again(error)
    assert back.messages == error.messages == [f"{open} is too large"]
