"""Creates and updates products from the catalogue."""

from collections.abc import Iterable

from django.db.models import F
from django.db.models.functions import Now

from shop import catalogue, warehouse
from shop.models import CatalogueImport, ImportedRow, Product

# The price is left out, so that an import doesn't overwrite the shop's changes.
UPDATED_FIELDS = [field for field in catalogue.Row._fields if field != "sku"]


class CatalogueChanged(Exception):
    """The installed version of the catalogue has changed since the import started."""


def save_products(rows: Iterable[catalogue.Row]) -> None:
    """Create or update a product for each row."""
    Product.objects.bulk_create(
        [Product(**row._asdict(), price=row.price) for row in sorted(rows)],  # Sorted to avoid deadlocks.
        update_conflicts=True,
        unique_fields=["sku"],
        update_fields=UPDATED_FIELDS,
    )


def import_rows(catalogue_import: CatalogueImport, chunk: range) -> int:
    """Import a chunk of the catalogue, and return its number of rows. Call this inside a transaction."""
    if catalogue.release() != catalogue_import.version:
        raise CatalogueChanged(
            f"Import {catalogue_import.pk} started with {catalogue.SOURCE} {catalogue_import.version},"
            f" but {catalogue.release()} is now installed. Start a new import."
        )
    rows = catalogue.rows()[chunk.start : chunk.stop]
    save_products(rows)
    ImportedRow.objects.bulk_create(
        ImportedRow(catalogue_import=catalogue_import, line=line, sku=row.sku)
        for line, row in zip(chunk, rows, strict=True)
    )
    CatalogueImport.objects.filter(pk=catalogue_import.pk).update(rows_done=F("rows_done") + len(rows))
    return len(rows)


def finish(catalogue_import: CatalogueImport) -> None:
    """Mark the import as finished."""
    CatalogueImport.objects.filter(pk=catalogue_import.pk).update(finished_at=Now())


def stock_featured(minimum: int) -> list[Product]:
    """Create the featured products, restock each to at least `minimum`, and return them."""
    rows = catalogue.featured_rows()
    save_products(rows)
    for position, row in enumerate(rows, start=1):
        Product.objects.filter(sku=row.sku).update(window=position)
    products = list(Product.objects.filter(window__isnull=False).select_related("stock").order_by("window"))
    for product in products:
        missing = minimum - (product.stock.on_hand if hasattr(product, "stock") else 0)
        if missing > 0:
            warehouse.receive(product, missing)
    return products
