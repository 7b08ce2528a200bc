"""Faults that the engine has had or could have. The simulation must find each of them."""

import inspect
import textwrap
from typing import Any, NamedTuple

import pytest

from django_durable.claims import rates
from django_durable.database import locks, sql, statements
from django_durable.models import limit
from django_durable.models.claim import ClaimManager
from django_durable.runs import enqueue, refusals, turns
from django_durable.runs.ownership import Witnesses
from django_durable.schedules import firing
from django_durable.tasks.execution import TaskDeclaration
from django_durable.worker.pool import admission
from django_durable.worker.services import maintenance
from django_durable.workflows import deferrals, faults, outcome, undo
from django_durable.workflows.bodies.workflow import WorkflowBody
from django_durable.workflows.calls import events, task_effects
from django_durable.workflows.runner import Runner
from django_durable.workflows.steps import batches, call, limits
from django_durable.workflows.steps.attempts import StepCall
from tests.support.mutants import Break, in_every_statement, in_python, in_sql

EXTRA_RECORD = """
    INSERT INTO durable_step_output (
        workflow_id, step, name, serialization, attempts, started_at, completed_at
    )
    SELECT %(id)s::text, -1000 - count(*), 'durable.extra', 'json', 1, now(), now() FROM durable_step_output
"""


class Mutant(NamedTuple):
    break_it: Break
    symptom: str  # a regular expression for the failure
    features: tuple[str, ...] = ()  # Seeds that draw these find it sooner.


def in_source(function: Any, old: str, new: str) -> Break:
    """Change the source code of a function that has no closure."""
    function = inspect.unwrap(function)

    def break_it(monkeypatch: pytest.MonkeyPatch) -> None:
        source = textwrap.dedent(inspect.getsource(function))
        assert old in source, f"{old!r} is not in {function.__qualname__}"
        defined: dict[str, Any] = {}
        exec(source.replace(old, new), function.__globals__, defined)
        monkeypatch.setattr(function, "__code__", inspect.unwrap(defined[function.__name__]).__code__)

    return break_it


def in_triggers(name: str, old: str, new: str) -> Break:
    """Change the stored functions that have `name` in their names, and their triggers."""

    def break_it(monkeypatch: pytest.MonkeyPatch) -> None:
        right = sql.load_functions()
        wrong = {each: text.replace(old, new) for each, text in right.items() if name in each}
        assert right | wrong != right, f"{old!r} is not in {list(wrong)}"
        monkeypatch.setattr(sql, "load_functions", lambda: right | wrong)

    return break_it


def both(first: Break, second: Break) -> Break:
    return lambda monkeypatch: (first(monkeypatch), second(monkeypatch))


def store_without_fence(context, value, delay=0.0):
    params = events._build_unrecorded_change(context, events.PROGRESS, value).params
    statements.fetch("insert_event", {**params, "id": context.run.id}, context.using)


MUTANTS = {
    "hole": Mutant(in_python(Witnesses, "find", lambda *_: {}), "is missing|without a record"),
    "stays-pending": Mutant(in_python(ClaimManager, "adopt", lambda *_: []), "nothing has moved.*PENDING"),
    "unfenced-progress": Mutant(
        in_python(events, "_submit", store_without_fence), "without holding its claim", ("progress",)
    ),
    "lost-wake-up": Mutant(in_sql("lock_waits", "FOR UPDATE SKIP LOCKED", ""), "already happened"),
    "no-token-check": Mutant(
        in_sql("insert_steps_alone", " AND owned.claim_token = s.token", ""), "without holding its claim"
    ),
    "cancel-not-handled": Mutant(
        in_triggers("follow_up", "NOT IN ('SUCCESS',", "NOT IN ('SUCCESS', 'CANCELLED',"),
        "handlers were enqueued",
        ("on_failure",),
    ),
    "follow-up-does-not-wait": Mutant(
        in_triggers("turn", " OR w.executor_id IS NOT NULL", ""),
        "overlaps with its follow-up",
        ("undo",),
    ),
    "handler-before-undo": Mutant(
        in_triggers("follow_up", "previous := new_id;", ""),
        "before its undo had ended",
        ("undo", "on_failure"),
    ),
    "undo-in-order": Mutant(in_source(undo.undo_steps, '"-id"', '"id"'), "was undone before", ("undo",)),
    "undo-not-stored": Mutant(
        in_python(call.RecordedStepCall, "_store_undo", lambda *_: None),
        "nothing undoes|succeeded without",
        ("undo",),
    ),
    "restart-after-undo": Mutant(
        both(
            in_triggers("keep_undone", "NEW.completed_at IS NULL AND OLD.headers ? 'undo'", "false"),
            in_python(refusals.RunFacts, "is_undone", False),
        ),
        "on top of its undo",
        ("undo",),
    ),
    "fork-after-undo": Mutant(
        both(
            in_sql("select_run_facts", "u.workflow_id = w.id", "false"),
            in_python(call, "check_not_copied", lambda *_: None),
        ),
        "which was undone",
        ("undo",),
    ),
    "batch-repeated": Mutant(
        in_python(batches.BatchCall, "has_committed", lambda *_: False),
        "has changed the rows",
        ("in_batches",),
    ),
    "batch-skips-a-row": Mutant(
        in_source(batches.BatchLoop.run, "len(found) <= size", "len(found) <= size + 1"),
        "succeeded, but",
        ("in_batches",),
    ),
    "batches-without-end": Mutant(
        in_source(batches.MatchingRows.read_keys, "pk__lte=position.last, ", ""),
        "has changed the rows",
        ("in_batches",),
    ),
    "history-per-batch": Mutant(
        in_sql("insert_batch_position", "WITH ", f"WITH extra AS ({EXTRA_RECORD}), "),
        "grows with the batches",
        ("in_batches",),
    ),
    "follow-keeps-arguments": Mutant(
        in_sql("update_follower", "WHERE w.id = %(id)s", "WHERE w.id = %(id)s AND false"),
        "a change is missed|no run has started",
        ("follow",),
    ),
    "follow-always-enqueues": Mutant(
        in_source(turns.resolve_duplicate, 'on_duplicate == "follow"', 'on_duplicate == ""'),
        "all wait to follow",
        ("follow",),
    ),
    "replace-does-not-cancel": Mutant(
        in_python(turns, "_cancel_others", lambda *_: None), "replaces the others", ("replace",)
    ),
    "turn-ends-at-cancel": Mutant(
        both(
            in_triggers("turn", " OR NEW.executor_id IS NOT NULL", ""),
            # The engine's own invariant would notice it before the model can.
            in_sql(
                "select_broken_invariants", "FROM broken\n", "FROM broken WHERE invariant <> 'wrong_turn'\n"
            ),
        ),
        "had stopped|overlaps with",
        ("replace",),
    ),
    "newest-first": Mutant(
        in_sql("update_turns", "ORDER BY t.position", "ORDER BY t.position DESC"),
        "overtook",
        ("ordered",),
    ),
    "one-turn-for-all-keys": Mutant(
        in_triggers("hold_new_run", "'limit ' || NEW.limit_key", "'limit ' || left(NEW.limit_key, 3)"),
        "nothing has moved",
        ("ordered",),
    ),
    "pattern-ignored": Mutant(
        in_every_statement("p.pattern AND starts_with", "false AND starts_with"),
        "in flight, but customer",
        ("pattern",),
    ),
    "retry-not-counted": Mutant(
        in_source(StepCall.run, "self.needs_start", "self.needs_start and not self.failures"),
        "exceed . starts",
        ("step_rate",),
    ),
    "cost-ignored": Mutant(
        in_source(rates._take_start, "range(request.costs[key])", "range(1)"),
        "exceed . starts",
        ("step_rate",),
    ),
    "wait-keeps-slot": Mutant(
        in_source(limits.wait_in_body, "+ context.suspend_after", "+ 5"), "kept its slot", ("step_rate",)
    ),
    "wait-costs-attempt": Mutant(
        in_source(call.RecordedStepCall.wait_for_limits, "yield from", "self.failures += 1; yield from"),
        "has cost",
        ("step_rate",),
    ),
    "steps-ignore-hold": Mutant(
        in_source(rates._schedule, "limit.held_until or ", ""), "began during a hold", ("hold",)
    ),
    "hold-rolled-back": Mutant(
        in_source(limit._write_hold, "after_attempt.get()", "None"), "began during a hold", ("hold",)
    ),
    "claims-ignore-hold": Mutant(
        in_every_statement(
            "SELECT h.key FROM durable_limit_hold AS h WHERE",
            "SELECT h.key FROM durable_limit_hold AS h WHERE false AND",
        ),
        "claimed during a hold",
        ("hold",),
    ),
    "queue-rate-ignored": Mutant(
        in_sql("select_start_counts", "s.started_at >", "false AND s.started_at >"),
        "started within .* the (queue|partition)",
        ("rate",),
    ),
    "key-rate-ignored": Mutant(
        in_every_statement("extract(epoch FROM l.window)", "0"), "started within .* the key", ("rate",)
    ),
    "outage-costs-attempt": Mutant(
        in_source(faults.blame, "and is_outage(", "and '.tasks.' not in run.name and is_outage("),
        "is at attempt . after",
        ("task",),
    ),
    "task-gives-up-early": Mutant(
        in_source(TaskDeclaration.get_retry_delay, "run.attempt + 1", "run.attempt + 2"),
        "failed with attempts left",
        ("task",),
    ),
    "task-repeats-its-enqueue": Mutant(
        in_python(task_effects.TaskEffects, "_store_salt", lambda *_: None), "has enqueued . runs", ("task",)
    ),
    "task-finished-unwritten": Mutant(
        in_source(Runner._send_task_finished, "if not was_owned:", "if False:"),
        "task_finished was sent",
        ("task",),
    ),
    "schedule-skips-missed": Mutant(
        in_source(firing._find_due, "row.catch_up == Schedule.CatchUp.ALL", "False"),
        "was skipped",
        ("schedule",),
    ),
    "schedule-ignores-pause": Mutant(
        in_every_statement("s.paused_at IS NULL AND s.problem", "s.problem"), "is paused", ("schedule",)
    ),
    "schedule-fires-early": Mutant(
        in_source(firing.plan_firing, "first > row.now", "False"), "before its time", ("schedule",)
    ),
    "never-quarantined": Mutant(
        both(
            in_sql("update_runs_of_crashed", "w.claims > %(max_claims)s", "false"),
            in_source(Runner._admit, "if crashes and", "if False and"),
        ),
        "still executes after",
        ("quarantine",),
    ),
    "retry-counts-as-crash": Mutant(
        in_source(outcome._classify, "failures=1, forgiven=1", "failures=1"),
        "quarantined after only",
        ("quarantine",),
    ),
    "suspects-run-together": Mutant(
        in_python(admission, "_is_suspect", lambda run: False), "crashes of another run", ("quarantine",)
    ),
    "enqueue-does-not-notify": Mutant(
        in_python(enqueue, "notify_workers", lambda *_: None),
        "not noticed a run for 4 s",
        ("notify",),
    ),
    "listeners-do-not-poll": Mutant(
        in_python(maintenance, "LISTENING_INTERVAL", 600.0),
        "not noticed a run for 16 s|nothing has moved",
        ("notify",),
    ),
    "mismatch-starts-undo": Mutant(
        in_python(outcome, "must_wait_for_deploy", lambda *_, **__: False),
        "undone because of a deploy",
        ("deploy",),
    ),
    "broken-replay-starts-undo": Mutant(
        in_python(WorkflowBody, "find_mismatch", lambda *_, **__: None),
        "undone because of a deploy",
        ("deploy",),
    ),
    "no-retry-after-rollback": Mutant(
        in_python(deferrals, "SHORTEST_DEFERRAL", deferrals.LONGEST_DEFERRAL),
        "nothing has moved.*DELAYED",
        ("deploy",),
    ),
    "blocked-run-keeps-slot": Mutant(
        in_python(locks, "MAX_BLOCKED", 0), "keeps an unrelated run", ("transaction",)
    ),
    "timers-wait-for-locks": Mutant(
        in_sql("update_delayed_now_due", " SKIP LOCKED", ""), "keeps an unrelated run", ("transaction",)
    ),
}


def break_engine(name: str) -> None:
    """Break the engine for the life of this process."""
    MUTANTS[name].break_it(pytest.MonkeyPatch())
