"""Which tests run when.

The slow stage runs with `--slow`, or when its files or folders are named. Repetitions and the slowest
integrations also need THOROUGH=1. If one of those finds a fault, move it back to the usual run.
"""

from collections.abc import Collection, Iterable
from pathlib import Path

import pytest

from tests.support.sizes import IS_THOROUGH

TESTS = Path(__file__).resolve().parent

only_if_thorough = pytest.mark.skipif(not IS_THOROUGH, reason="runs with THOROUGH=1")

# The slow files and folders, below tests/. Single tests and classes are marked with `pytest.mark.slow`.
SLOW = (
    # The manual's code and the stored runs of earlier releases, whose features have quick tests of their own.
    "docs/",
    "releases/",
    # Scans of the whole source. The pre-push hook runs them too.
    "meta/test_connections.py",
    "meta/test_translations.py",
    # Query plans and costs, which need large tables.
    "admin/test_query_plans.py",
    "claims/test_count_from_oldest.py",
    "claims/test_cursor_passes.py",
    "claims/test_many_full_limits.py",
    "claims/test_sleeping_runs.py",
    "claims/test_when_to_use_cursors.py",
    "database/test_misleading_statistics.py",
    "database/test_plans.py",
    "database/test_plans_of_small_tables.py",
    "planner/test_claim_plan_reads.py",
    "runs/test_backlog.py",
    "worker/test_timer_cursors.py",
    "workflows/replay/test_history.py",
    # Browsers, and whole projects.
    "admin/browser/",
    "admin/test_other_sites.py",
    "agents/test_without_the_extra.py",
    "contrib/embedded/",
    "example_project/",
    "meta/test_check_skips.py",
    "meta/test_distributions.py",
    "templatetags/test_progress_in_browser.py",
    # Many processes, or workers that wait for leases and timeouts. The quick stage keeps one kill.
    "claims/test_server_crash.py",
    "contrib/celery/test_workers.py",
    "system/features_under_events/",
    "system/stress/",
    "system/worker_processes/test_agents.py",
    "system/worker_processes/test_asyncio_programs.py",
    "system/worker_processes/test_edited_limits.py",
    "system/worker_processes/test_few_connections.py",
    "system/worker_processes/test_isolated_tasks.py",
    "system/worker_processes/test_kill_matrix.py",
    "system/worker_processes/test_lost_leases_and_connections.py",
    "system/worker_processes/test_metrics.py",
    "system/worker_processes/test_processes.py",
    "system/worker_processes/test_shutdown.py",
    "system/worker_processes/test_standby.py",
    "system/worker_processes/test_tasks.py",
    "system/worker_processes/test_unknown_workflows.py",
    "system/worker_processes/test_unreachable.py",
    "worker/pool/test_leftovers.py",
    "worker/services/test_poller_wakes.py",
    "worker/test_batches.py",
    "worker/test_hanging_receivers.py",
    "worker/test_lost_commits.py",
    "worker/test_open_transactions.py",
    "worker/test_reload.py",
    "worker/test_session_changes.py",
    "worker/test_sleepers.py",
    "workflows/processes/test_isolated.py",
    # New databases, each migrated from the start.
    "admin/test_earlier_histories.py",
    "contrib/celery/test_databases.py",
    "migrations/test_backfills.py",
    "migrations/test_history.py",
    "migrations/test_old_workers.py",
    "migrations/test_other_vendors.py",
    "migrations/test_released_schemas.py",
    "models/test_loaded_runs.py",
    "system/several_databases/",
    "testing/test_databases.py",
    "testing/test_environment.py",
    # Two connections, with each order of their statements forced.
    "system/races/",
    # Random inputs, and long tables of cases.
    "admin/test_bad_input.py",
    "admin/test_permissions.py",
    "claims/test_claim_numbers.py",
    "claims/test_cursors.py",
    "contrib/celery/test_promises.py",
    "inspection/test_dry_run.py",
    "inspection/test_filters.py",
    "payloads/test_values_in_calls.py",
    "planner/test_claim_plan_properties.py",
    "planner/test_random_worlds.py",
    "runs/reasons/test_waiting_oracle.py",
    "runs/test_names.py",
    "schedules/test_against_croniter.py",
    "schedules/test_occurrences.py",
    "system/fuzzed_data/",
    "system/options_under_operations/",
    "system/simulation/test_seeds.py",
    "tasks/test_other_runs.py",
    "testing/test_survival.py",
    "workflows/replay/test_changed_enqueues.py",
    "workflows/replay/test_wait_for.py",
    "workflows/replay/test_wait_order.py",
    # Waits for real time: timeouts, reconnects, and checks that something doesn't happen.
    "claims/test_long_locks.py",
    "claims/test_lost_claims.py",
    "database/test_read_only.py",
    "database/test_timeouts.py",
    "worker/pool/test_abandoned_threads.py",
    "worker/services/test_background_errors.py",
    "worker/test_fault_attribution.py",
    "worker/test_lost_responses.py",
    "workflows/replay/test_cancelled_calls.py",
    "workflows/replay/test_changed_tasks.py",
    "workflows/runtime/test_suspension.py",
    "workflows/runtime/test_task_cleanup.py",
    "workflows/steps/test_attempts.py",
    # Variations on paths that the quick stage covers elsewhere.
    "admin/test_run_page.py",
    "admin/test_search.py",
    "agents/test_agents.py",
    "agents/test_retries.py",
    "agents/test_usage.py",
    "claims/test_common_queue_bugs.py",
    "claims/test_fair_rounds.py",
    "claims/test_frozen_claims.py",
    "claims/test_rate_windows.py",
    "claims/test_released_runs.py",
    "claims/test_shared_limit_keys.py",
    "claims/test_unlimited_queue.py",
    "contrib/celery/test_outcomes.py",
    "contrib/celery/test_privacy.py",
    "database/test_daylight_saving.py",
    "database/test_prepared_statements.py",
    "erasure/test_erasure.py",
    "management/test_replay_unfinished.py",
    "models/test_transition_signal.py",
    "payloads/test_redaction.py",
    "runs/test_fingerprints.py",
    "runs/test_fork_and_rewind_of_branches.py",
    "runs/test_order.py",
    "runs/test_refusals.py",
    "runs/test_reused_ids.py",
    "runs/test_turns.py",
    "schedules/test_missed_occurrences.py",
    "tasks/test_duplicates.py",
    "tasks/test_enqueues_of_tasks.py",
    "testing/test_commit_callbacks.py",
    "worker/maintenance/test_retention_of_children.py",
    "worker/maintenance/test_versions_of_follow_ups.py",
    "worker/services/test_poll_timing.py",
    "worker/services/test_poller_batching.py",
    "worker/services/test_result_writer.py",
    "worker/services/test_team.py",
    "worker/test_claims_with_batches.py",
    "worker/test_transition_receivers.py",
    "workflows/calls/test_dropped_children.py",
    "workflows/calls/test_impossible_waits.py",
    "workflows/instances/test_keys.py",
    "workflows/replay/test_changed_arguments.py",
    "workflows/replay/test_custom_decoding.py",
    "workflows/replay/test_lock_order.py",
    "workflows/replay/test_result_order.py",
    "workflows/replay/test_warnings.py",
    "workflows/steps/test_batches.py",
    "workflows/test_control_flow.py",
    "workflows/test_faults.py",
)

# The files that need THOROUGH=1. Single tests are marked with `only_if_thorough`.
THOROUGH = (
    # Comparisons with Celery's own worker, and the adapter under restarts.
    "system/beside_celery/test_beside_celery.py",
    "system/beside_celery/test_loading_and_logs.py",
    "system/beside_celery/test_restarts.py",
    "system/beside_celery/test_waits.py",
    # Whole sites, and real libraries beside features that have faster tests of their own.
    "system/production_stack/test_async_libraries.py",
    "system/production_stack/test_celery_beat.py",
    "system/production_stack/test_celery_libraries.py",
    "system/production_stack/test_deleted_tenants.py",
    "system/production_stack/test_model_libraries.py",
    "system/production_stack/test_openai_responses.py",
    "system/production_stack/test_processes.py",
    "system/production_stack/test_production.py",
    "system/production_stack/test_run_logs.py",
    "system/production_stack/test_tenant_requests.py",
    "system/production_stack/test_web_servers.py",
    # A worker under a debugger, in a terminal.
    "worker/test_debugger.py",
    # Rare conditions of a server, which take long to bring about.
    "system/production_stack/test_lost_machines.py",
    # Earlier releases with their optional libraries and their demos.
    "example_project/test_earlier_demos.py",
    "system/production_stack/test_agents_across_releases.py",
)


def thorough_cases(*cases: object) -> list[object]:
    """Return parameters that repeat a test, for THOROUGH=1. A case with several values is a tuple."""
    values = (case if isinstance(case, tuple) else (case,) for case in cases)
    return [pytest.param(*each, marks=only_if_thorough) for each in values]


def usually_only(usual: Collection[object], cases: Iterable[object]) -> list[object]:
    """Return the cases as parameters, and leave those that aren't in `usual` to THOROUGH=1."""
    cases = list(cases)
    assert all(case in cases for case in usual)
    return [*usual, *thorough_cases(*(case for case in cases if case not in usual))]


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
    """Mark the slow and the thorough tests, and deselect the slow ones unless they were asked for."""
    kept: list[pytest.Item] = []
    deselected: list[pytest.Item] = []
    for item in items:
        name = item.nodeid.removeprefix("tests/")
        if name.startswith(SLOW):
            item.add_marker(pytest.mark.slow)
        if name.startswith(THOROUGH):
            item.add_marker(only_if_thorough)
        is_wanted = not item.get_closest_marker("slow") or wants_slow_tests(config, item.path)
        (kept if is_wanted else deselected).append(item)
    config.hook.pytest_deselected(items=deselected)
    items[:] = kept
