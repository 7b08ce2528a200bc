"""Objects attached to an exception are still readable after it is stored and restored."""

import json
import time
from array import array
from collections import ChainMap, UserDict, UserList
from ipaddress import ip_interface

import pydantic
import pytest
from django import forms

from django_durable import step, workflow
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.testing import drain


class SignUp(forms.Form):
    email = forms.EmailField()


class Money:
    def __init__(self, euros):
        self.euros = euros

    def __str__(self):
        return f"{self.euros} EUR"

    def __repr__(self):
        return f"Money({self.euros})"


class Client:
    def __init__(self, name, value):
        self.headers = {name: value}

    def __repr__(self):
        return f"Client({self.headers})"


class Row(UserDict):
    pass


class Rows(UserList):
    pass


class Reply(pydantic.BaseModel, extra="allow"):
    code: int


def recorded(error):
    return decode_error(encode_error(error), in_body=True)


@pytest.mark.django_db
def test_a_workflow_can_read_form_errors_attached_to_a_step_exception():
    @step
    def validate():
        raise ValueError(SignUp({}).errors)

    @workflow(name="held.form")
    def body():
        try:
            validate()
        except ValueError as error:
            return [list(error.args[0]["email"]), error.args[0].get_json_data(), str(error)]

    run = body.enqueue()
    drain()
    errors = SignUp({}).errors
    assert run.result() == [list(errors["email"]), errors.get_json_data(), str(errors)]


def test_restoring_form_errors_from_a_stored_exception_ignores_their_custom_template_name():
    errors = SignUp({}).errors
    expected = str(errors)
    errors.template_name = "admin/login.html"
    assert str(recorded(ValueError(errors))) == expected


@pytest.mark.parametrize(
    "value",
    [
        *(UserDict(a=1), UserList([1]), ChainMap({"a": 1}), array("i", [1])),
        *(time.gmtime(0), ip_interface("10.0.0.1/8"), 1 + 2j),
    ],
    ids=lambda value: type(value).__name__,
)
def test_standard_values_attached_to_an_error_keep_their_type(value):
    (back,) = recorded(ValueError(value)).args
    assert (type(back), back) == (type(value), value)


def test_placeholders_for_unserializable_objects_keep_their_items_and_attributes():
    row, rows, reply = recorded(recorded(ValueError(Row(a=1), Rows([1]), Reply(code=1, hint="wait")))).args
    assert (row["a"], list(rows), reply.code, reply.hint) == (1, [1], 1, "wait")


@pytest.mark.parametrize("error", [ValueError(Money(3)), ValueError("short by", Money(3))], ids=str)
def test_an_error_containing_an_unserializable_object_keeps_its_message(error):
    assert str(recorded(error)) == str(recorded(recorded(error))) == str(error)


@pytest.mark.parametrize("name", ["Authorization", "_cookies"])
def test_a_stored_error_omits_the_credentials_of_a_client_object_attached_to_it(name):
    error = ValueError("refused")
    error.client = Client(name, {"session": "hunter2"} if name == "_cookies" else "hunter2")
    assert "hunter2" not in json.dumps(json.loads(encode_error(error))["whole"])


@pytest.mark.parametrize("pair", [tuple, list])
def test_a_stored_error_masks_the_value_of_an_authorization_header(pair):
    error = ValueError("refused")
    error.headers = [pair(["Authorization", "Bearer hunter2"]), pair(["Accept", "*/*"])]
    assert recorded(error).headers == [pair(["Authorization", "********~masked~"]), pair(["Accept", "*/*"])]


def test_a_stored_error_keeps_the_validation_messages_of_a_password_field():
    messages = {"password": ["This field is required.", "It is too short."]}
    assert recorded(ValueError(messages)).args == (messages,)
