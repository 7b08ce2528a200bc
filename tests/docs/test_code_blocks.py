"""Every Python block of the pages is executed, and their tables and links match the code."""

import ast
import re
from argparse import ArgumentParser

import pytest
from django.utils.module_loading import import_string

from django_durable.core import conf
from django_durable.core.states import LABELS, TRANSITIONS, Status
from django_durable.worker.options import add_arguments
from tests.docs.blocks import FENCED
from tests.docs.page import ALL_PAGES, DOCS, find_snippet, find_tests, python_blocks, snippets
from tests.meta.tree import ROOT

pytestmark = pytest.mark.slow

# The Quickstart and the examples define models, so their tests build whole projects.
PROJECTS = ("quickstart.md", "examples/")
PAGES = [name for name in ALL_PAGES if python_blocks(name) and not name.startswith(PROJECTS)]


@pytest.mark.parametrize("name", [name for name in PAGES if not find_tests(name)])
def test_code_blocks_run_without_error_on_each_docs_page_that_has_no_test_file(name, load_page, monkeypatch):
    monkeypatch.setattr("django.setup", lambda **options: None)  # it would configure logging again
    page = load_page(name)
    for snippet in snippets(name):
        page.run_snippet(snippet)


@pytest.mark.parametrize("name", [name for name in PAGES if find_tests(name)])
def test_the_test_file_of_each_docs_page_runs_every_snippet_on_that_page(name):
    texts = [
        node.args[0].value
        for source in find_tests(name)
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.Call) and getattr(node.func, "attr", None) == "run_snippet"
    ]
    assert {find_snippet(name, text) for text in texts} == set(snippets(name))


def test_the_docs_list_each_status_and_each_transition():
    text = (DOCS / "reference/api/runs.md").read_text()
    told = re.findall(r"^\| (\w+) \| `Status\.(\w+)` \| `(\w+)` \|", text, re.MULTILINE)
    assert told == [(LABELS[status], LABELS[status].upper(), status.value) for status in Status]
    text = (
        (DOCS / "reference/api/monitoring.md")
        .read_text()
        .partition("## Transitions")[2]
        .partition("\n## ")[0]
    )
    changes = re.findall(r"^\| `(\w+)` \| ([\w, ]+) \| (\w+) \|$", text, re.MULTILINE)
    assert changes == [
        (change, ", ".join(LABELS[status] for status in Status if status in sources), LABELS[target])
        for change, (sources, target) in TRANSITIONS.items()
    ]


def anchors(path):
    headings = re.findall(r"^#+ (.+)", FENCED.sub("", path.read_text()), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


def leads_somewhere(link, page):
    name, _, anchor = link.partition("#")
    target = page.parent / name if name else page
    return target.exists() and (not anchor or anchor in anchors(target))


@pytest.mark.parametrize(
    "page",
    sorted([*ROOT.glob("*.md"), ROOT / "example_project/README.md", *DOCS.rglob("*.md")]),
    ids=lambda path: path.name,
)
def test_links_between_pages_are_not_broken(page):
    links = re.findall(r"\]\((?!https?:|mailto:)([^)]+)", FENCED.sub("", page.read_text()))
    assert [link for link in links if not leads_somewhere(link, page)] == []


def test_the_pages_that_messages_and_comments_name_exist():
    sources = [path.read_text() for path in (ROOT / "django_durable").rglob("*.py")]
    links = {link for source in sources for link in re.findall(r"docs/[\w/-]+\.md(?:#[\w-]+)?", source)}
    assert [link for link in links if not leads_somewhere(link, ROOT / "README.md")] == []


def test_the_settings_page_lists_each_key_with_its_default():
    text = (DOCS / "reference/settings.md").read_text()
    rows = re.findall(r"^\| `([A-Z_]+)` \| `(.+?)` \|", text, re.MULTILINE)
    told = {key: default if key == "SERIALIZER" else ast.literal_eval(default) for key, default in rows}
    defaults = {key: getattr(conf.Settings(), name) for key, name in conf.KEYS.items()}
    assert import_string(told.pop("SERIALIZER")) is import_string(defaults.pop("SERIALIZER"))
    assert told == defaults


def test_the_commands_page_lists_each_option_of_a_worker():
    parser = ArgumentParser(add_help=False)
    add_arguments(parser)
    known = {option for action in parser._actions for option in action.option_strings}
    text = (DOCS / "reference/commands.md").read_text().partition("## Worker options")[2]
    shown = re.findall(r"`(--[a-z-]+)`", text.partition("\n## ")[0])
    assert set(shown) == known - {"--child"}
