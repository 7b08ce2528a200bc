"""Subqueries for lists of runs. Compiling them with the ORM would take longer than executing them."""

from __future__ import annotations

from django.db.models import Func, JSONField


class FirstStep(Func):
    """A subquery that, given a run's id, selects one `column` of the run's first recorded step."""

    arity = 1
    template = (
        "(SELECT s.%(column)s FROM durable_step_output AS s "
        "WHERE s.workflow_id = %(expressions)s AND s.step = 1)"
    )


class CurrentExecution(Func):
    """A subquery that shows what a run is doing, given the ids of the run and its worker.

    It selects the JSON array [worker's name, step in progress, last recorded step].
    """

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
