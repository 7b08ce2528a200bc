"""Loads the Python blocks of a page as the project that they describe.

A block whose first line names a file, such as `# shop/workflows.py`, is part of that module. All of these are
executed when the page is loaded. Any other block is a snippet, which a test runs when it has prepared what
the snippet needs. Each module in `tests/docs/pages` tests one page, or a part of one.
"""

import re
import sys

from tests.docs.check_types import BLOCK
from tests.meta.tree import ROOT
from tests.support.modules import make_module

DOCS = ROOT / "docs"
ALL_PAGES = sorted(path.relative_to(DOCS).as_posix() for path in DOCS.rglob("*.md"))
TEST_SOURCES = [path.read_text() for path in (ROOT / "tests/docs/pages").glob("test_*.py")]
FILE_NAME = re.compile(r"\n*# (\w+/\w+)\.py\n")


def python_blocks(name):
    """Return the source of each block, padded so that tracebacks show the line numbers of the page."""
    text = (DOCS / name).read_text()
    return ["\n" * text.count("\n", 0, block.start(1)) + block[1] for block in BLOCK.finditer(text)]


def snippets(name):
    return [block for block in python_blocks(name) if not FILE_NAME.match(block)]


def find_snippet(name, text):
    found = [snippet for snippet in snippets(name) if text in snippet]
    assert len(found) == 1, f"{len(found)} snippets of {name} contain {text!r}"
    return found[0]


def find_tests(name):
    """Return the source of each test module that loads the page."""
    return [source for source in TEST_SOURCES if re.search(rf'(load_page\(\s*|after=)"{name}"', source)]


class Page:
    """The code of a page. Everything that its files and snippets define is an attribute.

    `modules` are the modules of the app `shop` that the page imports but does not show, such as `payments`.
    """

    def __init__(self, name, blocks, monkeypatch, **modules):
        self._name, self._monkeypatch, self._modules = name, monkeypatch, {}
        for module_name, module in modules.items():
            self._install(f"shop.{module_name}", module)
        self._shell = self._module("docs.snippets")
        for block in blocks:
            if file := FILE_NAME.match(block):
                module = self._module(file[1].replace("/", "."))
                self._execute(block, module)
                vars(self._shell).update({key: value for key, value in vars(module).items() if key[0] != "_"})

    def __getattr__(self, name):
        return getattr(self._shell, name)

    def run_snippet(self, text, **names):
        """Execute the one snippet that contains `text`. It sees `names` and all that the page has defined."""
        vars(self._shell).update(names)
        self._execute(find_snippet(self._name, text), self._shell)

    def _execute(self, block, module):
        exec(compile(block, str(DOCS / self._name), "exec", dont_inherit=True), vars(module))

    def _module(self, name):
        if name not in self._modules:
            self._install(name, make_module(name))
            self._modules[name].__file__ = f"{name.replace('.', '/')}.py"
        return self._modules[name]

    def _install(self, name, module):
        self._modules[name] = module
        self._monkeypatch.setitem(sys.modules, name, module)
        package, _, attribute = name.rpartition(".")
        if package:
            setattr(self._module(package), attribute, module)
