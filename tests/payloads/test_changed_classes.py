"""A stored error matches the same `except` clauses in every replay, or else its run waits."""

import json
import sys
from importlib import import_module

import pytest
from django.tasks.exceptions import InvalidTask

from django_durable import Status, arecv, control, recv, retrieve, send, step, workflow
from django_durable.exceptions import PayloadUnreadable, StepRetriesExhausted, WorkflowFailed
from django_durable.models import WorkflowStatus
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.testing import drain
from tests.testapp.models import Account, Place

SEEN = []


class QuotaError(Exception):
    pass


@step
def index():
    raise QuotaError("over the limit")


@workflow(name="classes.child")
def child():
    index()


@workflow(name="classes.sync")
def catch_in_sync_code(child_id=None):
    try:
        index() if child_id is None else retrieve(child_id).result()
    except Exception as error:
        SEEN.append(type(error).__name__)
    recv()


@workflow(name="classes.async")
async def catch_in_async_code():
    try:
        await index.acall()
    except Exception as error:
        SEEN.append(type(error).__name__)
    await arecv()


def check_waits_for_repair(run, monkeypatch):
    SEEN.clear()
    with monkeypatch.context() as deploy:
        deploy.delitem(globals(), "QuotaError")
        send(run.id, None)
        drain(raise_errors=False)
        assert (run.status, SEEN) == (Status.DELAYED, [])
        assert "keep it importable under its old name" in WorkflowStatus.objects.get(pk=run.id).error
    control.set_delay(run.id, delay=0)
    drain()
    assert (run.status, set(SEEN)) == (Status.SUCCESS, {"QuotaError"})


@pytest.mark.django_db
@pytest.mark.parametrize("flow", [catch_in_sync_code, catch_in_async_code])
def test_a_run_waits_for_the_class_of_an_error_that_it_has_caught(flow, monkeypatch):
    run = flow.enqueue()
    drain()
    with monkeypatch.context() as deploy:
        deploy.delitem(globals(), "QuotaError")
        assert "QuotaError" in control.replay(run.id).divergence
    check_waits_for_repair(run, monkeypatch)


@pytest.mark.django_db
def test_a_run_waits_for_the_class_of_an_awaited_error_but_other_callers_do_not(monkeypatch):
    failed = child.enqueue()
    drain(raise_errors=False)
    with monkeypatch.context() as deploy:
        deploy.delitem(globals(), "QuotaError")
        with pytest.raises(WorkflowFailed, match="over the limit"):
            failed.result()
    check_waits_for_repair(catch_in_sync_code.enqueue(failed.id), monkeypatch)


def caused_by(error):
    outer = ValueError()
    outer.__cause__ = error
    return outer


@pytest.mark.parametrize(
    ("wrap", "unwrap"),
    [
        (lambda error: StepRetriesExhausted("index", [error]), lambda outer: outer.errors[0]),
        (lambda error: ExceptionGroup("several", [error]), lambda outer: outer.exceptions[0]),
        (caused_by, lambda outer: outer.__cause__),
        (ValueError, lambda outer: outer.args[0]),
    ],
    ids=["listed", "member", "cause", "argument"],
)
def test_an_error_inside_another_is_imported_and_never_replaced(wrap, unwrap, tmp_path, monkeypatch):
    (tmp_path / "late_quota.py").write_text("class Late(OSError):\n    pass\n")
    monkeypatch.syspath_prepend(tmp_path)
    text = encode_error(wrap(import_module("late_quota").Late()))
    del sys.modules["late_quota"]
    assert type(unwrap(decode_error(text, in_body=True))) is sys.modules["late_quota"].Late
    del sys.modules["late_quota"].Late
    with pytest.raises(PayloadUnreadable, match="late_quota:Late"):
        decode_error(text, in_body=True)
    assert isinstance(decode_error(text), Exception)
    del sys.modules["late_quota"]


def test_a_suppressed_context_needs_no_class(monkeypatch):
    outer = KeyError("k")
    outer.__context__, outer.__suppress_context__ = QuotaError(), True
    text = encode_error(outer)
    monkeypatch.delitem(globals(), "QuotaError")
    assert type(decode_error(text, in_body=True)) is KeyError


@pytest.mark.parametrize("is_from_0_12", [False, True])
@pytest.mark.parametrize("relation", [Account.owner, Place.restaurant], ids=["forward", "reverse"])
def test_the_error_of_a_relation_is_found_before_django_has_created_it(relation, is_from_0_12, monkeypatch):
    record = json.loads(encode_error(relation.RelatedObjectDoesNotExist()))
    if is_from_0_12:
        del record["unnamed"]
    monkeypatch.delitem(vars(relation), "RelatedObjectDoesNotExist")  # as in a new process
    assert type(decode_error(json.dumps(record), in_body=True)) is relation.RelatedObjectDoesNotExist


def make_http_error():
    class HTTPError(Exception):
        pass

    return HTTPError


NotFound, Conflict = make_http_error(), make_http_error()


@pytest.mark.parametrize("kind", [NotFound, Conflict])
def test_the_classes_of_one_factory_are_told_apart_by_their_global_names(kind):
    assert type(decode_error(encode_error(kind()), in_body=True)) is kind


def test_an_error_from_a_factory_matches_every_class_of_its_name_and_of_its_bases():
    def make():
        base = type("MadeBase", (OSError,), {})
        return base, type("Made", (base,), {})

    first, second = make(), make()
    text = encode_error(first[1]())
    for _ in range(3):
        error = decode_error(text, in_body=True)
        assert all(isinstance(error, kind) for kind in (*first, *second))
        text = encode_error(error)


def test_an_error_of_the_backport_matches_both_classes_while_that_is_installed(tmp_path, monkeypatch):
    (tmp_path / "django_tasks").mkdir()
    (tmp_path / "django_tasks/__init__.py").touch()
    (tmp_path / "django_tasks/exceptions.py").write_text("class InvalidTaskError(Exception):\n    pass\n")
    path = "django_tasks.exceptions:InvalidTaskError"
    text = json.dumps({"type": path, "whole": {"class": path, "args": [], "state": {}}})
    assert isinstance(decode_error(text, in_body=True), InvalidTask)
    monkeypatch.syspath_prepend(tmp_path)
    error = decode_error(encode_error(decode_error(text, in_body=True)), in_body=True)
    assert isinstance(error, InvalidTask)
    assert isinstance(error, import_module("django_tasks.exceptions").InvalidTaskError)
    del sys.modules["django_tasks"], sys.modules["django_tasks.exceptions"]
