"""Recognizes SQL whose effect on a session outlives the transaction.

Only the text is read, so a change that a stored function or procedure makes is not seen.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

_STATEMENT = re.compile(
    r"""
    \s*(?:
        set\b(?!\s*(?:local|constraints|transaction)\s)
        | (?:reset|listen|prepare|discard|load|do)\b
        | create\s+(?:or\s+replace\s+)?(?:global\s+|local\s+)?temp
        | declare\b.*\bwith\s+hold\b
    )
    """,
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)
_CLAUSE = re.compile(
    r"\b(?:set_config\b|pg_(?:try_)?advisory_lock|pg_temp\b|into\s+(?:global\s+|local\s+)?temp(?:orary)?\s)",
    re.IGNORECASE,
)
_TOKEN = re.compile(
    r"""
    \be'(?:[^'\\]|\\.|'')*+'
    | '[^']*'
    | (?<![\w$])(?P<tag>\$(?:[^\W\d]\w*)?\$).*?(?P=tag)
    | "(?P<name>[^"]*)"
    | --[^\n\r]*
    | (?P<comment>/\*)
    """,
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)
_COMMENT_MARK = re.compile(r"/\*|\*/")
_HINTS = (";", "--", "/*")


def changes_session(sql: str) -> bool:
    """Return whether any statement of a query may change the session."""
    if any(hint in sql for hint in _HINTS) or _CLAUSE.search(sql):
        sql = "".join(_strip_literals_and_comments(sql))
        return bool(_CLAUSE.search(sql)) or any(map(_STATEMENT.match, sql.split(";")))
    return bool(_STATEMENT.match(sql))


def _strip_literals_and_comments(sql: str) -> Iterator[str]:
    position = 0
    while token := _TOKEN.search(sql, position):
        yield sql[position : token.start()]
        yield f" {(token['name'] or '').replace(';', '')} "
        position = _find_comment_end(sql, token.start()) if token["comment"] else token.end()
    yield sql[position:]


def _find_comment_end(sql: str, start: int) -> int:
    """Return the position after a block comment. PostgreSQL lets them nest."""
    depth = 0
    for mark in _COMMENT_MARK.finditer(sql, start):
        depth += 1 if mark[0] == "/*" else -1
        if not depth:
            return mark.end()
    return len(sql)
