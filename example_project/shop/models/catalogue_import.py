"""Bulk imports of the public catalogue file."""

from django.db import models
from django.urls import reverse


class CatalogueImport(models.Model):
    """An import of the catalogue, which the `import_catalogue` workflow performs in chunks."""

    version = models.CharField(max_length=20, help_text="Release of the data file.")
    rows_total = models.PositiveIntegerField()
    rows_done = models.PositiveIntegerField(default=0)
    chunk_size = models.PositiveIntegerField(default=500)
    created_at = models.DateTimeField(auto_now_add=True)
    finished_at = models.DateTimeField(null=True, blank=True)
    submission = models.UUIDField(null=True, unique=True, editable=False)  # See shop.forms.OnceForm.

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return f"Import {self.pk} of {self.version}"

    def get_absolute_url(self) -> str:
        return reverse("shop:import", args=[self.pk])

    @property
    def workflow_id(self) -> str:
        return f"import-{self.pk}"

    @property
    def percent(self) -> int:
        return 100 * self.rows_done // max(self.rows_total, 1)

    @property
    def chunks(self) -> list[range]:
        """The range of row numbers for each step."""
        size = self.chunk_size
        return [range(start, min(start + size, self.rows_total)) for start in range(0, self.rows_total, size)]


class ImportedRow(models.Model):
    """A row that an import has processed.

    There is deliberately no unique constraint, so that the demo can detect a chunk that was imported twice.
    """

    catalogue_import = models.ForeignKey(CatalogueImport, models.CASCADE, related_name="rows")
    line = models.PositiveIntegerField()
    sku = models.CharField(max_length=8)

    def __str__(self) -> str:
        return f"{self.line}: {self.sku}"
