"""Subqueries for lists of runs. Compiling them with the ORM would take longer than executing them."""

from __future__ import annotations

from django.db.models import Func, JSONField


class FirstStep(Func):
    """Takes the id of a run, and selects the `column` of its first checkpoint."""

    arity = 1
    template = (
        "(SELECT s.%(column)s FROM durable_step_output AS s "
        "WHERE s.workflow_id = %(expressions)s AND s.step = 1)"
    )


class CurrentExecution(Func):
    """Takes the ids of a run and its worker. Selects [worker's name, step in progress, last checkpoint]."""

    arity = 2
    output_field = JSONField()
    template = """(
        SELECT jsonb_build_array(e.hostname || ':' || e.pid, e.steps -> run.id -> -1, (
            SELECT jsonb_build_array(s.step, s.name) FROM durable_step_output AS s
            WHERE s.workflow_id = run.id AND s.step > 0 ORDER BY s.step DESC LIMIT 1
        ))
        FROM (VALUES (%(expressions)s)) AS run (id, executor_id)
        JOIN durable_executor AS e ON e.id = run.executor_id
    )"""
