"""Imports the `workflows` and `tasks` modules of the installed apps, with all their submodules.

Modules that seem to be meant for this package are imported during `django.setup()`. The others, and any that
fail, are imported when needed, so that they can't stop the project from starting. For example, Celery tasks
may be importable only after the URLconf.
"""

import logging
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from inspect import getmodulename
from pathlib import Path

from django.apps import AppConfig, apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.utils.module_loading import module_has_submodule

from django_durable.declarations import placement
from django_durable.signals import code_loaded

PACKAGE = "django_durable"
SKIPPED = {"__main__", "conftest", "tests"}  # submodules that aren't meant for production
NOT_IMPORTED = "Could not import %s. Any workflows or tasks that it declares are unknown to this process."

logger = logging.getLogger("django_durable.tasks")

task_modules: set[str] = set()  # where the tasks of other libraries, such as Celery, are declared
_postponed: set[str] = set()
_required: list[str] = []  # the postponed modules that use this package


def import_early() -> None:
    """Import the apps' `workflows` modules, and `tasks` modules that use this package, as Django starts.

    Other `tasks` modules, and modules that fail to import, are left for `import_postponed()`.
    """
    placement.inspect_since(0)  # Models and other apps may have imported some already.
    modules = list(_find_modules())
    for name, file in modules:
        is_required = name not in sys.modules and _uses_package(file)
        if is_required or name.endswith(".workflows"):
            with suppress(Exception):  # It is imported again later, which reports the error.
                _import(name)
        if is_required and name not in sys.modules:
            _required.append(name)
    postpone(name for name, _ in modules)


def list_task_modules() -> list[str]:
    """Return the modules that another process must also import to know the same tasks as this one."""
    names = [getattr(settings, "ROOT_URLCONF", ""), *task_modules]
    return [name for name in names if name in sys.modules]


def postpone(names: Iterable[str]) -> None:
    """Add these modules to those that `import_postponed()` will import, unless they are already loaded."""
    _postponed.update(name for name in names if name not in sys.modules)


def import_postponed() -> None:
    """Import the `workflows` and `tasks` modules that weren't imported when Django started.

    Each module is tried once. Errors are logged, not raised.
    """
    if not (_postponed and apps.ready):
        return
    _import_urlconf()
    for name in sorted(_postponed):
        try:
            _import(name)
        except Exception as error:
            logger.warning(NOT_IMPORTED, name, exc_info=error, extra={"event": "module_not_imported"})
        _postponed.discard(name)  # Do this last, so that other threads also wait for the import.


def import_required() -> None:
    """Import the modules that use this package but weren't imported at startup. Raise any import error."""
    for name in _required:
        _import_urlconf()
        _import(name)
    placement.raise_errors()


def import_all() -> None:
    """Import the `workflows` and `tasks` modules of all apps, for a worker or for `migrate`.

    An import error is raised only if the module uses this package.
    """
    import_required()
    import_postponed()
    placement.raise_errors()
    code_loaded.send(None)


@cache
def import_available() -> None:
    """Import the remaining `workflows` and `tasks` modules, and log errors instead of raising them.

    This is for the admin and management commands, which must work even if the project's code is broken.
    """
    import_postponed()
    code_loaded.send_robust(None)


def _find_modules() -> Iterator[tuple[str, Path]]:
    """Yield the name and the file of each module, without importing any."""
    for app in apps.get_app_configs():
        for name in ("workflows", "tasks"):
            if app.name != PACKAGE and module_has_submodule(app.module, name):
                yield from _list_modules(app, f"{app.name}.{name}")


def _list_modules(app: AppConfig, name: str) -> Iterator[tuple[str, Path]]:
    spec = find_spec(name)
    assert spec is not None
    if spec.origin:
        yield name, Path(spec.origin)
    for folder in spec.submodule_search_locations or ():
        for file in sorted(Path(folder).rglob("*.*", recurse_symlinks=True)):
            parts = [*file.relative_to(folder).parent.parts, getmodulename(file) or ""]
            module = ".".join([name, *parts]).removesuffix(".__init__")
            is_module = all(part and "." not in part and part not in SKIPPED for part in parts)
            if is_module and module != name and apps.get_containing_app_config(module) is app:
                yield module, file


def _uses_package(file: Path) -> bool:
    """Guess whether a module uses django_durable, by searching its source code."""
    try:
        # If there is no source to search, assume that it does.
        return file.suffix != ".py" or PACKAGE.encode() in file.read_bytes()
    except OSError:
        return True


def _import_urlconf() -> None:
    """Import the URLconf, so that the project's modules are loaded in the same order as in its web server.

    Modules with circular imports may fail to load in any other order.
    """
    if urlconf := getattr(settings, "ROOT_URLCONF", None):
        with suppress(Exception):  # Django's own checks report a broken URLconf.
            _import(urlconf)


def _import_submodule(name: str) -> None:
    """Import a module, but keep what its package has under the same name, such as a lazily imported task."""
    package, _, attribute = name.rpartition(".")
    members = vars(import_module(package)) if package else {}
    kept = {attribute: members[attribute]} if attribute in members else {}
    import_module(name)
    members.update(kept)


def _import(name: str) -> None:
    """Import a module. Turn SystemExit into an error, or else a worker would appear to stop normally."""
    start = placement.count_noted()
    try:
        _import_submodule(name)
    except SystemExit as ended:
        raise ImproperlyConfigured(
            f"Importing {name} raised SystemExit({ended.code!r}). "
            "Remove the exit, or raise an ordinary exception instead."
        ) from ended
    finally:
        placement.inspect_since(start)
