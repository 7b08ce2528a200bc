"""How Sphinx builds these pages; a warning fails the build."""

import re
from pkgutil import resolve_name

import django
from django.conf import settings

from django_durable import __version__

# Autodoc imports the models and the admin, which need settings but no database.
settings.configure(
    INSTALLED_APPS=[
        "django.contrib.admin",
        "django.contrib.auth",
        "django.contrib.contenttypes",
        "django_durable",
    ]
)
django.setup()

project = "django_durable"
author = "django_durable contributors"
copyright = f"2026, {author}"
version = release = __version__

extensions = ["myst_parser", "sphinx.ext.autodoc", "sphinx.ext.napoleon"]
myst_enable_extensions = ["colon_fence"]
myst_heading_anchors = 3
# The pages for contributors are read in the repository, and the description on a package index.
exclude_patterns = ["_build", "adr", "architecture.md", "claim.md", "contributing.md", "description.md"]
nitpicky = True
nitpick_ignore = [("py:exc", "AssertionError"), ("py:exc", "TypeError")]  # Links to Python need the network.

default_role = "literal"
autodoc_typehints = "none"  # This also hides the overloads.
autodoc_mock_imports = ["django_tenants"]
napoleon_custom_sections = [("Attributes", "params_style")]
toc_object_entries_show_parents = "hide"

html_theme = "furo"
html_title = f"django_durable {release}"
html_static_path = ["_static"]
html_css_files = ["manual.css"]


def simplify_signature(app, what, name, obj, options, signature, returns):
    """Hide the parameters that only the package passes, or that only exist for an error message."""
    if not signature:
        return None
    if what == "exception" and name.startswith("django_durable.exceptions."):
        return "", None
    return re.sub(r"function=None, /, |, \*\*unknown", "", signature), None


def add_base_classes(app, what, name, obj, options, lines):
    if what == "exception":
        lines += ["", f"Inherits from {' and '.join(f'`{base.__name__}`' for base in obj.__bases__)}.", ""]


def add_async_version(app, what, name, obj, options, lines):
    """End the entry of a function such as `send()` with a line and an anchor for `asend()`."""
    if what not in ("function", "method", "property") or name.endswith(("Workflow.call", "Step.call")):
        return  # Their acall() belongs to __call__().
    owner, _, short_name = name.rpartition(".")
    twin = f"a{short_name.strip('_')}"
    if hasattr(resolve_name(owner), twin):
        kind = "function" if what == "function" else "method"
        lines += ["", f".. py:{kind}:: {twin}", "   :no-typesetting:", "", f"Async version: `{twin}()`.", ""]


def setup(app):
    app.connect("autodoc-process-signature", simplify_signature)
    app.connect("autodoc-process-docstring", add_base_classes, priority=600)  # after napoleon
    app.connect("autodoc-process-docstring", add_async_version, priority=600)
