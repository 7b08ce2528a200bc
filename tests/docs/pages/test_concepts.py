import pytest
from django.contrib.auth.models import User

from django_durable import Status
from django_durable.exceptions import NeedsStep
from django_durable.testing import advance, drain
from tests.docs.blocks import blocks

pytestmark = pytest.mark.slow


def test_a_query_is_refused_in_the_workflow_function_and_works_in_a_step(load_page):
    page = load_page("concepts.md")
    User.objects.bulk_create(User(username=letter, is_active=False) for letter in "abcd")
    run = page.activate_some.enqueue()
    drain()
    with pytest.raises(NeedsStep, match=r"concepts\.md"):
        run.result()
    assert not User.objects.filter(is_active=True).exists()

    page.activate_all.enqueue()
    drain(raise_errors=True)
    assert not User.objects.filter(is_active=False).exists()


def test_the_first_execution_and_the_replay_print_what_the_page_shows(load_page, capsys):
    first, replay = blocks("text", "docs/concepts.md")
    run = load_page("concepts.md").fulfil.enqueue(42)
    drain()
    assert (capsys.readouterr().out, run.status) == (first, Status.WAITING)
    assert (len(run.steps()), run.steps()[0].value()) == (2, "payment-42")
    advance(3600, replay=False)
    assert (capsys.readouterr().out, run.status) == (replay, Status.SUCCEEDED)
    assert (run.steps()[-1].number, run.steps()[-1].name) == (3, "ship")
