"""OpenTelemetry tracing, from the code that enqueues a run to each of its steps.

Enable it with DURABLE = {"CONTEXT": ["django_durable.tracing.TraceContext"]}. The project configures the SDK
and its exporter, as it would for any other library.

The spans are named "enqueue <workflow>", "run <workflow>" and "step <step>". Besides the messaging
attributes, they have `durable.workflow`, `durable.attempt`, `durable.step` and `durable.step_number` where
these apply. `durable.left_by` says what ended an execution early if it was not a failure, such as
"Suspended". A failure sets the span's status and `error.type`, and its message goes through
DURABLE["REDACT"].
"""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import Any

from opentelemetry import trace
from opentelemetry.context import Context, attach, detach
from opentelemetry.propagate import extract
from opentelemetry.trace import Span, SpanKind, StatusCode

from django_durable.exceptions import ControlFlow, Fail
from django_durable.instrumentation import capture_trace
from django_durable.payloads.errors import describe, summary
from django_durable.payloads.redaction import redacted_failure
from django_durable.workflows.runtime.context import StepContext, enclosing_workflow, step_here
from django_durable.workflows.runtime.hooks import around_steps

# OpenTelemetry's attributes for message queues. The second is the former name of the first.
SYSTEM = {"messaging.system.name": "django_durable", "messaging.system": "django_durable"}
OPERATION_TYPE = "messaging.operation.type"
OPERATION_NAME = "messaging.operation.name"
SENDS = {**SYSTEM, OPERATION_TYPE: "send", OPERATION_NAME: "enqueue"}
PROCESSES = {**SYSTEM, OPERATION_TYPE: "process", OPERATION_NAME: "run"}


class TraceContext:
    """Continues the OpenTelemetry trace of the code that enqueued a run. List it in `DURABLE["CONTEXT"]`.

    One instance serves the whole process.
    """

    def __init__(self) -> None:
        self._tracer = trace.get_tracer("django_durable")
        around_steps.append(self._step)

    @contextmanager
    def around_enqueue(self, name: str, queue: str, ids: list[str]) -> Iterator[None]:
        """Wrap an enqueue in a span, which is the parent of the run's spans. The enqueue fills in `ids`."""
        attributes = {**SENDS, "messaging.destination.name": queue, "durable.workflow": name}
        with self._span(f"enqueue {name}", SpanKind.PRODUCER, attributes) as span:
            yield
            if len(ids) == 1:
                span.set_attribute("messaging.message.id", ids[0])
            else:
                span.set_attribute("messaging.batch.message_count", len(ids))

    def capture(self) -> dict[str, str]:
        return capture_trace()

    @contextmanager
    def restored(self, value: dict[str, str]) -> Iterator[None]:
        """Wrap one execution of a workflow function in a span, as part of the trace that enqueued the run.

        A run that is suspended gets a new span each time it resumes.
        """
        caller = extract(value, Context())  # Without propagators, this returns the context that it is given.
        if step_here.get() is not None:
            # The process of an isolated step needs the baggage, but no new span: the worker has already
            # opened the run's span.
            with _use_context(trace.set_span_in_context(trace.get_current_span(), caller)):
                yield
            return
        context = enclosing_workflow()
        if context is None or context.is_dry_run:
            yield
            return
        run = context.run
        attributes = {
            **PROCESSES,
            "messaging.destination.name": run.queue,
            "messaging.message.id": run.id,
            "durable.workflow": run.name,
            "durable.attempt": run.attempt + 1,
        }
        with _use_context(caller), self._span(f"run {run.name}", SpanKind.CONSUMER, attributes):
            yield

    def _step(self, step: StepContext) -> AbstractContextManager[Any]:
        attributes: dict[str, Any] = {"durable.step": step.name, "durable.attempt": step.attempt}
        if step.workflow_id is not None:
            attributes |= {"messaging.message.id": step.workflow_id, "durable.step_number": step.number}
        return self._span(f"step {step.name}", SpanKind.INTERNAL, attributes)

    @contextmanager
    def _span(self, name: str, kind: SpanKind, attributes: dict[str, Any]) -> Iterator[Span]:
        with self._tracer.start_as_current_span(
            name, kind=kind, attributes=attributes, record_exception=False, set_status_on_exception=False
        ) as span:
            try:
                yield span
            except BaseException as error:
                _record_error(span, error, attributes.get("durable.workflow"))
                raise


@contextmanager
def _use_context(context: Context) -> Iterator[None]:
    """Make the span and the baggage of this context the current ones."""
    token = attach(context)
    try:
        yield
    finally:
        detach(token)


def _record_error(span: Span, error: BaseException, workflow: str | None) -> None:
    if isinstance(error, ControlFlow) and not isinstance(error, Fail):
        # An exception such as Suspended isn't a failure.
        span.set_attribute("durable.left_by", type(error).__name__)
        return
    context = enclosing_workflow()
    name = workflow or ("" if context is None else context.run.name)
    kind, message, traceback = redacted_failure(summary(describe(error)), name)
    span.set_status(StatusCode.ERROR, f"{kind}: {message}")
    span.set_attribute("error.type", kind)
    attributes = {"exception.type": kind, "exception.message": message, "exception.stacktrace": traceback}
    span.add_event("exception", attributes)
