"""The two stages of the suite. The slow one runs with `--slow`, or when its files or folders are named."""

from __future__ import annotations

from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parent

# Prefixes of node ids, below tests/. A test can also be marked with `pytest.mark.slow`.
SLOW = (
    # Query plans and costs, which need large tables.
    "admin/test_plans_of_lists.py",
    "claims/test_count_from_oldest.py",
    "claims/test_patterns.py::test_the_cost_of_a_claim",
    "database/test_plans.py",
    "planner/test_claim_plan_reads.py",
    "runs/test_cancel_with_children.py::test_a_tree_of",
    # Browsers, and whole projects.
    "admin/browser/",
    "admin/test_other_sites.py",
    "docs/test_command_blocks.py",
    "docs/test_other_blocks.py",
    "example_project/",
    "test_progress_in_browser.py",
    # Many processes, or workers that wait for leases and timeouts. The quick stage keeps one kill.
    "lifecycle/test_agents.py",
    "lifecycle/test_edited_limits.py",
    "lifecycle/test_few_connections.py",
    "lifecycle/test_isolated_tasks.py",
    "lifecycle/test_kill.py::test_a_kill_at_any_moment_loses_and_doubles_nothing[1]",
    "lifecycle/test_kill.py::test_a_kill_at_any_moment_loses_and_doubles_nothing[180]",
    "lifecycle/test_kill.py::test_a_kill_at_any_moment_loses_and_doubles_nothing[330]",
    "lifecycle/test_kill_matrix.py",
    "lifecycle/test_lost_leases_and_connections.py",
    "lifecycle/test_processes.py",
    "lifecycle/test_shutdown.py",
    "lifecycle/test_standby.py",
    "lifecycle/test_tasks.py",
    "lifecycle/test_unreachable.py",
    "releases/test_mixed_",
    "releases/test_program_0_2_workers.py",
    "stress/",
    "worker/test_hanging_receivers.py",
    "worker/test_lost_commits.py",
    "worker/test_open_transactions.py",
    "worker/test_poller_wakes.py",
    "worker/test_sleepers.py",
    "workflows/test_isolated_steps.py",
    # New databases, each migrated from the start.
    "admin/test_earlier_histories.py",
    "migrations/test_backfills.py",
    "migrations/test_history.py",
    "migrations/test_other_vendors.py",
    "migrations/test_released_schemas.py",
    "releases/test_program_0_2_databases.py",
    "releases/test_stored_runs.py",
    "several_databases/",
    "testing/test_databases.py",
    # Two connections, with each order of their statements forced.
    "races/",
    # Random inputs, and long tables of cases.
    "admin/test_bad_input.py::test_odd_query_parameters",
    "admin/test_rights.py",
    "admin/test_runs.py::TestVerbs",
    "admin/test_runs.py::test_a_row_of_any_content",
    "claims/test_cursors.py",
    "fuzz/",
    "payloads/test_serializer.py::test_a_call_comes_back_as_its_arguments",
    "payloads/test_serializer.py::test_every_storable_value_comes_back",
    "payloads/test_serializer.py::test_plain_values_are_written",
    "payloads/test_values_everywhere.py",
    "planner/test_claim_plan_properties.py",
    "planner/test_random_worlds.py",
    "runs/test_names.py::test_a_name_with_special_characters",
    "runs/test_resume_of_waiting_runs.py::test_a_run_that_was_ended_in_a_wait",
    "runs/test_turns.py::test_waiting_for_a_run_behind_oneself",
    "schedules/test_against_croniter.py",
    "schedules/test_occurrences.py",
    "simulation/test_seeds.py",
    "testing/test_survival.py",
)


def wants_slow_tests(config: pytest.Config, path: Path) -> bool:
    """Return whether the command line has `--slow`, or names this file or a folder that contains it."""
    named = {(config.invocation_params.dir / each.partition("::")[0]).resolve() for each in config.args}
    named -= {config.rootpath, TESTS}
    return config.getoption("slow") or not named.isdisjoint([path, *path.parents])


def is_left_out(config: pytest.Config, path: Path) -> bool:
    """Return whether a file has only slow tests that weren't asked for, so that it needn't be imported."""
    is_slow = path.suffix == ".py" and str(path).removeprefix(f"{TESTS}/").startswith(SLOW)
    return is_slow and not wants_slow_tests(config, path)


def select_stage(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Mark the slow tests, and deselect them unless they were asked for."""
    kept: list[pytest.Item] = []
    deselected: list[pytest.Item] = []
    for item in items:
        if item.nodeid.removeprefix("tests/").startswith(SLOW):
            item.add_marker(pytest.mark.slow)
        is_wanted = not item.get_closest_marker("slow") or wants_slow_tests(config, item.path)
        (kept if is_wanted else deselected).append(item)
    config.hook.pytest_deselected(items=deselected)
    items[:] = kept
