"""The recorded duration of a step includes only the time spent in its attempts."""

from types import SimpleNamespace

from django_durable import step, workflow
from django_durable.models import StepOutput
from django_durable.payloads import serializer
from django_durable.workflows.steps import attempts


def test_the_duration_of_a_step_leaves_out_the_encoding_of_its_result(drain, monkeypatch):
    spent, encode = [], serializer.encode

    def encode_slowly(*args):
        spent.append(600)
        return encode(*args)

    @step
    def work():
        spent.append(60)

    @workflow(name="durations.body")
    def body():
        work()

    monkeypatch.setattr(attempts, "time", SimpleNamespace(monotonic=lambda: sum(spent)))
    monkeypatch.setattr(serializer, "encode", encode_slowly)
    body.enqueue()
    drain()
    row = StepOutput.objects.get()
    assert round((row.completed_at - row.started_at).total_seconds()) == 60
