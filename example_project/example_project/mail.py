"""Email settings for each supported version of Django."""

from pathlib import Path
from typing import Any

import django

BACKEND = "django.core.mail.backends.filebased.EmailBackend"


def to_files(folder: Path) -> dict[str, Any]:
    """Return settings that write emails to files in `folder`. Django 6.1 uses `MAILERS` for this."""
    if django.VERSION >= (6, 1):
        return {"MAILERS": {"default": {"BACKEND": BACKEND, "OPTIONS": {"file_path": str(folder)}}}}
    return {"EMAIL_BACKEND": BACKEND, "EMAIL_FILE_PATH": str(folder)}
