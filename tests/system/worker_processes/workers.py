"""Only for the released programs in tests/releases, which never change. Use `tests.support.workers`."""

from __future__ import annotations

from tests.support.workers import database_url

__all__ = ["database_url"]
