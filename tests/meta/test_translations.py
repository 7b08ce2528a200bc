"""The compiled German catalogue has each text that the package's Python code translates."""

import ast
from collections.abc import Iterator
from gettext import GNUTranslations

import pytest

from tests.meta.tree import PACKAGE, ROOT, modules

pytestmark = pytest.mark.slow

TRANSLATORS = {"_", "gettext", "gettext_lazy", "gettext_noop", "ngettext", "ngettext_lazy"}


def translated_texts() -> Iterator[str]:
    for module in modules(ROOT, PACKAGE):
        if "gettext" in module.text:
            for node in ast.walk(module.tree):
                match node:
                    case ast.Call(func=ast.Name(id=name), args=[ast.Constant(value=text), *_]) if (
                        name in TRANSLATORS
                    ):
                        yield text


def test_every_translatable_string_has_a_german_translation():
    with (ROOT / PACKAGE / "locale/de/LC_MESSAGES/django.mo").open("rb") as compiled:
        known = {key if isinstance(key, str) else key[0] for key in GNUTranslations(compiled)._catalog}
    texts = set(translated_texts())
    assert len(texts) > 100
    assert texts - known == set()
