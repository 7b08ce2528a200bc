"""The source of a shop's order workflow, and the edits that a deploy may make to it.

The edits change the source text, so a renamed function really no longer exists. A name in quotes identifies
an effect or a result, and stays the same when its function is renamed.
"""

import re
from itertools import pairwise
from textwrap import indent
from typing import NamedTuple

TASKS_MODULE = "everyday_tasks"
WORKFLOWS_MODULE = "everyday_workflows"

TASKS = """
from django_durable.tasks import task
from tests.workflows.replay.everyday_shop import outside

@task()
def confirm(order_id):
    outside.do(order_id, "confirm")

@task()
def update_crm(order_id):
    outside.do(order_id, "update_crm")

@task()
def alert_sales(order_id):
    outside.do(order_id, "alert_sales")
"""

WORKFLOWS = f"""
from django_durable import patch, recv, sleep, step, workflow, workflow_id
from tests.testapp.models import Ledger
from tests.workflows.replay.everyday_shop import DAY, SLOW_PARCEL, outside
from {TASKS_MODULE} import *

@step(atomic=True)
def release(order_id):
    Ledger.objects.create(run_id=order_id, step="release")

@step(atomic=True, undo=release)
def reserve(order_id):
    Ledger.objects.create(run_id=order_id, step="reserve")
    outside.meet_trouble(order_id, "reserve")

@step()
def refund(order_id):
    outside.do(order_id, "refund")

@step(max_attempts=3, interval=3600, undo=refund)
def charge(order_id, idempotency_key=""):
    outside.do(order_id, "charge", idempotency_key)

@step(max_attempts=3, interval=3600)
def send_invoice(order_id):
    outside.do(order_id, "send_invoice")

@step(max_attempts=3, interval=3600)
def pay_seller(order_id, idempotency_key=""):
    outside.do(order_id, "pay_seller", idempotency_key)

@step()
def check_fraud(order_id):
    outside.do(order_id, "check_fraud")

@workflow()
def award_points(order_id):
    outside.do(order_id, "award_points")

@workflow()
def send_survey(order_id):
    outside.do(order_id, "send_survey")

@workflow()
def restock(order_id):
    outside.do(order_id, "restock")

@workflow()
def ship(order_id):
    if order_id == SLOW_PARCEL:
        sleep(DAY)
    outside.do(order_id, "ship")
    return workflow_id()

@workflow()
def fulfil(order_id):
    results = dict()
BODY
    return results
"""

# The calls of `fulfil`, in order. Enqueues of the same kind are neighbours, and are followed by a call that
# has no record while the run is at it. That is where an enqueue can get the record of another unnoticed.
CALLS = {
    "reserve": "reserve(order_id)",
    "charge": "charge(order_id)",
    "confirm": 'results["confirm"] = confirm.enqueue(order_id).id',
    "update_crm": 'results["update_crm"] = update_crm.enqueue(order_id).id',
    "send_invoice": "send_invoice(order_id)",
    "sleep": "sleep(DAY)",
    "award_points": 'results["award_points"] = award_points.enqueue(order_id).id',
    "send_survey": 'results["send_survey"] = send_survey.enqueue(order_id).id',
    "recv": 'recv("packed")',
    "ship": 'results["ship"] = ship.enqueue(order_id).result()',
    "pay_seller": "pay_seller(order_id)",
}
NEW_CALLS = {
    "check_fraud": "check_fraud(order_id)",
    "alert_sales": 'results["alert_sales"] = alert_sales.enqueue(order_id).id',
    "restock": 'results["restock"] = restock.enqueue(order_id).id',
}
NAMES = list(CALLS)
LINES = list(CALLS.values())
WAITS = ["sleep", "recv"]
STEPS = ["reserve", "charge", "send_invoice", "pay_seller"]
TASK_NAMES = ["confirm", "update_crm"]
WORKFLOW_NAMES = ["award_points", "send_survey", "ship", "fulfil"]


class Edit(NamedTuple):
    """A version of the shop's code, and what is expected of the runs that meet it."""

    name: str
    modules: dict[str, str]  # the source of each module, in the order of their imports
    may_stop: tuple[str, ...] = ()  # the functions whose runs may stop; none for a safe change
    added: tuple[str, ...] = ()
    removed: str | None = None
    position: int = 0  # the number of calls before the added or removed one
    topic: str = "packed"  # under which the warehouse sends its message


def build_modules(lines=LINES):
    body = indent("\n".join(lines), "    ")
    return {TASKS_MODULE: TASKS, WORKFLOWS_MODULE: WORKFLOWS.replace("BODY", body)}


def substitute(modules, pattern, replacement):
    edited = {name: re.sub(pattern, replacement, source) for name, source in modules.items()}
    assert edited != modules, pattern
    return edited


def change_calls(name, start, end, new, *, is_patched, **expected):
    """Replace the calls from `start` up to `end` with the lines in `new`."""
    if is_patched:
        branches = [indent("\n".join(lines or ["pass"]), "    ") for lines in (new, LINES[start:end])]
        new = ['if patch("the edit"):', branches[0], "else:", branches[1]]
    modules = build_modules([*LINES[:start], *new, *LINES[end:]])
    if is_patched:
        return Edit(f"{name} with a patch", modules, position=start, **expected)
    return Edit(name, modules, may_stop=("fulfil",), position=start, **expected)


def rename(function, option=None):
    """Rename a function everywhere, and add an option to its decorator."""
    modules = build_modules()
    if option:
        modules = substitute(modules, rf"(@\w+\()(.*\ndef {function}\()", rf"\1{option}, \2")
    return substitute(modules, rf'(?<![".])\b{function}\b', f"{function}_v2")


def move_tasks():
    modules = substitute(build_modules(), TASKS_MODULE, "everyday_jobs")
    return {"everyday_jobs": modules.pop(TASKS_MODULE), **modules}


def list_additions(*added, is_patched=False):
    lines = [NEW_CALLS[name] for name in added]
    for index, place in enumerate([*(f"before {name}" for name in NAMES), "at the end"]):
        name = f"add {', '.join(added)} {place}"
        yield change_calls(name, index, index, lines, is_patched=is_patched, added=added)


def list_removals(*, is_patched=False):
    for index, name in enumerate(NAMES):
        yield change_calls(f"remove {name}", index, index + 1, [], is_patched=is_patched, removed=name)


def list_swaps(*, is_patched=False):
    for index, (first, second) in enumerate(pairwise(NAMES)):
        lines = [CALLS[second], CALLS[first]]
        yield change_calls(f"swap {first} and {second}", index, index + 2, lines, is_patched=is_patched)


def list_renames():
    for name in STEPS:
        yield Edit(f"rename {name}", rename(name), may_stop=("fulfil",))
    # Without an alias, a function's own unfinished runs stop, but not the runs that enqueued it.
    for name in (*TASK_NAMES, *WORKFLOW_NAMES):
        yield Edit(f"rename {name}", rename(name), may_stop=(name,))
    yield Edit("move the tasks to another module", move_tasks(), may_stop=tuple(TASK_NAMES))
    yield Edit(
        "rename the topic",
        substitute(build_modules(), '"packed"', '"boxed"'),
        may_stop=("fulfil",),
        topic="boxed",
    )


def list_safe_renames():
    for name in STEPS:
        yield Edit(f"rename {name} but keep its name", rename(name, f'name="{name}"'))
    for module, names in ((TASKS_MODULE, TASK_NAMES), (WORKFLOWS_MODULE, WORKFLOW_NAMES)):
        for name in names:
            yield Edit(f"rename {name} with an alias", rename(name, f'aliases=["{module}.{name}"]'))


ORIGINAL = Edit("change nothing", build_modules())
EDITS = {
    "change nothing": [ORIGINAL],
    "add a step": list(list_additions("check_fraud")),
    "add a task": list(list_additions("alert_sales")),
    "add a workflow": list(list_additions("restock")),
    # The answer of patch() doesn't depend on the calls that follow it, so one patch adds all three.
    "add with a patch": list(list_additions(*NEW_CALLS, is_patched=True)),
    "remove": list(list_removals()),
    "remove with a patch": list(list_removals(is_patched=True)),
    "swap": list(list_swaps()),
    "swap with a patch": list(list_swaps(is_patched=True)),
    "rename": list(list_renames()),
    "rename but keep the old name": list(list_safe_renames()),
}
