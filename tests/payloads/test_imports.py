"""Deserializing imports the project's classes by name, but never imports a script."""

import json
import sys

import pytest

from django_durable.exceptions import PayloadUnreadable
from django_durable.payloads.serializer import decode, decode_error

pytestmark = pytest.mark.slow

ENUM = "import enum\nclass Colour(enum.Enum):\n    RED = 1\n"
ACTS = "print('running')\n"


@pytest.fixture
def project(tmp_path, monkeypatch):
    """Write files into a folder on sys.path, and unload their modules afterwards."""
    monkeypatch.syspath_prepend(tmp_path)

    def write(files):
        for name, source in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(source)

    yield write
    for name in [name for name in sys.modules if name.startswith("late")]:
        del sys.modules[name]


def red(module):
    return decode(json.dumps({"$": "enum", "v": [f"{module}:Colour", "RED"]}), "json")


@pytest.mark.parametrize(
    ("module", "files"),
    [
        ("late", {"late.py": ENUM}),
        ("late", {"late.py": f"{ENUM}if __name__ == '__main__':\n    print(Colour)\n"}),
        ("late", {"late.py": "from enum import Enum\nColour = Enum('Colour', 'RED')\n"}),
        ("late", {"late.py": "from late_new import Colour\n", "late_new.py": ENUM}),
        ("late.types", {"late/__init__.py": "", "late/types.py": ENUM}),
        ("late.domain.types", {"late/domain/types.py": ENUM}),
        ("late", {"late.py": "lazy from late_new import Colour\n", "late_new.py": ENUM}),
    ],
    ids=[
        "module",
        "guarded",
        "functional",
        "moved",
        "package",
        "namespace",
        "moved lazily",
    ],
)
def test_decoding_imports_a_class_from_outside_the_installed_apps(project, module, files):
    project(files)
    assert red(module).name == "RED"


@pytest.mark.parametrize(
    ("module", "files"),
    [
        ("late", {"late.py": ACTS}),
        ("late", {"late.py": ENUM + ACTS}),
        ("late", {"late.py": "from os import getpid as Colour\npid = Colour()\n"}),
        ("late", {"late.py": "class Colour: ...\nprinted = print('running')\n"}),
        ("late.types", {"late.py": ACTS}),
        ("late.types", {"late/__init__.py": ACTS, "late/types.py": ENUM}),
        ("late", {"late/__init__.py": ENUM + ACTS}),
        ("late.script", {"late/script.py": ENUM + ACTS}),
        ("late.__main__", {"late/__init__.py": "", "late/__main__.py": ENUM}),
    ],
    ids=[
        "script",
        "with the class",
        "imported name",
        "no base",
        "as a package",
        "parent",
        "package",
        "folder",
        "main",
    ],
)
def test_decoding_never_imports_a_script(project, module, files):
    project(files)
    with pytest.raises(PayloadUnreadable, match="import"):
        red(module)
    record = {"type": f"{module}:Colour", "bases": [f"{module}:Colour"], "args": "[]", "state": {}}
    decode_error(json.dumps(record))
    with pytest.raises(PayloadUnreadable, match="import"):
        decode_error(json.dumps(record), in_body=True)
    assert "late" not in sys.modules


@pytest.mark.parametrize(
    "source", ["lazy import late", "lazy from late import Colour", "def paint():\n    import os, late"]
)
def test_a_module_that_loaded_code_would_import_is_not_a_script(project, source):
    project({"late.py": ENUM + ACTS, "late_user.py": source})
    __import__("late_user")
    assert red("late").name == "RED"


def test_a_submodule_of_a_loaded_package_is_imported_only_if_it_defines_the_class(project):
    project({"late/__init__.py": "", "late/types.py": ENUM + ACTS, "late/script.py": ACTS})
    __import__("late")
    assert red("late.types").name == "RED"
    with pytest.raises(PayloadUnreadable, match="startup"):
        red("late.script")


GENERATED = "import enum\nfor name in ['Colour']:\n    globals()[name] = enum.Enum(name, 'RED')\n"


@pytest.mark.parametrize("is_installed", [True, False], ids=["installed", "imported lazily"])
@pytest.mark.parametrize(
    ("module", "files"),
    [
        ("late.types", {"late/__init__.py": ACTS, "late/types.py": ENUM + ACTS}),
        ("late", {"late/__init__.py": f"from .types import *\n{ACTS}", "late/types.py": ENUM}),
        (
            "late.types",
            {"late/__init__.py": "", "late/api.py": "from . import types", "late/types.py": GENERATED},
        ),
    ],
    ids=["defined", "re-exported", "generated"],
)
def test_the_classes_of_a_library_are_found(project, module, files, is_installed, tmp_path, monkeypatch):
    project(files | {"late_user.py": "" if is_installed else "lazy from late import api"})
    __import__("late_user")
    if is_installed:
        monkeypatch.setattr("site.getsitepackages", lambda: [str(tmp_path)])
    assert red(module).name == "RED"


def test_a_module_that_a_setting_names_is_not_a_script(project, settings):
    project({"late.py": ENUM + ACTS})
    settings.GATEWAYS = {"default": {"BACKEND": "late.Gateway"}}
    assert red("late").name == "RED"
