"""Converts a PostgreSQL URL to Django's database settings."""

from typing import Any

from django.core.exceptions import ImproperlyConfigured
from psycopg import ProgrammingError
from psycopg.conninfo import conninfo_to_dict

SCHEMES = ("postgresql://", "postgres://")
NAMES = {"NAME": "dbname", "USER": "user", "PASSWORD": "password", "HOST": "host", "PORT": "port"}


def database(url: str) -> dict[str, Any]:
    """Return an entry for DATABASES. The parameters in the URL's query string become its OPTIONS.

    Errors don't quote the URL, because it may contain a password.
    """
    if not url.startswith(SCHEMES):
        raise ImproperlyConfigured(
            f"DATABASE_URL must begin with {SCHEMES[0]}, because the shop needs PostgreSQL."
        )
    try:
        given = conninfo_to_dict(url)
    except ProgrammingError:
        raise ImproperlyConfigured(
            "DATABASE_URL isn't valid. Write postgresql://user:password@host:port/name,"
            " with special characters percent-encoded and only libpq's parameters after '?'"
        ) from None
    settings = {key: str(given.pop(name, "")) for key, name in NAMES.items()}
    return {"ENGINE": "django.db.backends.postgresql", **settings, "OPTIONS": given}
