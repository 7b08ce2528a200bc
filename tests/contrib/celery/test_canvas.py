"""Chains, groups, chords and links, also when workers crash and operators retry."""

from datetime import timedelta

import pytest
from celery import chord, group
from celery.exceptions import ChordError
from django.db.models.signals import post_init
from django.utils import timezone

from django_durable import control
from django_durable.testing import drain
from tests.contrib.celery.project import (
    add,
    calls,
    double_later,
    echo,
    fail,
    needs_repair,
    replace_with,
    total,
)
from tests.support.crashes import die

pytestmark = pytest.mark.rotating

CANVASES = {
    "chain": (lambda: add.s(1, 1) | add.s(1) | echo.s(), [3]),
    "chain to a group": (lambda: add.s(1, 1) | group(echo.s(), echo.s()), [2, 2]),
    "chord": (lambda: chord([add.s(1, 1), add.s(2, 2)], total.s()), [[2, 4]]),
    "chain to a chord": (lambda: add.s(1, 1) | chord([add.s(1), add.s(2)], total.s()), [[3, 4]]),
    "link": (lambda: add.s(1, 1).set(link=[echo.s()]), [2]),
    "two links": (lambda: add.s(1, 1).set(link=[echo.s(), echo.s()]), [2, 2]),
    "link to a group": (lambda: add.s(1, 1).set(link=[group(echo.s(), echo.s())]), [2, 2]),
    "link to a chain": (lambda: add.s(1, 1).set(link=[add.s(1) | echo.s()]), [3]),
    "errback": (lambda: fail.s().on_error(echo.si("failed")), ["failed"]),
    "replace": (lambda: double_later.s(4) | echo.s(), [8]),
    "replace with a chain": (lambda: replace_with.s(add.s(1, 1) | add.s(1)) | echo.s(), [3]),
    "replace with a group": (lambda: replace_with.s(group(echo.s(1), echo.s(1))) | total.s(), [1, 1, [1, 1]]),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", CANVASES)
def test_the_next_canvas_task_is_sent_once_even_if_the_previous_task_crashes(name, monkeypatch):
    from django_durable.contrib.celery.executing import attempts

    trace, crashed = attempts._trace, set()

    def trace_and_crash_once(task, request):
        ending = trace(task, request)
        if task.name not in ("echo", "total") and (task.name, request["id"]) not in crashed:
            crashed.add((task.name, request["id"]))
            die()
        return ending

    monkeypatch.setattr(attempts, "_trace", trace_and_crash_once)
    build, expected = CANVASES[name]
    build().delay()
    drain()
    assert crashed
    assert calls == expected


def test_a_chord_callback_gets_all_results_in_order_even_if_a_member_sets_ignore_result():
    header = [add.s(1, 0).set(priority=1), add.s(2, 0).set(priority=9, ignore_result=True)]
    result = chord(header, total.s()).delay()
    drain()
    assert (result.get(), calls) == (3, [[1, 2]])


def test_retrying_a_failed_member_completes_its_chord(app):
    result = chord([add.s(1, 1), needs_repair.s(5)], total.s()).delay()
    drain()
    assert isinstance(result.result, ChordError)
    calls.append("repaired")
    control.retry(result.parent.results[1].id)
    drain()
    assert app.AsyncResult(result.id).get() == 7


def test_a_chord_reports_one_failure_however_often_its_members_fail_again(app):
    result = chord([needs_repair.s(1), needs_repair.s(2)], total.s().on_error(echo.si("failed"))).delay()
    first, second = (each.id for each in result.parent.results)
    drain()
    control.retry([first, second])
    drain()
    assert calls == ["failed"]
    calls.append("repaired")
    for member, state in [(second, "FAILURE"), (first, "SUCCESS")]:
        control.retry(member)
        drain()
        assert app.AsyncResult(result.id).state == state
    assert calls == ["failed", "repaired", [1, 2]]


@pytest.mark.parametrize("size", [10, pytest.param(100, marks=pytest.mark.slow)])
def test_a_retried_chord_loads_each_member_a_few_times(app, size):
    from django_durable.contrib.celery.models import ChordMember

    def count(**_):
        loaded.append(1)

    loaded = []
    result = chord([needs_repair.s(1) for _ in range(size)], total.s()).delay()
    post_init.connect(count, ChordMember)
    try:
        drain()
        calls.append("repaired")
        control.retry([each.id for each in result.parent.results])
        drain()
    finally:
        post_init.disconnect(count, ChordMember)
    assert app.AsyncResult(result.id).get() == size
    assert len(loaded) <= 4 * size


def test_retrying_a_failed_task_continues_its_chain(app):
    result = (needs_repair.s(5) | add.s(1)).delay()
    drain()
    assert result.state == "FAILURE"
    calls.append("repaired")
    control.retry(result.parent.id)
    drain()
    assert app.AsyncResult(result.id).get() == 6


def test_a_cancelled_member_fails_its_chord():
    result = chord([add.s(1, 1), add.s(2, 2)], total.s()).delay()
    control.cancel(result.parent.results[0].id)
    drain()
    assert (type(result.result), calls) == (ChordError, [])


@pytest.mark.django_db(transaction=True)
def test_replacing_a_task_inside_an_atomic_block_fails_the_task():
    result = double_later.delay(1, in_transaction=True)
    drain()
    with pytest.raises(RuntimeError, match="outside atomic"):
        result.get()


def test_the_result_chord_expires_setting_decides_how_long_a_finished_chord_is_stored(new_app):
    from django_durable.contrib.celery.models import Chord

    app = new_app(result_chord_expires=3600)
    result = chord([app.signature("add", (1, 1))], app.signature("total"), app=app).delay()
    drain()
    assert result.get() == 2
    assert timedelta(minutes=30) < Chord.objects.get().expires_at - timezone.now() <= timedelta(hours=1)
