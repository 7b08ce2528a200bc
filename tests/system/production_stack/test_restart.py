"""A restart of the server that loses no commit."""

import pytest

from tests.system.production_stack.processes import until

WORKFLOWS = """
    import time
    from pathlib import Path

    from django_durable import progress, step, workflow
    from django_durable.runs import reports

    if Path("slow").exists():
        reports.INTERVAL = 60  # On a busy machine, the slow writes could outlast the step's wait for them.

    @workflow(name="child")
    def child():
        pass

    @step
    def render(kind):
        if kind != "alone":
            Path("begun").touch()
        while not Path("begun" if kind == "alone" else "go").exists():
            time.sleep(0.01)
        if kind != "silent":
            progress(kind)
        if kind != "alone":
            child.enqueue()
        with open("calls", "a") as calls:
            print(kind, file=calls)
        while not Path("restarted").exists():
            time.sleep(0.02)

    @workflow(name="report")
    def report(kind):
        render(kind)
"""

# Storing the progress of the run "alone" keeps the worker busy until shortly after the gate has opened.
# Enqueueing a child keeps its parent locked for longer than that.
SLOW_WRITES = """
    CREATE TABLE gate ();
    CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        WHILE TG_TABLE_NAME = 'durable_event' AND NOT EXISTS (TABLE gate) LOOP
            PERFORM pg_sleep(0.01);
        END LOOP;
        PERFORM pg_sleep(TG_ARGV[0]::float8);
        RETURN NEW;
    END $$;
    CREATE TRIGGER pause BEFORE INSERT ON durable_event
        FOR EACH ROW WHEN (NEW.value ~ 'alone') EXECUTE FUNCTION pause(0.4);
    CREATE TRIGGER pause BEFORE INSERT ON durable_workflow_status
        FOR EACH ROW WHEN (NEW.name = 'child') EXECUTE FUNCTION pause(0.8);
"""
OPEN_GATE = "INSERT INTO gate DEFAULT VALUES"
PAUSED_WRITES = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"


@pytest.mark.parametrize("has_slow_writes", [False, True])
def test_a_database_restart_does_not_repeat_a_step_that_reported_progress_or_enqueued_a_run(
    project, postgres, has_slow_writes
):
    project.write("app/workflows.py", WORKFLOWS)
    project.write("calls", "")
    if has_slow_writes:
        postgres.query(SLOW_WRITES)
        project.write("slow", "")
    else:
        project.write("go", "")
    project.python("from app.workflows import report\nreport.enqueue('alone')\nreport.enqueue('parent')")
    worker = project.worker("--slots=3")
    if has_slow_writes:
        worker.until(lambda: postgres.query(PAUSED_WRITES))
        project.write("go", "")
        postgres.query(OPEN_GATE)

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


def test_an_enqueue_in_a_step_does_not_wait_for_the_progress_of_another_run(project, postgres):
    project.write("app/workflows.py", WORKFLOWS)
    postgres.query(SLOW_WRITES)
    project.write("slow", "")
    project.python("from app.workflows import report\nreport.enqueue('alone')\nreport.enqueue('silent')")
    worker = project.worker("--slots=3")
    worker.until(lambda: postgres.query(PAUSED_WRITES))
    project.write("go", "")

    worker.until(lambda: postgres.query("SELECT id FROM durable_workflow_status WHERE name = 'child'"))
    assert "closing its connection" not in worker.output  # That would have ended the other write.
    postgres.query(OPEN_GATE)
    project.write("restarted", "")
