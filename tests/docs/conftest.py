"""The fixture that loads a page of the docs as a project."""

from __future__ import annotations

import pytest

from tests.docs.page import Page


@pytest.fixture
def load_page(db, settings, monkeypatch, _no_warnings_about_replays):
    """Return a function that loads a page, in a project that has the package's backend for tasks."""
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}  # Django 6.1
    return lambda name, **modules: Page(name, monkeypatch, **modules)
