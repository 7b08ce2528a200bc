"""A pytest plugin that skips the third-party tests that don't apply, each with a reason."""

import inspect

import pytest

IN_MEMORY = "writes into the list that DummyBackend keeps in memory"
IN_EVENT_LOOP = "asks the database in an event loop, which Django refuses"
COMMANDS = "is about options and log lines of the commands of django-tasks-db"
INTERNAL = "is about the insides of django-tasks-db"
UNSUPPORTED = "wants an error for what ImmediateBackend cannot do and this one can"

SKIPPED = {
    "test_dummy_backend::DummyBackendTestCase::test_enqueue_task_async": IN_EVENT_LOOP,
    "test_dummy_backend::DummyBackendTestCase::test_get_missing_result": IN_EVENT_LOOP,
    "test_dummy_backend::DummyBackendTestCase::test_refresh_result": IN_MEMORY,
    "test_dummy_backend::DummyBackendTestCase::test_refresh_result_async": IN_MEMORY,
    "test_immediate_backend::ImmediateBackendTestCase::test_cannot_get_result": UNSUPPORTED,
    "test_immediate_backend::ImmediateBackendTestCase::test_cannot_pass_run_after": UNSUPPORTED,
    "test_immediate_backend::ImmediateBackendTestCase::test_cannot_refresh_result": UNSUPPORTED,
    "test_immediate_backend::ImmediateBackendTestCase::test_throws_keyboard_interrupt": (
        "wants the interrupt where the task was enqueued; a worker records it as the task's failure"
    ),
    "test_immediate_backend::ImmediateBackendTransactionTestCase"
    "::test_doesnt_wait_until_transaction_commit_by_default": (
        "runs the task in the transaction that enqueued it; a worker sees it after the commit"
    ),
    "test_tasks::TaskTestCase::test_enqueue_task_async": IN_EVENT_LOOP,
    "test_tasks::TaskTestCase::test_get_missing_result": IN_EVENT_LOOP,
    "test_tasks::TaskTestCase::test_refresh_result": IN_EVENT_LOOP,
    "tests::DatabaseBackendTestCase::test_postgres_db_id_function": (
        "looks for the function in the statement; its twin in Python makes the id"
    ),
    "tests::DatabaseBackendTestCase::test_postgres_id_function_expression": (
        "wants other words for the same refusal"
    ),
    "tests::DatabaseBackendWorkerTestCase::test_max_tasks": COMMANDS,
    "tests::DatabaseBackendWorkerTestCase::test_no_tasks": COMMANDS,
    "tests::DatabaseBackendWorkerTestCase::test_verbose_logging": COMMANDS,
    "tests::DatabaseTaskResultTestCase": INTERNAL,
    "tests::ConnectionExclusiveTranscationTestCase": INTERNAL,
    "tests::DatabaseWorkerProcessTestCase::test_multiple_workers": COMMANDS,
    "tests::CompatTestCase": INTERNAL,
    "tests::DBTaskResultOrderingTestCase": INTERNAL,
    "tests::AdminTestCase": INTERNAL,
    "tests::DatabaseBackendPruneTaskResultsTestCase": COMMANDS,
}

BY_SOURCE = {
    "DBTaskResult": "looks into the table of django-tasks-db",
    "execute_from_command_line": COMMANDS,
}


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    for item in items:
        name = "::".join([item.path.stem, *item.nodeid.split("::")[1:]])
        source = inspect.getsource(item.function)
        reason = SKIPPED.get(name) or SKIPPED.get(name.rpartition("::")[0])
        reason = reason or next((why for word, why in BY_SOURCE.items() if word in source), None)
        if reason is not None:
            item.add_marker(pytest.mark.skip(reason=reason))
