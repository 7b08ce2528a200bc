"""A restart of the server that loses no commit."""

from __future__ import annotations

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
        progress("rendering")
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


def test_a_database_restart_does_not_repeat_a_step_that_reported_progress_or_enqueued_a_run(
    project, postgres
):
    project.write("app/workflows.py", WORKFLOWS)
    project.write("calls", "")
    project.manage("migrate")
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
