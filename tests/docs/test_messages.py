"""The messages that the manual explains exist in the code."""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/reference/messages.md").read_text()
HEADS = sorted(set(re.findall(r"^### `(.+)`$", PAGE, re.MULTILINE)))
PLACEHOLDER = r"(?:\{[^{}]*\}|%r|%s|%d|%g|%\.0f)+"


def source():
    """The package as one text, its adjacent string literals joined."""
    text = "\n".join(path.read_text() for path in sorted((ROOT / "django_durable").rglob("*.py")))
    return re.sub(r'"\s*\n\s*f?"', "", text)


@pytest.fixture(scope="module")
def code():
    return source()


@pytest.mark.parametrize("head", HEADS)
def test_each_message_in_the_manual_exists_in_the_code(code, head):
    parts = [re.escape(part) for part in head.split("…") if part]
    assert re.search(PLACEHOLDER.join(parts), code)


def test_error_messages_can_be_extracted_from_the_manual():
    assert HEADS


def test_the_reference_lists_every_system_check(code):
    assert set(re.findall(r"`(durable\.[EW]\d+)`", PAGE)) == set(re.findall(r'id="(durable\.[EW]\d+)"', code))
