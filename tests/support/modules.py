"""Modules for code that a test executes from a string."""

from importlib.abc import Loader
from importlib.machinery import ModuleSpec
from importlib.util import module_from_spec


def make_module(name):
    # Since Python 3.15, formatting a traceback warns about a module whose spec has no loader.
    return module_from_spec(ModuleSpec(name, Loader()))
