"""Subqueries for lists of runs, written in raw SQL because the ORM is slow to compile them."""

from django.db.models import Func, JSONField


class FirstStep(Func):
    """A subquery that, given a run's id, selects one `column` of the run's first recorded step."""

    arity = 1
    template = (
        "(SELECT s.%(column)s FROM durable_step_output AS s "
        "WHERE s.workflow_id = %(expressions)s AND s.step = 1)"
    )


class CurrentExecution(Func):
    """A subquery for what a run is doing: [worker's name, step in progress, last recorded step], as JSON."""

    arity = 2  # the ids of the run and its worker
    output_field = JSONField()
    template = """(
        SELECT jsonb_build_array(e.hostname || ':' || e.pid, e.steps -> run.id -> -1, (
            SELECT jsonb_build_array(s.step, s.name) FROM durable_step_output AS s
            WHERE s.workflow_id = run.id AND s.step > 0 ORDER BY s.step DESC LIMIT 1
        ))
        FROM (VALUES (%(expressions)s)) AS run (id, executor_id)
        JOIN durable_executor AS e ON e.id = run.executor_id
    )"""
