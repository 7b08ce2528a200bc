import re
from typing import TYPE_CHECKING

from django.contrib import admin
from django.db.models import Model, QuerySet
from django.http import HttpRequest

from django_durable.admin import RunsPanel, batch_action
from shop.models import (
    BodyRun,
    CatalogueImport,
    Order,
    OrderLine,
    Payment,
    Product,
    Shipment,
    Stock,
    StockMovement,
)
from shop.workflows import raise_prices

if TYPE_CHECKING:
    Admin = admin.ModelAdmin[Model]
    Inline = admin.TabularInline[OrderLine, Order]
else:
    Admin, Inline = admin.ModelAdmin, admin.TabularInline


class ReadOnlyAdmin(Admin):
    """A base class for models that only workflows should change."""

    def has_add_permission(self, request: HttpRequest) -> bool:
        return False

    def has_change_permission(self, request: HttpRequest, obj: object = None) -> bool:
        return False

    def has_delete_permission(self, request: HttpRequest, obj: object = None) -> bool:
        return False


@admin.register(Product)
class ProductAdmin(Admin):
    list_display = ["code", "name", "city", "country", "price", "window"]
    list_filter = [("window", admin.EmptyFieldListFilter), ("iata", admin.EmptyFieldListFilter)]
    search_fields = ["=sku", "=iata", "name", "city"]
    show_full_result_count = False
    actions = [batch_action(raise_prices, description="Raise the prices of selected products by a tenth")]


class OrderLineInline(Inline):
    model = OrderLine
    extra = 0
    raw_id_fields = ["product"]


@admin.register(Order)
class OrderAdmin(RunsPanel, ReadOnlyAdmin):
    list_display = ["number", "email", "state", "total", "created_at"]
    list_filter = ["state", "card"]
    search_fields = ["=id", "email"]
    search_help_text = "An order number, such as W-00045, or an email address."
    inlines = [OrderLineInline]

    def get_search_results(
        self, request: HttpRequest, queryset: QuerySet[Model], search_term: str
    ) -> tuple[QuerySet[Model], bool]:
        """Accept the number that the customer sees in place of the primary key."""
        if number := re.fullmatch(r"(?:order\s+)?W-?(\d{1,18})\.?", search_term.strip(), re.IGNORECASE):
            return queryset.filter(pk=int(number[1])), False
        return super().get_search_results(request, queryset, search_term)

    def has_delete_permission(self, request: HttpRequest, obj: object = None) -> bool:
        """Deleting an order cancels its runs. One that has shipped is protected by its shipment."""
        return request.user.has_perm("shop.delete_order")


@admin.register(Stock)
class StockAdmin(ReadOnlyAdmin):
    list_display = ["product", "on_hand"]
    list_select_related = ["product"]


@admin.register(StockMovement)
class StockMovementAdmin(ReadOnlyAdmin):
    list_display = ["created_at", "product", "quantity", "reason", "order"]
    list_filter = ["reason"]
    list_select_related = ["product", "order"]


@admin.register(Payment)
class PaymentAdmin(ReadOnlyAdmin):
    list_display = ["reference", "order_number", "amount", "requests", "created_at"]
    search_fields = ["=order_number"]


@admin.register(Shipment)
class ShipmentAdmin(ReadOnlyAdmin):
    list_display = ["tracking_number", "order", "payment_reference", "created_at"]
    list_select_related = ["order"]


@admin.register(CatalogueImport)
class CatalogueImportAdmin(ReadOnlyAdmin):
    list_display = ["pk", "version", "rows_done", "rows_total", "created_at", "finished_at"]


@admin.register(BodyRun)
class BodyRunAdmin(ReadOnlyAdmin):
    list_display = ["began_at", "workflow_id", "step", "part", "pid"]
    search_fields = ["=workflow_id"]
    list_filter = ["step"]
