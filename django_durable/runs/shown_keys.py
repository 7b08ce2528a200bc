"""Hides the keys that are made from arguments, if whoever reads them may not see those arguments.

A key is compared with its template, such as "user:{password}", so no payload has to be loaded.
"""

import re
from collections.abc import Iterable
from contextvars import ContextVar
from copy import deepcopy
from string import Formatter
from typing import Any

from django_durable.core.headers import FOLLOWS_HEADER, SCHEDULE_TEMPLATES_HEADER, TEMPLATES_HEADER
from django_durable.declarations.registry import KEYS, steps, workflows
from django_durable.exceptions.messages import UNIQUE_PREFIX, is_written_call
from django_durable.models.limit import Limit, RateWaiter
from django_durable.models.schedule import Schedule
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads.redaction import HIDDEN, redacted, redacts

# The admin sets this for a user without the permission `view_payload`.
hides_payloads: ContextVar[bool] = ContextVar("durable_hides_payloads", default=False)


def may_hide_keys() -> bool:
    return hides_payloads.get() or redacts()


def show_key(run: WorkflowStatus, option: str) -> str | None:
    """Return the run's "limit_key" or "partition_key" as it may be displayed."""
    key: str | None = getattr(run, option)
    if not (key and may_hide_keys()):
        return key
    if option == "partition_key" and (followed := run.headers.get(FOLLOWS_HEADER)):  # It may be inherited.
        runs = WorkflowStatus.objects.using(run._state.db).filter(pk=followed)
        origin = runs.only("name", "headers", option).first()
        if origin is None or origin.partition_key == key:
            return HIDDEN if origin is None else show_key(origin, option)
    return _mask(key, _list_templates(run, option), run.name)


def show_limit_key(key: str, using: str, workflow: str = "") -> str:
    """Return a limit key as it may be displayed, judging by its latest run or else by the code."""
    if not may_hide_keys():
        return key
    runs = WorkflowStatus.objects.using(using).filter(limit_key=key).only("name", "headers")
    if run := runs.order_by("-created_at", "-id").first():
        return _mask(key, _list_templates(run, "limit_key"), run.name)
    templates: list[object] = [step.limit_key for step in [*steps.values()]]
    templates += [each.get_template("limit_key") for each in workflows]
    if key in templates:  # The code spells it out.
        return key
    is_known = any(_match(key, template) for template in templates)
    if not is_known and RateWaiter.objects.using(using).filter(key=key).exists():
        # A deploy has changed the template of the step that waits for it.
        return key if Limit.objects.using(using).filter(pk=key).exists() else HIDDEN
    return _mask(key, templates, workflow)


def show_deduplication_id(run: WorkflowStatus) -> str | None:
    """Return the run's deduplication id, unless the option `unique` has made it and it may be a secret."""
    key = run.deduplication_id
    if key is None or is_written_call(key):  # It only repeats the arguments.
        return None
    is_derived = key.startswith(UNIQUE_PREFIX) or any(_list_templates(run, "unique"))
    return HIDDEN if is_derived and may_hide_keys() else key


def show_options(schedule: Schedule) -> dict[str, Any]:
    """Return the options of a schedule's runs as they may be displayed."""
    options, inherited = {**schedule.options}, schedule.inherited or {}
    keys = {name: options.get(name) for name in (*KEYS, "deduplication_id")}
    run = WorkflowStatus(
        name=schedule.workflow, headers={SCHEDULE_TEMPLATES_HEADER: schedule.templates}, **keys
    )
    options |= {name: show_key(run, name) for name in KEYS} | {"deduplication_id": show_deduplication_id(run)}
    for name, key in keys.items():
        # The row doesn't have the decorator's templates, and today's code may no longer have them either.
        is_unknown = key == inherited.get(name) == options[name]
        if key is None or options[name] is None or (is_unknown and may_hide_keys()):
            del options[name]
    return options


def _list_templates(run: WorkflowStatus, option: str) -> list[object]:
    """Return the templates that may have produced a run's key. Other arguments get it from today's code."""
    stored = run.headers.get(TEMPLATES_HEADER)
    if stored is not None and option not in stored:  # The caller has spelled the key out.
        return []
    stored = stored or run.headers.get(SCHEDULE_TEMPLATES_HEADER) or {}
    declared = workflows.get(run.name).get_template(option) if workflows.knows(run.name) else None
    return [stored.get(option), declared]


def _mask(key: str, templates: Iterable[object], workflow: str) -> str:
    """Replace the arguments in a key with HIDDEN, if it fits a template and one of them is a secret."""
    for template in templates:
        if any(_is_secret(*each, workflow) for each in _match(key, template)):
            return "".join(text + (HIDDEN if field else "") for text, field, *_ in _parse(template))
    return key


def _match(key: str, template: object) -> list[tuple[str, str]]:
    """Return each placeholder of a template with its text in the key, or nothing if the key doesn't fit."""
    parts = _parse(template)
    pattern = "".join(re.escape(text) + ("(.*)" if field else "") for text, field, *_ in parts)
    found = re.fullmatch(pattern, key, re.DOTALL)
    return [*zip((field for _, field, *_ in parts if field), found.groups(), strict=True)] if found else []


def _parse(template: object) -> list[tuple[str, str | None, str | None, str | None]]:
    return [*Formatter().parse(template)] if isinstance(template, str) else []


def _is_secret(field: str, text: str, workflow: str) -> bool:
    """Return whether the value of a placeholder, such as `password` or `user[token]`, must be hidden."""
    if re.search(r"[{\[(]", text):  # It is a whole dictionary or object, of which a part may be secret.
        return True
    value: Any = text
    for name in reversed(re.findall(r"[^][.]+", field)):
        value = {name: value}
    call = {"args": [], "kwargs": value}
    return hides_payloads.get() or redacted(deepcopy(call), workflow, "input") != call
