"""Checks that a supported version of psycopg is installed."""

from __future__ import annotations

OLDEST = (3, 2)
REMEDY = "Install it: pip install 'psycopg[binary]>=3.2'."


def fault_of_driver() -> str | None:
    """Return why psycopg 3 is unusable, or None. Django itself also accepts psycopg 2."""
    try:
        import psycopg  # imported here so that its absence can be reported
    except ImportError as error:
        return f"psycopg 3 cannot be loaded: {error}"
    if tuple(map(int, psycopg.__version__.split(".")[:2])) >= OLDEST:
        return None
    return f"psycopg {psycopg.__version__} is too old: {'.'.join(map(str, OLDEST))} is needed"
