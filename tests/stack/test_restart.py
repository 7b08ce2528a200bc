"""A restart of the server that loses no commit."""

from __future__ import annotations

import pytest

from tests.stack.processes import until

WORKFLOWS = """
    import time
    from pathlib import Path

    from django_durable import progress, step, workflow

    @workflow(name="child")
    def child():
        pass

    @step
    def render(kind):
        if kind == "parent" and Path("slow").exists():
            time.sleep(0.1)
        progress(kind)
        if kind == "parent":
            child.enqueue()
        with open("calls", "a") as calls:
            print(kind, file=calls)
        while not Path("restarted").exists():
            time.sleep(0.02)

    @workflow(name="report")
    def report(kind):
        render(kind)
"""

# The worker is still storing the other run's progress when the parent reports its own. By the time it gets to
# the parent's, the enqueue would have locked the run.
SLOW_WRITES = """
    CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN PERFORM pg_sleep(0.4); RETURN NEW; END';
    CREATE TRIGGER pause BEFORE INSERT ON durable_event
        FOR EACH ROW WHEN (NEW.value ~ 'alone') EXECUTE FUNCTION pause();
    CREATE TRIGGER pause BEFORE INSERT ON durable_workflow_status
        FOR EACH ROW WHEN (NEW.name = 'child') EXECUTE FUNCTION pause();
"""


@pytest.mark.parametrize("has_slow_writes", [False, True])
def test_a_database_restart_does_not_repeat_a_step_that_reported_progress_or_enqueued_a_run(
    project, postgres, has_slow_writes
):
    project.write("app/workflows.py", WORKFLOWS)
    project.write("calls", "")
    project.manage("migrate")
    if has_slow_writes:
        project.write("slow", "")
        postgres.query(SLOW_WRITES)
    project.python("from app.workflows import report\nreport.enqueue('alone')\nreport.enqueue('parent')")
    worker = project.worker("--slots=3")

    def calls():
        return sorted((project.folder / "calls").read_text().split())

    def statuses():
        return sorted(status for (status,) in postgres.query("SELECT status FROM durable_workflow_status"))

    until(lambda: len(calls()) == 2 and statuses() == ["PENDING", "PENDING", "SUCCESS"])
    postgres.crash()
    postgres.start()
    project.write("restarted", "")

    worker.until(lambda: set(statuses()) == {"SUCCESS"})
    assert calls() == ["alone", "parent"]
    assert len(statuses()) == 3
