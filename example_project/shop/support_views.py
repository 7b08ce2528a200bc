"""The support pages, where a customer asks a question and sees the answer as it arrives."""

import json
from collections.abc import Iterator

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_GET, require_POST

from django_durable import read_stream
from django_durable.models import WorkflowStatus
from shop import orders, progress
from shop.forms import QuestionForm
from shop.models import Order


@require_POST
def ask(request: HttpRequest, pk: int) -> HttpResponse:
    """Enqueue the question for the support agent."""
    order, form = get_object_or_404(Order, pk=pk), QuestionForm(request.POST)
    if not form.is_valid():
        messages.error(request, "Please write a question of at most 500 characters.")
        return redirect(order)
    return redirect(
        "shop:question", orders.ask_support(order, form.cleaned_data["question"], form.submission)
    )


@never_cache
@require_GET
def question(request: HttpRequest, run_id: str) -> HttpResponse:
    return render(request, "shop/question.html", {"question": progress.get_question(_check_run_id(run_id))})


@never_cache
@require_GET
def events(request: HttpRequest, run_id: str) -> StreamingHttpResponse:
    """Stream the agent's progress as server-sent events, until it has answered."""
    last_id = request.headers.get("Last-Event-ID", "")  # A browser sends this when it reconnects.
    seen = int(last_id) if last_id.isdecimal() and len(last_id) < 10 else 0
    stream = _stream_events(_check_run_id(run_id), seen)
    return StreamingHttpResponse(stream, content_type="text/event-stream")


def _stream_events(run_id: str, seen: int) -> Iterator[str]:
    if not progress.get_question(run_id).apology:
        yield "event: start\ndata:\n\n"  # The page may show an apology, if the run has been resumed.
    for position, value in enumerate(read_stream(run_id, "support", seen), seen + 1):
        yield f"id: {position}\ndata: {json.dumps(value)}\n\n"
    yield f"event: end\ndata: {json.dumps(progress.get_question(run_id).apology)}\n\n"


def _check_run_id(run_id: str) -> str:
    """Return the id if it belongs to a support run, and raise Http404 otherwise."""
    if not WorkflowStatus.objects.filter(pk=run_id, name="shop.support").exists():
        raise Http404
    return run_id
