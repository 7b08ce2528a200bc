"""Pages through the list of runs without counting the table."""

from typing import TYPE_CHECKING, Any

from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.utils.functional import cached_property

from django_durable.runs.stats import Tally

if TYPE_CHECKING:
    Pages = Paginator[Any]
else:
    Pages = Paginator

# The maximum number of rows that pagination can reach. Users filter the list to find the others.
MAX_ROWS = 1_000


class BoundedPaginator(Pages):
    """A paginator that fetches the ids of up to MAX_ROWS rows once, and then counts and slices that list."""

    @cached_property
    def ids(self) -> list[str]:
        ids: list[str] = []
        for rows in self._split_by_age():
            ids += rows.values_list("pk", flat=True)[: MAX_ROWS + 1 - len(ids)]
        return ids

    def _split_by_age(self) -> list[QuerySet[Any]]:
        """Split the queryset into recent and older runs if that lets each part use its own index."""
        rows: Any = self.object_list
        if "is_recent" not in rows.query.annotations or rows.query.order_by[:1] != ("-created_at",):
            return [rows]
        # A slow search covers only recent runs and a few older ones, such as those that are unfinished. In a
        # single query, PostgreSQL might scan all runs to find the older ones.
        return [rows.filter(is_recent=True), rows.filter(at_any_age=True, is_recent=False)]

    @cached_property
    def tally(self) -> Tally:
        return Tally.capped(len(self.ids), MAX_ROWS)

    @cached_property
    def count(self) -> int:
        return self.tally.number
