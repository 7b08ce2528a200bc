"""Declaring a function doesn't evaluate its annotations."""

import sys
from importlib import import_module

from django_durable.management.values import find_annotation

SOURCE = """
from django_durable import step
lazy from annotated_sdk import Quote

@step
def ask(client: Missing, quote: Quote, retries: int = 1):
    return retries
"""


def test_a_lazy_import_in_an_annotation_is_resolved_only_for_the_command_line(tmp_path, monkeypatch):
    (tmp_path / "annotated_sdk.py").write_text("class Quote:\n    pass\n")
    (tmp_path / "annotated_steps.py").write_text(SOURCE)
    monkeypatch.syspath_prepend(tmp_path)
    ask = import_module("annotated_steps").ask
    assert ask(None, None) == 1
    assert "annotated_sdk" not in sys.modules
    assert find_annotation(ask.declaration.function, "quote") is import_module("annotated_sdk").Quote
