"""One OpenTelemetry trace covers the request, the enqueue and each step."""

from datetime import timedelta

import pytest

from django_durable import gather, sleep, step, workflow
from django_durable.exceptions import Deduplicated
from django_durable.runs import caller_context
from django_durable.testing import drain, shift
from django_durable.workflows.runtime.hooks import around_steps
from tests.testapp.workflows import echo

baggage = pytest.importorskip("opentelemetry.baggage")
context = pytest.importorskip("opentelemetry.context")
trace = pytest.importorskip("opentelemetry.trace")
memory = pytest.importorskip("opentelemetry.sdk.trace.export.in_memory_span_exporter")
sdk = pytest.importorskip("opentelemetry.sdk.trace")

pytestmark = pytest.mark.django_db
EXPORTER = memory.InMemorySpanExporter()


@pytest.fixture(scope="module")
def provider():
    provider = sdk.TracerProvider()
    provider.add_span_processor(sdk.export.SimpleSpanProcessor(EXPORTER))
    return provider


@pytest.fixture(autouse=True)
def tracing(settings, monkeypatch, provider):
    monkeypatch.setattr(trace, "get_tracer", provider.get_tracer)
    settings.DURABLE = {"CONTEXT": ["django_durable.tracing.TraceContext"]}
    EXPORTER.clear()
    yield
    around_steps.clear()
    caller_context._load_hook.cache_clear()


def spans():
    return {span.name: span for span in EXPORTER.get_finished_spans()}


def parents():
    """The name of each span's parent, by its own."""
    names = {span.context.span_id: span.name for span in EXPORTER.get_finished_spans()}
    return {name: span.parent and names[span.parent.span_id] for name, span in spans().items()}


def test_one_trace_links_the_request_the_enqueue_and_each_step(provider):
    tracer = provider.get_tracer("shop")

    @step
    def charge():
        with tracer.start_as_current_span("POST /payments"):
            return 1

    @workflow(name="traced.fulfil")
    def fulfil():
        return charge()

    with tracer.start_as_current_span("POST /orders"):
        run = fulfil.enqueue()
    drain()
    assert parents() == {
        "POST /orders": None,
        "enqueue traced.fulfil": "POST /orders",
        "run traced.fulfil": "enqueue traced.fulfil",
        f"step {charge.name}": "run traced.fulfil",
        "POST /payments": f"step {charge.name}",
    }
    facts = spans()["run traced.fulfil"].attributes
    assert facts["messaging.message.id"] == run.id
    assert facts["messaging.destination.name"] == "default"
    assert facts["messaging.system.name"] == facts["messaging.system"] == "django_durable"
    assert facts["durable.attempt"] == 1


def test_a_child_belongs_to_the_trace_of_its_parent():
    @workflow(name="traced.child")
    async def child():
        return 1

    @workflow(name="traced.parent")
    def parent():
        return gather(child.enqueue(), child.enqueue())

    parent.enqueue()
    drain()
    assert parents()["run traced.child"] == "enqueue traced.child"
    assert parents()["enqueue traced.child"] == "run traced.parent"


def test_a_run_that_waited_has_a_span_for_each_execution_and_none_for_recorded_steps():
    @step
    def once():
        return 1

    @workflow(name="traced.nap")
    def nap():
        once()
        sleep(timedelta(hours=1))

    nap.enqueue()
    drain()
    shift(timedelta(hours=2))
    drain()
    first, second = (span for span in EXPORTER.get_finished_spans() if span.name == "run traced.nap")
    assert first.attributes["durable.left_by"] == "Suspended"
    assert first.status.is_unset
    assert "durable.left_by" not in second.attributes
    assert len([span for span in EXPORTER.get_finished_spans() if span.name.startswith("step ")]) == 1


@pytest.mark.parametrize("redact", [None, "tests.test_tracing.hide"])
def test_a_failure_marks_its_spans_as_errors_and_respects_the_redact_setting(settings, redact):
    @step
    def charge():
        raise LookupError("password sesame")

    @workflow(name="traced.fails")
    def fails():
        charge()

    settings.DURABLE = {**settings.DURABLE, "REDACT": redact}
    fails.enqueue()
    drain()
    for name in (f"step {charge.name}", "run traced.fails"):
        span = spans()[name]
        [event] = span.events
        assert not span.status.is_ok
        assert event.attributes["exception.type"].endswith("LookupError")
        assert ("sesame" in span.to_json()) is (redact is None)


def hide(value, **_):
    return "hidden"


def test_opentelemetry_baggage_reaches_only_the_steps_of_the_run_it_was_enqueued_with():
    @step
    def read_customer():
        return baggage.get_baggage("customer")

    @workflow(name="traced.baggage")
    def traced():
        return read_customer()

    token = context.attach(baggage.set_baggage("customer", "7"))
    with_baggage = traced.enqueue()
    context.detach(token)
    without = traced.enqueue()
    drain()
    assert (with_baggage.result(), without.result()) == ("7", None)
    assert spans()["run traced.baggage"].attributes["messaging.operation.name"] == "run"


def test_a_run_succeeds_in_a_trace_of_its_own_without_propagators(monkeypatch):
    from opentelemetry.propagators.composite import CompositePropagator

    # This is what OTEL_PROPAGATORS=none selects.
    monkeypatch.setattr("opentelemetry.propagate._HTTP_TEXT_FORMAT", CompositePropagator([]))
    run = echo.enqueue(1)
    drain()
    assert run.result() == 1
    assert parents()[f"run {echo.name}"] is None


def test_an_enqueue_that_is_rejected_or_finds_a_duplicate_has_a_span():
    run = echo.using(deduplication_id="key").enqueue()
    echo.using(deduplication_id="key", on_duplicate="return_existing").enqueue()
    with pytest.raises(Deduplicated):
        echo.using(deduplication_id="key").enqueue()
    echo.enqueue_many([((), {})] * 2)
    first, found, rejected, many = (span.attributes for span in EXPORTER.get_finished_spans())
    assert first["messaging.message.id"] == found["messaging.message.id"] == run.id
    assert rejected["error.type"].endswith("Deduplicated")
    assert many["messaging.batch.message_count"] == 2


def test_the_parent_of_a_run_that_later_calls_have_joined_is_exported():
    for number in range(2):
        echo.debounce("key", 1).enqueue(number)
        echo.using(deduplication_id="key", on_duplicate="follow").enqueue(number)
    shift(2)
    drain()
    assert parents()[f"run {echo.name}"] == f"enqueue {echo.name}"
    enqueues = [span for span in EXPORTER.get_finished_spans() if span.name.startswith("enqueue")]
    assert [span.status.is_ok for span in enqueues] == [True] * 4
