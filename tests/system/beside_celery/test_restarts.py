"""Chains and chords on a worker whose database keeps restarting."""

import json

import pytest

from tests.stages import only_if_thorough
from tests.support.sizes import size

pytestmark = [pytest.mark.slow, only_if_thorough]

CANVASES, RESTARTS = size((180, 3), thorough=(300, 5))
FAILING = 5  # Each fifth canvas has a task that fails.
SEND = f"""
from tests.system.beside_celery.scenarios import Case

for number in range({CANVASES}):
    case = Case(number, None)
    first = case.task("first", "query")
    second = case.task("second", "return" if number % {FAILING} else "fail")
    (case.chord(first, second) if number % 2 else case.guard(first | second | case.task("body"))).delay()
"""
ENDED = "SELECT count(completed_at), count(*) FROM durable_workflow_status"


def test_each_canvas_runs_its_callback_or_errback_once_despite_database_restarts(server, project):
    project.write("settings.py", "CELERY_TASK_ACKS_LATE = True")  # Otherwise, an interrupted task fails.
    project.python(SEND)
    worker = project.worker("--slots=4", "--preload", NOTES=str(project.folder))
    for restart in range(1, RESTARTS + 1):
        least = restart * 2 * CANVASES // RESTARTS  # Each canvas has three runs.
        worker.until(lambda least=least: server.query(ENDED)[0][0] >= least)
        server.crash()
        server.start()
    assert len(set(server.query(ENDED)[0])) == 2, "the work was done before the last restart"
    worker.until(lambda: len(set(server.query(ENDED)[0])) == 1)
    assert worker.stop() == 0

    expected = {f"{number}/None/{'body' if number % FAILING else 'errback'}" for number in range(CANVASES)}
    notes = map(json.loads, (project.folder / "notes").read_text().splitlines())
    ran = {task_id for task_id, text in notes if text.startswith("run")}
    assert {each for each in ran if each.endswith(("body", "errback"))} == expected
    # A task that is sent twice gets a second run, whose id has a suffix.
    sent = server.query("SELECT id, status FROM durable_workflow_status WHERE id ~ 'body|errback'")
    assert dict(sent) == dict.fromkeys(expected, "SUCCESS")
