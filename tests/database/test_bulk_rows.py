"""Bulk writes are split into batches of limited size, and keep their rows' order and values."""

from hypothesis import given
from hypothesis import strategies as st
from psycopg import adapters
from psycopg.adapt import Transformer
from psycopg.pq import Format

from django_durable.database.statements import (
    CHARACTERS_PER_STATEMENT,
    ROWS_PER_STATEMENT,
    batch_slices,
    plain_array,
    text_array,
)

sizes = st.lists(st.integers(0, 2 * CHARACTERS_PER_STATEMENT))


@given(sizes)
def test_rows_are_split_into_batches_by_size_and_keep_their_order(rows):
    found = [rows[batch] for batch in batch_slices(rows)]
    assert [row for batch in found for row in batch] == rows
    assert all(sum(batch[:-1]) < CHARACTERS_PER_STATEMENT for batch in found)


def test_a_new_batch_starts_after_the_maximum_number_of_rows():
    found = [range(batch.start, batch.stop) for batch in batch_slices([0] * (ROWS_PER_STATEMENT + 1))]
    assert [len(batch) for batch in found] == [ROWS_PER_STATEMENT, 1]


class TestArrays:
    @given(st.lists(st.none() | st.text(st.characters(exclude_categories=["Cs"], exclude_characters="\0"))))
    def test_a_text_array_round_trips_through_postgresql(self, values):
        assert _parsed(text_array(values)) == values

    def test_numbers_in_an_array_are_not_quoted(self):
        assert plain_array([1, 2.5]) == "{1,2.5}"

    def test_an_array_distinguishes_the_string_null_from_none(self):
        assert text_array(["NULL", None, ""]) == '{"NULL",NULL,""}'


def _parsed(literal: str) -> list[str | None]:
    """As the driver reads what a server writes."""
    loader = Transformer().get_loader(adapters.types["text"].array_oid, Format.TEXT)
    return list(loader.load(literal.encode()))
