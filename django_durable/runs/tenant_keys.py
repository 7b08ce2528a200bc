"""Keeps the calls of one tenant of django-tenants from counting as duplicates of another's."""

from django_durable.core.validators import MAX_BYTES
from django_durable.database import tenants
from django_durable.runs.caller_context import capture, omitting_locale, read_tenant_schema
lazy from django_durable.runs.fingerprints import hash_text


def find_tenant() -> str | None:
    """Return the schema in which a run that is enqueued now would execute, or None for the public one."""
    if not tenants.is_installed():
        return None
    with omitting_locale():
        return read_tenant_schema(capture())


def add_tenant(key: str) -> str:
    """Return the form of a deduplication id that only the current tenant uses, such as "export:7 @acme"."""
    if (schema := find_tenant()) is None:
        return key
    suffix = f" @{schema}"
    key = key.removesuffix(suffix)  # It may come from a stored run.
    return (key if len(f"{key}{suffix}".encode()) <= MAX_BYTES else hash_text(key, None)) + suffix
