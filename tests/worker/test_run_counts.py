"""How a worker names the outcomes that it counts."""

from __future__ import annotations

import pytest

from django_durable.core.run import Completed, Deferred, Failed, Waiting
from django_durable.worker.pool.slots import word_for


@pytest.mark.parametrize(
    ("outcome", "held", "word"),
    [
        (Completed("1"), True, "succeeded"),
        (Failed("e"), True, "failed"),
        (Deferred(1.0), True, "deferred"),
        (Waiting(None), True, "suspended"),
        (Completed("1"), False, "superseded"),
    ],
)
def test_each_outcome_has_a_word_for_the_log(outcome, held, word):
    assert word_for(outcome, held) == word
