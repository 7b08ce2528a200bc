"""Keeps moved modules importable under their former names, which programs and stored values still use."""

from __future__ import annotations

import sys
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType

FOLDERS = {
    f"django_durable.{name}" for name in ("core.payloads", "diagnostics", "engine", "engine.execution")
}
MODULES = {
    "django_durable.claimed_run": "django_durable.core.run",
    "django_durable.claims.reason_types": "django_durable.runs.reasons.causes",
    "django_durable.claims.waiting_reasons": "django_durable.runs.reasons.causes",
    "django_durable.contrib.celery.backend": "django_durable.contrib.celery.results.backend",
    "django_durable.core.payloads.codecs": "django_durable.payloads.supported_types",
    "django_durable.core.payloads.serialization": "django_durable.payloads.serializer",
    "django_durable.diagnostics.reasons": "django_durable.runs.reasons.causes",
    "django_durable.diagnostics.stats": "django_durable.runs.stats",
    "django_durable.engine.declared": "django_durable.registry",
    "django_durable.engine.execution.replay": "django_durable.inspection.dry_run",
    "django_durable.engine.execution.step_context": "django_durable.workflows.runtime.context",
    "django_durable.engine.listing": "django_durable.inspection.filters",
    "django_durable.find_queues": "django_durable.runs.stats",
    "django_durable.find_runs": "django_durable.inspection.filters",
    "django_durable.options": "django_durable.core.options",
    "django_durable.statuses": "django_durable.core.states",
    "django_durable.workflow_function": "django_durable.decorators",
    "django_durable.workflows.dry_run": "django_durable.inspection.dry_run",
    "django_durable.workflows.filters": "django_durable.inspection.filters",
    "django_durable.workflows.handle": "django_durable.workflows.calls.handle",
    "django_durable.workflows.history": "django_durable.inspection.history",
    "django_durable.workflows.recorded_steps": "django_durable.workflows.calls.handle",
    "django_durable.workflows.step_context": "django_durable.workflows.runtime.context",
}


class FormerNames(MetaPathFinder, Loader):
    """An import hook that loads a moved module under its former name."""

    def find_spec(self, fullname: str, path: object, target: object = None) -> ModuleSpec | None:
        if fullname in FOLDERS or fullname in MODULES:
            return ModuleSpec(fullname, self, is_package=fullname in FOLDERS)
        return None

    def exec_module(self, module: ModuleType) -> None:
        if module.__name__ in MODULES:
            sys.modules[module.__name__] = import_module(MODULES[module.__name__])


def register() -> None:
    sys.meta_path.append(FormerNames())
