"""Each statement on a big table uses the indexes that its header names, whatever the statistics say.

The statistics are fresh, or were taken before a burst while the tables were idle or empty. Or a held snapshot
keeps dead entries in the indexes: of claimed runs, of pruned runs, and then of every feature.

The tests use the wheel's PostgreSQL and 25,000 rows. THOROUGH=1 adds this machine's server, and NIGHTLY=1
has 100,000 rows.
"""

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from django_durable.database import sql
from tests.support.plan_budgets import EXPECTED, NOT_EXPLAINED
from tests.support.plans import BIG, DEAD, EMPTY, HOW, IDLE, STATES, UNANALYZED, WITHOUT_DEAD_ROWS
from tests.support.sizes import size

pytestmark = pytest.mark.slow

ROOT = Path(__file__).resolve().parents[2]
KEYS = ("durable_workflow_status_pkey", "durable_limit_pkey", "durable_step_output_pkey")
NEVER_RUN = re.compile(r"-> +Sort [^>]*-> +Result [^>]*One-Time Filter: false")  # no row comes to be sorted
WHOLE_KEY = re.compile(
    rf"(?:using|Index Scan on) (?:{'|'.join(BIG)})_pkey\b.*$(?!\n +Index Cond)", re.MULTILINE
)
SERVERS = size(["wheel"], thorough=["wheel", "system"])


@pytest.fixture(scope="module", params=SERVERS)
def plans(request) -> dict[str, dict[str, dict[str, Any]]]:
    """What the servers' plans are: state → statement → facts."""
    return plans_of(request.param)


def plans_of(server: str) -> dict[str, dict[str, dict[str, Any]]]:
    environ = {name: value for name, value in os.environ.items() if name not in ("DATABASE_URL", "DEVDB_BIN")}
    if server == "system":
        environ["DEVDB_BIN"] = "system"
    done = subprocess.run(
        [sys.executable, "-m", "tests.support.plans"],
        cwd=ROOT,
        env=environ,
        capture_output=True,
        text=True,
    )
    if server == "system" and "no PostgreSQL found" in done.stderr:
        pytest.skip("this machine has no PostgreSQL of its own")
    assert done.returncode == 0, done.stderr[-3000:]
    found: dict[str, dict[str, dict[str, Any]]] = json.loads(done.stdout)
    return found


@pytest.mark.parametrize("state", STATES)
@pytest.mark.parametrize("statement", EXPECTED)
def test_a_statement_uses_only_the_indexes_listed_in_the_header_of_its_sql_file(plans, state, statement):
    for facts in (plans[state][statement + how] for how in HOW):
        assert facts["indexes"] or EXPECTED[statement].inserts, facts["plan"]
        assert set(facts["indexes"]) <= promised(statement), facts["plan"]
        assert not WHOLE_KEY.search(facts["plan"]), facts["plan"]
        assert not re.search(rf"Seq Scan on (?:{'|'.join(BIG)})", facts["plan"]), facts["plan"]


def promised(statement: str) -> set[str]:
    """The indexes of the header, and the keys by which rows and limits are joined."""
    header = sql.statements()[statement].read_text().partition("--   locks")[0]
    return {*re.findall(r"durable_\w+", header), *KEYS}


def test_the_plan_tests_cover_every_statement_on_a_big_table():
    on_big_tables = {
        name for name in sql.statements() if any(re.search(rf"\b{big}\b", sql.load(name)) for big in BIG)
    }
    assert on_big_tables == EXPECTED.keys() | NOT_EXPLAINED.keys()


@pytest.mark.parametrize(
    ("statement", "state"),
    [
        (name, state)
        for name, wanted in EXPECTED.items()
        for state in STATES
        if state in WITHOUT_DEAD_ROWS or not (wanted.walks_graves or (wanted.is_full_pass and state == DEAD))
    ],
)
def test_each_statement_stays_within_its_budget_of_postgres_buffers(plans, state, statement):
    for facts in (plans[state][statement + how] for how in HOW):
        # The rows of a burst have not been vacuumed, so even an index-only scan visits them.
        visits = re.findall(r"Heap Fetches: (\d+)", facts["plan"]) if state in (IDLE, EMPTY) else []
        budget = EXPECTED[statement].buffers
        assert facts["buffers"] <= budget + min(sum(map(int, visits)), budget), facts["plan"]


@pytest.mark.parametrize("state", STATES)
@pytest.mark.parametrize("statement", [name for name, wanted in EXPECTED.items() if not wanted.sorts])
def test_query_plans_contain_no_unexpected_sort(plans, state, statement):
    for plan in (plans[state][statement + how]["plan"] for how in HOW):
        assert not re.search(r"\bSort\b", NEVER_RUN.sub("", plan)), plan


@pytest.mark.parametrize(
    "statement",
    [
        name
        for name, wanted in EXPECTED.items()
        if name.startswith(("select_waiting_", "update_claimed_")) and not wanted.sorts
    ],
)
def test_a_claim_does_not_sort_the_queue_of_a_table_that_was_never_analyzed(plans, statement):
    for plan in (plans[UNANALYZED][statement + how]["plan"] for how in HOW):
        assert not re.search(r"\bSort\b", NEVER_RUN.sub("", plan)), plan
