"""Loads Django once, in the process from which isolated steps are forked; imported there alone."""

from __future__ import annotations

from contextlib import suppress

import django

with suppress(Exception):  # each step calls it again, and reports the error
    django.setup()
