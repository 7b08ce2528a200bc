import inspect
import re
from unittest.mock import Mock

import pytest

from django_durable.testing import assert_survives
from tests.docs.page import DOCS

pytestmark = pytest.mark.slow

TEXT = (DOCS / "developing/testing.md").read_text()


@pytest.mark.parametrize("name", re.findall(r"^def (test_\w+)", TEXT, re.MULTILINE))
def test_the_example_tests_in_the_guide_pass(name, load_page, request):
    test = getattr(load_page("developing/testing.md"), name)
    test(*map(request.getfixturevalue, inspect.signature(test).parameters))


def test_assert_survives_names_the_crash_that_repeats_a_reminder(load_page, mailoutbox):
    page = load_page("developing/testing.md")

    def start():
        mailoutbox.clear()
        page.ask_for_review.enqueue("ada@example.org")

    message = (
        "With a crash after step 'send_reminder' of 'shop.workflows.ask_for_review' executed, "
        "but before its result was recorded"
    )
    with pytest.raises(AssertionError, match=re.escape(message)):
        assert_survives(start, check=lambda: len(mailoutbox) == 2)


def test_an_unwrapped_step_makes_one_attempt(load_page, monkeypatch):
    page = load_page("developing/testing.md")
    monkeypatch.setattr("shop.workflows.send_mail", Mock(side_effect=ConnectionError))
    with pytest.raises(ConnectionError):
        inspect.unwrap(page.send_reminder)("ada@example.org")
