"""SQL is kept in its own files, each with a valid header."""

import ast
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

import pytest

from django_durable.database import sql
from django_durable.database.sql import GENERATED_FRAGMENTS, NO_STATEMENTS
from tests.database import show_sql
from tests.meta.tree import PACKAGE, ROOT, Module, modules

RUNS_SQL = ("database/", "models/")  # who may open a cursor
KEYS = ("indexes", "locks", "returns")
RAW = {"RawSQL", "cursor", "extra", "raw"}
SQL = re.compile(
    r"\s*(?:(?i:select\b.+?\bfrom\b|insert\s+into\b|update\s+\S+\s+set\b|delete\s+from\b|"
    r"with\s+(?:recursive\s+)?\w+\s+as\s*(?:materialized\s*)?\(|create\s+(?:or\s|unique\s|index|table|function)|"
    r"(?:alter|drop|lock)\s+table\b|set\s+local\b)|(?:SELECT|INSERT|UPDATE|DELETE|LISTEN|UNLISTEN|NOTIFY|TRUNCATE|COPY)\s)",
    re.DOTALL,
)


def misplaced_sql(root: Path) -> list[str]:
    """Statements in Python text anywhere in the package, and cursors outside the rooms that run SQL."""
    return [complaint for module in modules(root, PACKAGE) for complaint in _complaints(module)]


def _complaints(module: Module) -> Iterator[str]:
    runs_sql = module.place.removeprefix(f"{PACKAGE}/").startswith(RUNS_SQL)
    prose = _docstrings(module.tree)
    for node in ast.walk(module.tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in prose:
            if SQL.match(node.value):
                yield f"{module.place}:{node.lineno}: a statement belongs in {PACKAGE}/database/sql/"
        elif isinstance(node, ast.Call) and _called(node) in RAW and not runs_sql:
            yield f"{module.place}:{node.lineno}: {_called(node)}() is for {', '.join(RUNS_SQL)}"


def _docstrings(tree: ast.Module) -> set[ast.AST]:
    return {
        node.value
        for node in ast.walk(tree)
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
    }


def _called(call: ast.Call) -> str:
    return str(getattr(call.func, "attr", None) or getattr(call.func, "id", ""))


def mute_statements(root: Path) -> list[str]:
    """Files of SQL that do not say what they are for, ride on, lock and return, or hold two statements.

    A fragment, which is part of statements, need only say what it is for.
    """
    folder = root / PACKAGE / "database" / "sql"
    found = []
    for path in sorted(folder.rglob("*.sql")):
        text = path.read_text()
        lacks = [*_purpose(text), *(_promises(text) if path.parent.name not in NO_STATEMENTS else ())]
        found += [f"{path.relative_to(root)}: {lack}" for lack in lacks]
    return found


def _purpose(text: str) -> Iterator[str]:
    first = _header(text)[:1]
    if not first or not first[0].strip() or first[0].strip().startswith(KEYS):
        yield "its first line does not say what it is for"


def _promises(text: str) -> Iterator[str]:
    for key in KEYS:
        if not any(re.match(rf"\s+{key}\s+\S", line) for line in _header(text)):
            yield f"its header lacks '{key}'"
    if len([statement for statement in _bare(text).split(";") if statement.strip()]) != 1:
        yield "one statement a file"


def _header(text: str) -> list[str]:
    return [line[2:] for line in takewhile(lambda line: line.startswith("--"), text.splitlines())]


def loose_fragments(root: Path) -> list[str]:
    """Fragments that no statement takes, and those taken that do not exist."""
    folder = root / PACKAGE / "database" / "sql"
    texts = [path.read_text() for path in folder.rglob("*.sql")]
    taken = {name for text in texts for name in re.findall(r"\{\{(\w+)[\w. ]*\}\}", text)}
    return sorted(
        (taken - GENERATED_FRAGMENTS.keys()) ^ {path.stem for path in folder.glob("fragments/*.sql")}
    )


def _bare(text: str) -> str:
    """The text without comments and quoted parts, in which a semicolon ends nothing."""
    return re.sub(r"--[^\n]*|/\*.*?\*/|(\$\w*\$).*?\1|'(?:[^']|'')*'", "''", text, flags=re.DOTALL).replace(
        "''", " "
    )


@pytest.mark.slow
def test_sql_appears_only_in_the_folders_meant_for_it():
    assert misplaced_sql(ROOT) == []


def test_every_statement_documents_its_indexes_locks_and_result():
    assert mute_statements(ROOT) == []


def test_every_shared_sql_fragment_is_included_in_a_statement():
    assert loose_fragments(ROOT) == []


def test_no_statement_has_contradictory_planner_settings():
    for name in sql.statements():
        assert not {"no sorts", "ignores sorts"} <= sql.load_planner(name), name
        assert not {"long-lived", "never prepared"} <= sql.load_planner(name), name


def test_a_statement_keeps_its_planner_settings_when_it_is_copied_under_a_new_name(monkeypatch):
    monkeypatch.setitem(sql.statements(), "copy", sql.statements()["update_outcomes"])
    assert sql.load_planner("copy") == {sql.PlannerSetting.NO_SORTS, sql.PlannerSetting.LONG_LIVED}


def test_an_unknown_planner_setting_is_rejected(tmp_path, monkeypatch):
    path = tmp_path / "misspelled.sql"
    path.write_text("-- Do nothing.\n--   planner    long-lived, no sort\nSELECT 1\n")
    monkeypatch.setitem(sql.statements(), "misspelled", path)
    with pytest.raises(ValueError, match=r"misspelled\.sql: 'no sort' .* no sorts"):
        sql.load_planner("misspelled")


def split_tokens(text: str) -> list[str]:
    """Split SQL into string literals, words and symbols, without its comments."""
    tokens = re.findall(r"--[^\n]*|'[^']*'|\w+|\S", text)
    return [token for token in tokens if not token.startswith("--")]


def test_show_sql_prints_the_same_sql_as_the_package_sends(capsys):
    for name in sql.statements():
        show_sql.main([name])
        assert split_tokens(capsys.readouterr().out) == split_tokens(sql.load(name)), name


def test_show_sql_keeps_the_comments_of_a_statement_and_of_nested_fragments(capsys):
    folder = Path(sql.__path__[0])
    show_sql.main([str(folder / "claims/update_claimed_woken.sql")])
    output = capsys.readouterr().out
    for name in ("claims/update_claimed_woken", "fragments/claim_settings", "fragments/idle_timeout"):
        for comment in re.findall(r"--.*", (folder / f"{name}.sql").read_text()):
            assert comment in output


def test_show_sql_does_not_expand_a_fragment_that_a_comment_mentions():
    assert show_sql.expand("  -- See {{skipped}}.") == "  -- See {{skipped}}."


@pytest.mark.parametrize(
    ("name", "hint"), [("lock_limit", "Did you mean lock_limits"), ("xyz", "See the files in")]
)
def test_show_sql_rejects_an_unknown_name_with_a_hint(name, hint, capsys):
    with pytest.raises(SystemExit, match="2"):
        show_sql.main([name])
    assert f"There is no statement named {name!r}. {hint}" in capsys.readouterr().err


def test_show_sql_needs_no_django_settings():
    command = [sys.executable, "-m", "tests.database.show_sql", "lock_limits"]
    environment = os.environ | {"DJANGO_SETTINGS_MODULE": "does_not_exist"}
    output = subprocess.check_output(command, cwd=ROOT, env=environment, text=True)
    assert "-- begin {{advisory_lock_of_key given.key}}" in output
