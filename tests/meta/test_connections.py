"""Only the database layer opens and closes database connections."""

import ast
import re

import pytest

from tests.meta.tree import PACKAGE, ROOT, modules

pytestmark = pytest.mark.slow

OWNERS = {
    f"{PACKAGE}/{name}.py"
    for name in (
        "core/compat",
        "database/connections",
        "database/ended_threads",
        "database/reuse",
        "database/shortages",
    )
}
OPENS_OR_CLOSES = re.compile(
    r"""
    (?: (?:connection|conn|raw|db) | connections\[.+\] ) \.(?:close|connect|finish)$
    | ^connections\.close_all$ | ^psycopg\.connect$
    | (?:close_old_connections|close_if_\w+|close_pool|create_connection|ensure_connection)$
    """,
    re.VERBOSE,
)


def test_only_the_database_layer_opens_or_closes_connections():
    found = {
        module.place
        for module in modules(ROOT, PACKAGE)
        for node in ast.walk(module.tree)
        if isinstance(node, ast.Attribute | ast.Name) and OPENS_OR_CLOSES.search(ast.unparse(node))
    }
    assert found == OWNERS
