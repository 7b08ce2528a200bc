"""The fenced blocks of the README and the docs, and the shell commands in them."""

import re
from textwrap import dedent
from typing import NamedTuple

from tests.meta.tree import ROOT

FENCED = re.compile(r"^ *(`{3,}|~{3,})([^\n]*)\n(.*?)^ *\1$", re.MULTILINE | re.DOTALL)
NOT_RUN = {
    "python3 -m venv .venv": "only prepares for pip",
    ". .venv/bin/activate": "only prepares for pip",
    "pip install '/path/to/the/checkout[binary]'": "needs a package index",
    "pip install '/path/to/the/checkout[embedded]'": "needs a package index",
    ".venv/bin/pip install -e '.[dev]'": "needs a package index",
    ".venv/bin/pip install -e '.[example]'": "needs a package index",
    ".venv/bin/pip install -e '.[test]'": "needs a package index; .ci/run runs it",
    ".venv/bin/pre-commit install -t pre-commit -t pre-push": "changes the hooks of the checkout",
    ".venv/bin/python -m pytest": "starts these tests; .ci/run runs it",
    ".venv/bin/python example_project/manage.py demo": "is long; tests/example_project runs it with --quick",
}


class Block(NamedTuple):
    page: str
    language: str
    text: str


def parse(page: str, markdown: str) -> list[Block]:
    return [Block(page, language, dedent(text)) for _, language, text in FENCED.findall(markdown)]


BLOCKS = [
    block
    for path in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    for block in parse(path.relative_to(ROOT).as_posix(), path.read_text())
]


def blocks(language: str, page: str | None = None) -> list[str]:
    found = [block.text for block in BLOCKS if block.language == language and page in (None, block.page)]
    assert found, f"no {language} block in {page or 'any page'}"
    return found


def commands(*scripts: str) -> list[str]:
    return [command for command in re.split(r"\n| && ", "".join(scripts)) if command]


def commands_to_run(page: str) -> list[str]:
    return [command for command in commands(*blocks("sh", page)) if command not in NOT_RUN]
