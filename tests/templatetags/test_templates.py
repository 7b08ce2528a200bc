"""Rendering a run, queue or workflow in a template has no side effects and never blocks."""

import pytest
from django.template import Context, Template

from django_durable import control, step, workflow
from django_durable.models import Queue
from django_durable.testing import drain

pytestmark = pytest.mark.django_db


@step
def note():
    raise AssertionError("a template called the step")


@workflow(name="templates.double")
def double(number):
    return 2 * number


def render(text, **given):
    return Template(text).render(Context(given))


@pytest.mark.parametrize(
    "call", ["result", "cancel", "resume", "retry", "rewind", "fork", "delete", "acancel", "afork"]
)
def test_a_template_cannot_modify_a_run(call):
    run = double.enqueue(2)
    assert render("{{ run." + call + " }}", run=run) == ""
    assert control.counts() == {"ENQUEUED": 1}


def test_the_result_now_property_renders_as_none_until_the_run_succeeds():
    run = double.enqueue(2)
    assert render("{{ run.status }} {{ run.result_now }}", run=run) == "ENQUEUED None"
    drain()
    assert render("{{ run.status }} {{ run.result_now }}", run=run) == "SUCCESS 4"


def test_rendering_a_template_cannot_call_a_workflow_or_step_or_pause_a_queue():
    text = "{{ double }}{{ double.enqueue }}{{ double.start }}{{ double.call }}{{ note }}{{ queues.pause }}"
    render(text, double=double, note=note, queues=Queue.objects.all())
    assert control.counts() == {}
    assert not Queue.objects.exclude(paused_at=None).exists()
