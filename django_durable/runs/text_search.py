"""Query conditions that keep PostgreSQL from returning texts which can't mention certain ids.

They split a text into words, and may match too much, so the caller has to examine what they find.
"""

from collections.abc import Iterable

from django.db.models import BooleanField, Func, Q, TextField, Value
from django.db.models.functions import Cast

from django_durable.database.statements import text_array

# In JSON, an id stands between quotes or commas. Escapes are dropped, and all spellings of a UUID are equal.
REPLACED, REPLACEMENTS, DROPPED = '",\t\n\rABCDEF', "     abcdef", "\\-"
TRANSLATION = str.maketrans(REPLACED, REPLACEMENTS, DROPPED)


class _HasAnyWord(Func):
    arity = 2  # a text, and an array of words, which PostgreSQL hashes
    output_field = BooleanField()
    arg_joiner = ", ' ')) AS word WHERE word = ANY("
    template = "EXISTS (SELECT FROM unnest(string_to_array(%(expressions)s::text[]))"


def may_mention(column: str, ids: Iterable[str]) -> Q:
    """Return a condition for the rows whose column may have one of these ids, each written as it is there."""
    words = {max(each.translate(TRANSLATION).split(" "), key=len) for each in ids}
    text = Func(
        Cast(column, TextField()), Value(REPLACED + DROPPED), Value(REPLACEMENTS), function="translate"
    )
    return Q(_HasAnyWord(text, Value(text_array(words))))
