import os

import sentry_sdk
from django.apps import AppConfig
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor


class ShopConfig(AppConfig):
    name = "tests.system.production_stack.production.shop"

    def ready(self):
        """Set up Sentry, with its default integrations, and OpenTelemetry in every process."""
        address = os.environ["RECEIVER_ADDRESS"]
        sentry_sdk.init(dsn=f"http://key@{address}/1")
        provider = TracerProvider()
        exporter = OTLPSpanExporter(f"http://{address}/v1/traces")
        provider.add_span_processor(
            BatchSpanProcessor(exporter, max_queue_size=100_000, schedule_delay_millis=500)
        )
        trace.set_tracer_provider(provider)
