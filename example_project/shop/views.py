"""The shop's views. They only enqueue orders and imports, and leave the work to the workers."""

from typing import Any

from django.contrib import messages
from django.core.paginator import Page, Paginator
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from django_durable.run_progress import progress_of
from shop import catalogue, gateway, orders, progress
from shop.forms import BuyForm, OnceForm, QuestionForm
from shop.models import CatalogueImport, Order, Product


@require_GET
def home(request: HttpRequest) -> HttpResponse:
    """List or search the products, with the featured ones first."""
    query = request.GET.get("q", "").replace("\0", "").strip()[:100]
    products = Product.objects.matching(query).featured_first().select_related("stock")
    return render(request, "shop/home.html", {"query": query, "page": _paginate(request, products, 24)})


@require_http_methods(["GET", "POST"])
def product_detail(request: HttpRequest, sku: str) -> HttpResponse:
    """Show a product and its checkout form."""
    product = get_object_or_404(Product.objects.select_related("stock"), sku=sku)
    form = BuyForm(request.POST or None, label_suffix="")
    if request.method == "POST" and form.is_valid():
        data = form.cleaned_data
        basket = [(product, data["quantity"])]
        return redirect(orders.place_order(data["email"], data["card"], basket, form.submission))
    return render(request, "shop/product.html", {"product": product, "form": form})


@require_GET
def order_list(request: HttpRequest) -> HttpResponse:
    """List the orders, newest first."""
    queryset = Order.objects.prefetch_related("lines__product")
    return render(request, "shop/orders.html", {"page": _paginate(request, queryset, 25)})


@never_cache
@require_GET
def order_detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show an order and its progress."""
    order = get_object_or_404(Order.objects.prefetch_related("lines__product", "shipments"), pk=pk)
    return render(
        request,
        "shop/order.html",
        {
            "order": order,
            "progress": progress.get_order_progress(order),
            "refund": gateway.find_refund(order.number),
            "questions": progress.list_questions(order),
            "resend_form": OnceForm(auto_id=False),
            "question_form": QuestionForm(),
        },
    )


@require_POST
def resend_confirmation(request: HttpRequest, pk: int) -> HttpResponse:
    """Enqueue another copy of an order's confirmation email."""
    order, form = get_object_or_404(Order, pk=pk), OnceForm(request.POST)
    if order.state == Order.State.PLACED:
        messages.error(request, "We will email you as soon as the order is complete.")
    elif form.is_valid():
        orders.resend_confirmation(order, form.submission)
        messages.success(request, f"We will send the email to {order.masked_email} again.")
    return redirect(order)


@never_cache
@require_GET
def order_progress(request: HttpRequest, pk: int) -> JsonResponse:
    """Return the progress that the order's page polls for."""
    return JsonResponse(progress.get_order_progress(get_object_or_404(Order, pk=pk)).as_json())


@never_cache
@require_http_methods(["GET", "POST"])
def import_list(request: HttpRequest) -> HttpResponse:
    """List the catalogue imports, or start a new one."""
    if request.method == "POST" and (form := OnceForm(request.POST)).is_valid():
        return redirect(orders.start_import(submission=form.submission))
    context = {
        "form": OnceForm(),
        "source": catalogue.SOURCE,
        "release": catalogue.release(),
        "rows": len(catalogue.rows()),
        "page": _paginate(request, CatalogueImport.objects.all(), 10),
    }
    return render(request, "shop/imports.html", context)


@never_cache
@require_GET
def import_detail(request: HttpRequest, pk: int) -> HttpResponse:
    """Show an import and its progress bar."""
    catalogue_import = get_object_or_404(CatalogueImport, pk=pk)
    run = progress_of(catalogue_import.workflow_id)
    return render(request, "shop/import.html", {"import": catalogue_import, "run": run})


def _paginate(request: HttpRequest, queryset: QuerySet[Any], size: int) -> Page[Any]:
    return Paginator(queryset, size).get_page(request.GET.get("page"))
