"""Exceptions and models of popular libraries are restored intact. Each test needs its library."""

from email.message import Message
from importlib import import_module
from io import BytesIO
from typing import Any
from urllib.error import HTTPError

import pytest

from django_durable import json_serializer, register_exception
from django_durable.core import observed_calls
from django_durable.exceptions import PayloadUnreadable
from django_durable.payloads.errors import Purpose, describe, restore


def again(error: BaseException) -> Any:
    return restore(describe(error), Purpose.CATCH)


def provoked(call, *args, **kwargs):
    with pytest.raises(Exception) as raised:  # noqa: PT011 - its kind is what is tested
        call(*args, **kwargs)
    return raised.value


@pytest.mark.parametrize("number", ["x", 3, 4])
def test_a_pydantic_validation_error_is_restored_with_its_errors(number):
    pydantic = pytest.importorskip("pydantic")
    core = import_module("pydantic_core")

    def check(value):
        if value == 3:
            raise ValueError("three")
        if value == 4:
            raise core.PydanticCustomError("even", "{n} is even", {"n": value})
        return value

    adapter = pydantic.TypeAdapter(
        core.core_schema.no_info_after_validator_function(check, core.core_schema.int_schema())
    )
    error = provoked(adapter.validate_python, number)
    back = again(error)
    assert type(back) is pydantic.ValidationError
    assert (str(back), repr(back.errors())) == (str(error), repr(error.errors()))


def test_a_validation_error_of_rest_framework_keeps_its_detail():
    serializers = pytest.importorskip("rest_framework.serializers")

    class Line(serializers.Serializer):
        quantity = serializers.IntegerField()

    error = provoked(Line(data={}).is_valid, raise_exception=True)
    back = again(error)
    assert (back.detail, back.get_codes()) == (error.detail, {"quantity": ["required"]})


def test_an_lxml_syntax_error_is_restored_with_its_position_and_error_log():
    etree = pytest.importorskip("lxml.etree")
    error = provoked(etree.fromstring, "<a><b></a>")
    back = again(error)
    assert type(back) is etree.XMLSyntaxError
    assert (str(back), back.position, back.code) == (str(error), error.position, error.code)
    assert str(back.error_log) == str(error.error_log)
    assert back.error_log.last_error.type_name == "ERR_TAG_NAME_MISMATCH"


def test_a_jsonschema_error_is_restored_with_its_path_and_context():
    jsonschema = pytest.importorskip("jsonschema")
    schema = {"properties": {"a": {"items": {"anyOf": [{"type": "integer"}, {"type": "null"}]}}}}
    error = provoked(jsonschema.validate, {"a": [1, "x"]}, schema)
    back = again(error)
    assert (str(back), back.json_path, back.validator) == (str(error), "$.a[1]", "anyOf")
    assert [part.parent is back for part in back.context] == [True, True]
    assert str(jsonschema.exceptions.best_match([back])) == str(jsonschema.exceptions.best_match([error]))


def test_a_grpc_error_is_restored_with_its_code_details_and_metadata():
    grpc = pytest.importorskip("grpc")
    import_module("grpc._channel")
    state = grpc._channel._RPCState((), (), (("retry", "no"),), grpc.StatusCode.NOT_FOUND, "no such order")
    back = again(grpc._channel._InactiveRpcError(state))
    assert isinstance(back, grpc.RpcError)
    assert (back.code(), back.details()) == (grpc.StatusCode.NOT_FOUND, "no such order")
    assert back.trailing_metadata() == (("retry", "no"),)


def test_a_restored_botocore_error_matches_the_exception_class_of_a_newly_created_client(tmp_path):
    botocore = pytest.importorskip("botocore")

    def client():
        keys = {"aws_access_key_id": "a", "aws_secret_access_key": "b"}
        return (
            import_module("botocore.session").Session().create_client("s3", region_name="eu-west-1", **keys)
        )

    response = {"Error": {"Code": "NoSuchKey", "Message": "gone"}}
    text = describe(client().exceptions.NoSuchKey(response, "GetObject"))
    fresh = client()  # whose classes are made only when they are asked for
    back = restore(text, Purpose.CATCH)
    observed_calls.start()
    assert isinstance(back, client().exceptions.NoSuchKey)  # as if the `except` clause created its client
    assert isinstance(back, fresh.exceptions.NoSuchKey)
    assert isinstance(back, botocore.exceptions.ClientError)
    assert (back.response, back.operation_name) == (response, "GetObject")


class Sealed(Exception):
    """Stands for a class written in C: it keeps its value where nobody can set it."""

    __slots__ = ()
    values: dict[int, Any] = {}

    def __init__(self, value: Any) -> None:
        self.values[id(self)] = value

    @property
    def value(self) -> Any:
        return self.values.get(id(self))


def test_a_urllib_http_error_is_restored_with_its_body_and_with_cookies_masked():
    headers = Message()
    headers["Retry-After"], headers["Set-Cookie"] = "5", "session=secret"
    first = again(HTTPError("http://shop.example", 503, "busy", headers, BytesIO(b"later")))
    back = again(first)
    assert (type(back), back.code, back.reason, back.url) == (HTTPError, 503, "busy", "http://shop.example")
    assert (back.headers["retry-after"], back.headers["Set-Cookie"]) == ("5", "********~masked~")
    assert (first.read(), back.read()) == (b"later", b"later")


def test_a_project_can_register_a_custom_exception_class():
    register_exception(Sealed, lambda error: error.value, Sealed)
    assert again(Sealed([1, 2])).value == [1, 2]
    assert again(ValueError(Sealed("held"))).args[0].value == "held"


def test_a_new_required_field_of_an_sdks_model_is_none(monkeypatch):
    types = pytest.importorskip("openai.types")
    with monkeypatch.context() as older_release:
        older_release.delitem(types.CompletionUsage.model_fields, "prompt_tokens")
        text = json_serializer.dumps(types.CompletionUsage.construct(completion_tokens=3, total_tokens=7))
    assert 'prompt_tokens"' not in text
    usage = json_serializer.loads(text)
    assert (usage.prompt_tokens, usage.total_tokens) == (None, 7)


def test_a_projects_model_on_an_sdks_base_class_needs_a_default_for_a_new_field(monkeypatch):
    openai = pytest.importorskip("openai")
    create_model = import_module("pydantic").create_model

    def deploy(**fields):
        model = create_model("Quote", __base__=openai.BaseModel, __module__=__name__, **fields)
        monkeypatch.setitem(globals(), "Quote", model)
        return model

    text = json_serializer.dumps(deploy(price=int)(price=5))
    deploy(price=int, tax=int)
    with pytest.raises(PayloadUnreadable, match="'tax'"):
        json_serializer.loads(text)
