"""The program against 0.2.0, continued: the commands of manage.py. Leave it as it is."""

from __future__ import annotations

import json
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from django_durable import control, models, retrieve, schedules, step, workflow
from django_durable.testing import drain, fail_step, shift

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]


@step
def fetch(value):
    return value


@pytest.fixture(autouse=True)
def add():
    @workflow(name="program.add", schedulable=True)
    def add(a=0, b=1):
        return a + fetch(b)

    return add


def manage(line, *more):
    out = StringIO()
    call_command(*line.split(), *more, stdout=out, stderr=StringIO())
    return out.getvalue().strip()


def test_a_command_enqueues_a_run_and_prints_its_result():
    models.Queue.objects.set("mail")
    line = "durable_enqueue program.add a=2 b=3 --id one --queue mail --priority 4 --delay 10m"
    assert manage(line) == "one"
    row = retrieve("one").record
    assert (row.queue, row.priority, row.status) == ("mail", 4, "DELAYED")
    shift(600), drain()
    assert manage(f"{line} --wait 30s").split() == ["one", "5"]
    assert json.loads(manage("durable_replay one --format json --database default"))["replayed"] == 1


def test_a_command_lists_the_runs_that_fit_its_filters(add):
    add.using(id="one", limit_key="k", partition_key="p", app_version="7", attributes={"a": 1}).enqueue()
    add.using(id="two").enqueue()

    def listed(filters):
        return [row["id"] for row in json.loads(manage(f"durable_runs list --format json {filters}"))]

    own = ["--limit-key k", "--partition-key p", "--app-version 7", "--attribute a=1"]
    assert [listed(each) for each in own] == [["one"]] * 4
    assert len(listed("--status queued --name program.add --queue default --since 1h")) == 2
    assert (len(listed("--limit 1")), listed("--until 1h"), listed("--schedule none")) == (1, [], [])


def test_a_command_changes_exports_and_imports_runs(add, tmp_path):
    run = add.using(id="one").enqueue()
    assert (manage("durable_runs cancel one --dry-run"), run.status) == ("1 would be cancelled", "ENQUEUED")
    assert manage("durable_runs cancel one --reason mistaken --cascade") == "1 cancelled"
    assert "mistaken" in manage("durable_runs show one")
    assert manage("durable_runs resume one") == "1 resumed"
    with fail_step(fetch, OSError):
        drain()
    assert manage("durable_runs retry --status failed") == "1 retried"
    drain()
    fork = manage("durable_runs fork one --from-step 2").split()[0]
    assert [each.name for each in control.steps(fork)] == ["fetch"]
    (tmp_path / "run.json").write_text(manage("durable_runs export one"))
    assert manage("durable_runs delete one") == "1 deleted"
    manage("durable_runs import --id copy", str(tmp_path / "run.json"))
    assert retrieve("copy").result() == 1


def test_a_command_shows_and_changes_schedules(add):
    schedules.set("daily", add, cron="@daily")
    assert [row["cron"] for row in json.loads(manage("durable_schedules list --format json"))] == ["@daily"]
    assert len(manage("durable_schedules next daily --count 2").splitlines()) == 2
    backfill = "durable_schedules backfill daily --since 2024-01-01 --until 2024-01-04"
    assert manage(f"{backfill} --dry-run").startswith("3 times")
    assert manage(backfill).startswith("3 started")
    assert manage("durable_schedules pause daily") == "daily: paused"
    assert manage("durable_schedules run daily").startswith("daily: started")
    assert manage("durable_schedules resume daily") == "daily: goes on"
    assert manage("durable_schedules delete daily") == "daily: deleted"
    assert (drain(), models.Schedule.objects.count()) == (4, 0)
    with pytest.raises(CommandError, match="beat"):
        manage("durable_schedules import-beat --dry-run")


def test_a_command_clears_a_limit():
    models.Limit.objects.set("stripe", max_running=1)
    manage("durable_limits clear stripe --database default")
    assert models.Limit.objects.in_use() == []


def test_a_command_prunes_only_the_runs_that_it_is_told_to(add):
    ended, cancelled = add.enqueue(), add.enqueue()
    cancelled.cancel(), drain()
    models.WorkflowStatus.objects.update(completed_at=ended.record.completed_at - timedelta(days=2))
    manage("durable_prune --older-than 1d --dry-run"), manage("durable_prune --older-than 3d")
    assert len(control.list_workflows()) == 2
    manage("durable_prune --older-than 1d --status cancelled")
    assert [row.id for row in control.list_workflows()] == [ended.id]


def test_commands_tell_that_a_run_waits_and_no_worker_is_alive(add):
    add.enqueue()
    with pytest.raises(CommandError, match="no worker is alive"):
        manage("durable_health --max-age 1m --app-version 2 --format json")

    class Interrupted(StringIO):
        def flush(self):
            raise KeyboardInterrupt  # Ctrl-C after the first picture

    out = Interrupted()
    call_command("durable_status", "--watch", "--format", "json", stdout=out)
    now = json.loads(out.getvalue())
    assert (now["workers"], [(each["queue"], each["in_line"]) for each in now["queues"]]) == (
        [],
        [("default", 1)],
    )
