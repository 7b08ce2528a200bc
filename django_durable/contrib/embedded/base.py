"""Django's PostgreSQL backend, extended to start the embedded server for the first connection.

Loading the settings starts nothing, so a command such as `collectstatic` needs no server.
"""

import os
import sys
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

from django.conf import ENVIRONMENT_VARIABLE, settings
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError

if sys.platform == "win32":
    raise ImproperlyConfigured(
        "The embedded PostgreSQL runs only on Linux and macOS. Use WSL, or install PostgreSQL and set ENGINE "
        "to 'django.db.backends.postgresql'."
    )

try:
    import psycopg
except ImportError as error:
    raise ImproperlyConfigured(
        "The embedded PostgreSQL needs a driver. Run: pip install 'django-durable-workflows[embedded]'"
    ) from error

from django.db.backends.base.creation import TEST_DATABASE_PREFIX
from django.db.backends.postgresql import base, client, creation

from django_durable.contrib.embedded.server import PORT, USER, Server, ServerError, reserve_test_name

# The server of each root folder and database name that this process has connected to.
_servers: dict[tuple[Path, str], Server] = {}


class SetupError(CommandError, ImproperlyConfigured):
    """The embedded server can't be used. Management commands print the message without a traceback."""


class DatabaseClient(client.DatabaseClient):
    @classmethod
    def settings_to_cmd_args_env(
        cls, settings_dict: dict[str, Any], parameters: Iterable[str]
    ) -> tuple[list[str], dict[str, str] | None]:
        server = _start_server(settings_dict)
        arguments, environment = super().settings_to_cmd_args_env(settings_dict, parameters)
        arguments[0] = str(server.bin / "psql")
        # This psql has no SSL, so it rejects these variables if they are set for another server.
        return arguments, {**(environment or {}), "PGSSLMODE": "disable", "PGCHANNELBINDING": "disable"}


class DatabaseCreation(creation.DatabaseCreation):
    def test_db_signature(self) -> Any:
        """Settle the server's address and the test database's name. A test runner calls this first."""
        settings_dict = self.connection.settings_dict
        server = _start_server(settings_dict)
        name = settings_dict["TEST"]["NAME"] or TEST_DATABASE_PREFIX + settings_dict["NAME"]
        settings_dict["TEST"] = {**settings_dict["TEST"], "NAME": reserve_test_name(server.root, name)}
        return super().test_db_signature()


class DatabaseWrapper(base.DatabaseWrapper):
    client_class = DatabaseClient
    creation_class = DatabaseCreation

    def get_connection_params(self) -> dict[str, Any]:
        _start_server(self.settings_dict)
        params = super().get_connection_params()
        params.pop("data_dir", None)
        return params


def _start_server(settings_dict: dict[str, Any]) -> Server:
    """Make sure that the server is running and has the database, and enter its address in the settings."""
    root = _get_root(settings_dict)
    name = _get_name(settings_dict)
    server = _servers.get((root, name))
    try:
        if server is None or not server.is_in_place():
            server = Server(root)
            server.start(name, {})
        elif not server.is_running():
            server.start(name, {})
    except (ServerError, OSError) as error:
        # If the server has worked before, this is an outage, and a worker waits for it to end.
        error_class = psycopg.OperationalError if (root, name) in _servers else SetupError
        raise error_class(str(error)) from None
    _servers[root, name] = server
    settings_dict.update(HOST=str(server.sockets), PORT=PORT, USER=USER, PASSWORD="")
    return server


def _get_name(settings_dict: dict[str, Any]) -> str:
    name = settings_dict["NAME"]
    if name is None:  # Django connects like this to create and drop test databases.
        return "postgres"
    if not isinstance(name, str) or not 0 < len(name.encode()) < 64:
        raise SetupError(f"Set NAME in DATABASES to a short name such as 'shop', instead of {name!r}.")
    return name


def _get_root(settings_dict: dict[str, Any]) -> Path:
    option = settings_dict["OPTIONS"].get("data_dir") or ".devdb"
    if not isinstance(option, str | os.PathLike):
        raise SetupError(f"The database option 'data_dir' must be the path of a folder, not {option!r}.")
    root = Path(option).expanduser()
    if not root.is_absolute():
        root = _find_project() / root
    return root.resolve()


@cache  # A test that overrides BASE_DIR must not move the database.
def _find_project() -> Path:
    """Return BASE_DIR, or else the folder that the settings are imported from."""
    if base_dir := getattr(settings, "BASE_DIR", None):
        return Path(base_dir).resolve()
    name = os.environ.get(ENVIRONMENT_VARIABLE, "")
    file = getattr(sys.modules.get(name), "__file__", None)
    if file is None:
        raise SetupError("Set BASE_DIR, or set the database option 'data_dir' to an absolute path.")
    return Path(file.removesuffix("__init__.py")).resolve().parents[name.count(".")]
