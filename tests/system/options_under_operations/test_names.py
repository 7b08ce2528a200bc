"""The table knows every option and operation of the code, and the manual has its exceptions."""

import pytest

from django_durable import control, schedules
from django_durable.admin.runs.actions import COMMANDS
from django_durable.core.options import NAMES, CreatedVia
from django_durable.core.states import SOURCES
from django_durable.tasks import declaration
from tests.support.commands import list_commands
from tests.system.options_under_operations.exceptions import EXCEPTIONS, MANUAL, build_table
from tests.system.options_under_operations.kinds import Task, Workflow
from tests.system.options_under_operations.operations import OPERATIONS
from tests.system.options_under_operations.options import ROWS, WITHOUT_ROW

pytestmark = pytest.mark.slow

# The operations that need no column, by the reason.
WITHOUT_COLUMN = {
    "It only reads.": [
        *("counts", "databases", "events", "handle", "list_workflows", "queues", "steps", "use_database"),
        *("why_queue_waits", "why_waiting", "next_times", "occurrence", "durable_health", "durable_status"),
        *("durable_limits list", "durable_queues list", "durable_schedules list", "durable_schedules next"),
        "durable_workflows trends",
    ],
    "It changes no run, and no option of a schedule.": [
        *("set_latest_version", "durable_limits set", "durable_limits clear", "durable_limits hold"),
        *("durable_limits lift", "durable_schedules pause", "durable_schedules resume"),
        "durable_schedules delete",
    ],
    "It calls the function of the same name, which has a column.": [
        *(f"durable_runs {verb}" for verb in ("cancel", "retry", "rewind", "fork", "delete", "accept")),
        *(f"durable_{noun} {verb}" for noun in ("queues", "workflows") for verb in ("pause", "resume")),
    ],
    "It calls schedules.set().": ["durable_schedules import-beat"],
    "It executes runs, as drain() does in every cell.": ["run_queues"],
}


def test_every_option_has_a_row():
    options = {*NAMES, *declaration.OWN_OPTIONS}
    for kind in (Task(), Workflow()):
        names = {spelling: name for name, spelling in kind.spellings.items()}
        options |= {names.get(each, each) for each in kind.in_decorator | kind.in_using}
    assert options - {row.option for row in ROWS} == WITHOUT_ROW.keys()
    assert set(WITHOUT_ROW.values()) <= {operation.name for operation in OPERATIONS}


def test_every_operation_has_a_column_or_a_reason_to_have_none():
    functions = {name for name in control.__all__ if name.islower()}
    functions -= {f"a{name}" for name in functions}  # An async variant shares its function's code.
    names = {*CreatedVia.__members__, *SOURCES, *COMMANDS, *functions, *schedules.__all__, *list_commands()}
    known = {name for operation in OPERATIONS for name in operation.covers}
    assert names == known.union(*WITHOUT_COLUMN.values())


@pytest.mark.parametrize("cells", EXCEPTIONS, ids=lambda cells: cells.operations.split()[0])
def test_an_exception_names_only_rows_and_columns_that_exist(cells):
    assert set(f"{cells.rows} {cells.task_rows}".split()) <= {row.name for row in ROWS}
    assert set(cells.operations.split()) <= {operation.name for operation in OPERATIONS}


def test_the_manual_lists_what_each_operation_drops():
    assert f"{build_table()}\n" in f"{MANUAL.read_text()}\n", (
        "Run python -m tests.system.options_under_operations."
    )
