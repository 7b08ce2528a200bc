"""Runs this project from a test, on the test's database."""

import json
import os
import subprocess
import sys
from collections import Counter

from django_durable import control
from tests.meta.tree import ROOT
from tests.support.workers import database_url


def play(half, folder=ROOT, project="celery_project"):
    """Run a command of a project's `__main__.py` with the release in this folder, and return the output."""
    command = [sys.executable, "-m", f"tests.releases.{project}", half]
    environment = os.environ | {
        "DATABASE_URL": database_url(),
        "PYTHONPATH": os.pathsep.join([str(folder), str(ROOT)]),
    }
    return subprocess.check_output(command, cwd=folder, env=environment, timeout=120)


def check_finished(output):
    report = json.loads(output)
    print(report)  # shown if an assertion fails
    assert report["before"]["retrying"] == ["RETRY", "ConnectionError('retrying')"]
    assert report["before"]["chain"] == report["before"]["chord"] == ["PENDING", None]
    assert report["after"].pop("revoked")[0] == "REVOKED"
    assert report["after"] == {
        "succeeded": ["SUCCESS", ["succeeded"]],
        "failed": ["FAILURE", "ValueError('failed')"],
        "retrying": ["SUCCESS", ["retrying"]],
        "chain": ["SUCCESS", ["link 1", "link 2", "link 3"]],
        "chord": ["SUCCESS", [["member 1"], ["member 2"], ["member 3"], "body"]],
        "queued": ["SUCCESS", ["queued"]],
    }
    retried = [f"{name}, retry 1" for name in ("retrying", "link 2", "member 1")]
    assert Counter(report["calls"]) == Counter([*retried, "link 3", "member 3", "body", "queued"])
    unsuccessful = [row for row in control.list_workflows(queue="celery") if row.status != "SUCCESS"]
    assert {row.id: row.status for row in unsuccessful} == {
        "celery failed": "ERROR",
        "celery revoked": "CANCELLED",
    }
