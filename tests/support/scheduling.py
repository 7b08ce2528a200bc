"""Distributes the tests among xdist's processes, starting with the longest."""

import re
from pathlib import Path
from typing import Any

from xdist.scheduler import LoadScopeScheduling

PLANS = re.compile(r"test_plans\.py::.*\[(wheel|system)-")  # a server is loaded once, whatever it is asked
DUMP = re.compile(r"test_stored_runs\.py::.*(stored-[\d.]+)")  # each is restored and migrated once
LONG = {  # files whose single tests take longest: none of them is begun while the others have no more to do
    "test_celery_libraries.py",
    "test_claim_limits.py",
    "test_count_from_oldest.py",
    "test_cursors.py",
    "test_earlier_demos.py",
    "test_everyday_edits.py",
    "test_failover.py",
    "test_graceful_restarts.py",
    "test_kill_matrix.py",
    "test_example_project.py",
    "test_lost_machines.py",
    "test_mixed_releases.py",
    "test_pools.py",
    "test_production.py",
    "test_programs.py",
    "test_quickstart.py",
    "test_released_schemas.py",
    "test_server.py",
}
SHARED_SETUP = {  # files with an expensive module fixture, which each process would otherwise set up again
    "tests/admin/test_sqlite.py",
    "tests/meta/test_distributions.py",
    "tests/releases/test_mixed_releases.py",
    "tests/releases/test_public_names.py",
    "tests/system/production_stack/test_deleted_tenants.py",
    "tests/system/production_stack/test_model_libraries.py",
    "tests/system/production_stack/test_tenant_requests.py",
    "tests/system/production_stack/test_tenants.py",
    "tests/testing/test_databases.py",
    "tests/worker/test_daily_loop.py",
    "tests/worker/test_fork_server.py",
}
# These mostly wait. One process takes them all, while the others keep the cores busy.
WAITING = (
    "tests/system/worker_processes/test_few_connections.py",
    "tests/system/worker_processes/test_lost_leases_and_connections.py",
    "tests/system/worker_processes/test_quarantine.py",
    "tests/system/worker_processes/test_shutdown.py",
    "tests/system/worker_processes/test_unreachable.py",
    "tests/worker/test_gate.py",
    "tests/worker/test_wake_ups.py",
)


class Shares(LoadScopeScheduling):  # type: ignore[misc]  # xdist ships no types
    """Gives each test to a free process. Tests that share an expensive setup stay together."""

    def _split_scope(self, nodeid: str) -> str:
        asked = PLANS.search(nodeid)
        if asked:
            return asked[1]
        if nodeid.startswith(WAITING):
            return "waiting"
        if nodeid.startswith("tests/system/beside_celery/"):
            return "differential"  # These mostly wait too, and share their servers.
        if nodeid.startswith("tests/system/features_under_events/"):
            return nodeid.rpartition(": ")[0]  # the event
        if nodeid.startswith("tests/contrib/celery/"):
            return "celery_adapter"  # The adapter is migrated whenever a process enters this folder.
        if dump := DUMP.search(nodeid):
            return dump[1]
        file = nodeid.partition("::")[0]
        if file in SHARED_SETUP:
            return file
        return "browser" if "browser" in file else nodeid

    def mark_test_complete(self, node: Any, item_index: int, duration: float = 0) -> None:
        """Forget what is done, which xdist would count again after each of thousands of tests."""
        super().mark_test_complete(node, item_index, duration)
        work = self.assigned_work[node]
        for scope in [scope for scope, tests in work.items() if all(tests.values())]:
            del work[scope]


def is_short(path: Path) -> bool:
    return path.name not in LONG
