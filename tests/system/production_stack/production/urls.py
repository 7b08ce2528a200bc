from django.db import transaction
from django.http import JsonResponse
from django.urls import path
from opentelemetry import trace

from django_durable import asend
from django_durable.views import HealthView, MetricsView, RunView
from tests.system.production_stack.production.shop import workflows

TOKEN = "for tests only"


def place(request, kind, order):
    """Start the workflow of an order. Repeating the request is safe."""
    with trace.get_tracer("shop").start_as_current_span("request"), transaction.atomic():
        run = getattr(workflows, kind).using(id=order).enqueue(order)
    return JsonResponse({"id": run.id})


async def approve(request, order):
    await asend(order, True, "approval", idempotency_key="approval")
    return JsonResponse({})


urlpatterns = [
    path("place/<kind>/<order>", place),
    path("approve/<order>", approve),
    path("runs/<run_id>", RunView.as_view(may_see=lambda request, run_id: True)),
    path("health", HealthView.as_view(token=TOKEN)),
    path("metrics", MetricsView.as_view(token=TOKEN)),
]
