"""Print one of the package's SQL statements, with its fragments expanded and all comments kept.

Run it as `python -m tests.database.show_sql update_claimed_woken`. It needs no settings and no database.
"""

import argparse
from collections.abc import Iterator, Sequence
from difflib import get_close_matches
from importlib.resources import files
from pathlib import Path
from textwrap import indent

from django_durable.database import sql


def expand(text: str) -> str:
    """Replace each `{{fragment}}` with an indented block, between comments that name the fragment."""
    return "\n".join(part for line in text.splitlines() for part in _expand_line(line))


def _expand_line(line: str) -> Iterator[str]:
    found = sql._FRAGMENT.search(line)
    if found is None or line.lstrip().startswith("--"):
        yield line
        return
    margin = line.removesuffix(line.lstrip())
    before, after = line[: found.start()].rstrip(), line[found.end() :].lstrip()
    name, argument = found.groups()
    fragment = _expand_fragment(name).replace("{{}}", argument)
    if before:
        yield before
    # The block needs lines of its own, or its last comment would hide the SQL that follows it.
    yield indent(f"-- begin {found[0]}\n{fragment}\n-- end {found[0]}", margin + "    ")
    if after:
        yield from _expand_line(margin + after)


def _expand_fragment(name: str) -> str:
    if name in sql.GENERATED_FRAGMENTS:
        return sql.GENERATED_FRAGMENTS[name]
    return expand((files(sql) / "fragments" / f"{name}.sql").read_text(encoding="utf-8"))


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.database.show_sql", description=__doc__)
    parser.add_argument("name", help="the name of a statement, or the path of its file")
    name = Path(parser.parse_args(arguments).name).stem
    statements = sql.statements()
    if name not in statements:
        matches = ", ".join(get_close_matches(name, statements))
        hint = f"Did you mean {matches}?" if matches else "See the files in django_durable/database/sql/."
        parser.error(f"There is no statement named {name!r}. {hint}")
    print(expand(statements[name].read_text(encoding="utf-8")))


if __name__ == "__main__":
    main()
