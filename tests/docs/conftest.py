"""The fixtures that load a page of the docs, or code in the same form, as a project."""

import pytest

from tests.docs.page import Page, python_blocks


@pytest.fixture
def _project_settings(db, settings, _no_warnings_about_replays):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}


@pytest.fixture
def load_page(_project_settings, monkeypatch):
    """Return a function that loads a page, in a project that has the package's backend for tasks.

    If the page continues the example of another page, pass that one as `after`.
    """

    def load(name, *, after=None, **modules):
        earlier = python_blocks(after) if after else []
        return Page(name, earlier + python_blocks(name), monkeypatch, **modules)

    return load


@pytest.fixture
def load_code(_project_settings, monkeypatch):
    """Return a function that loads blocks of code like those of a page. Each has to name its file."""
    return lambda *blocks, **modules: Page("<code>", blocks, monkeypatch, **modules)
