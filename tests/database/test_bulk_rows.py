"""Rows in batches: none gets lost or changes its place, and each batch is as small as it has to be."""

from __future__ import annotations

from hypothesis import given
from hypothesis import strategies as st

from django_durable.database.bulk_rows import CHARACTERS_A_STATEMENT, ROWS_A_STATEMENT, batch_slices

sizes = st.lists(st.integers(0, 2 * CHARACTERS_A_STATEMENT))


@given(sizes)
def test_all_come_in_their_order_and_only_the_last_of_a_batch_goes_beyond_its_length(rows):
    found = [rows[batch] for batch in batch_slices(rows)]
    assert [row for batch in found for row in batch] == rows
    assert all(sum(batch[:-1]) < CHARACTERS_A_STATEMENT for batch in found)


def test_so_many_rows_are_one_batch_and_no_more():
    found = [range(batch.start, batch.stop) for batch in batch_slices([0] * (ROWS_A_STATEMENT + 1))]
    assert [len(batch) for batch in found] == [ROWS_A_STATEMENT, 1]
