"""A process of the previous release enqueues the follow-ups of a run that it ends, and cannot restart it."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from django_durable.testing import drain
from django_durable.workflows.calls.handle import Handle
from tests.lifecycle.workers import database_url
from tests.meta.tree import ROOT
from tests.releases import old_code
from tests.workflows.test_follow_ups import BOUGHT, UNDONE, shop  # noqa: F401

PROGRAM = """
import django; django.setup()
from django_durable import control
control.cancel("order")
print(control.resume(["order", "another"]), control.rewind(["order", "another"]))
control.handle("order").fork(3, new_id="copy")
"""


@pytest.mark.django_db(transaction=True)
def test_the_previous_release_cancels_a_run_and_tries_to_continue_it(shop, tmp_path):  # noqa: F811
    run = shop.buy.using(id="order").enqueue(7, "wait")
    drain()
    environment = os.environ | {
        "DATABASE_URL": database_url(),
        "DJANGO_SETTINGS_MODULE": "tests.releases.mixed.settings",
        "PYTHONPATH": os.pathsep.join([str(old_code.extract(old_code.PREVIOUS, tmp_path)), str(ROOT)]),
        "WITH_WORKFLOWS": "False",
    }
    output = subprocess.check_output(
        [sys.executable, "-c", PROGRAM], cwd=tmp_path, env=environment, text=True
    )
    drain()
    assert (output, run.status) == ("[] []\n", "CANCELLED")
    assert "copied from another run" in Handle("copy").record.error
    assert sorted(shop.log) == sorted([*BOUGHT, *UNDONE, "close CANCELLED", "close ERROR"])
