"""The health check reports work that is held up inside a live worker."""

import pytest

from django_durable import health
from tests.support.waiting import LONGEST, until
from tests.testapp.hosted_workflows import call, read_marks

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.mark.parametrize(("limit", "isolated"), [("--max-memory=1", "reuse"), ("--max-tasks=1", False)])
def test_the_health_check_reports_a_run_that_delays_the_recycling_of_its_worker(
    start, tmp_path, limit, isolated
):
    run = call.enqueue("wait_for_file", str(tmp_path / "marks"), isolated=isolated)
    worker = start(limit, "--shutdown-timeout=0").says(f"waiting for .* {run.id}")
    until(lambda: run.id in str(health.problems(max_age=0.5)))
    later = call.enqueue("count", str(tmp_path / "later"))
    (tmp_path / "marks.go").touch()
    assert worker.wait() == 0
    assert (run.status, later.status, len(read_marks(tmp_path / "marks"))) == ("SUCCESS", "ENQUEUED", 1)


def test_a_run_repeatedly_interrupted_by_shutdowns_is_reported_until_it_finishes(start, tmp_path):
    def is_reported():
        return run.id in str(health.problems(deep=True))

    def start_again():
        before = read_marks(tmp_path / "marks")
        worker = start("--shutdown-timeout=0")
        until(lambda: read_marks(tmp_path / "marks") != before)
        return worker

    run = call.enqueue("wait_for_file", str(tmp_path / "marks"))
    for _ in range(3):
        assert not is_reported()
        assert start_again().stop() == 0
    assert is_reported()
    start_again()
    assert is_reported()
    (tmp_path / "marks.go").touch()
    run.result(timeout=LONGEST)
    assert not is_reported()
