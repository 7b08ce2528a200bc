"""Every option of tasks and workflows keeps its promise under every operation. See __init__.py."""

import pytest

from tests.system.options_under_operations.kinds import Task, Workflow
from tests.system.options_under_operations.table import check_cell, check_probe, judge, list_cells, list_rows  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

KINDS = [Task(), Workflow()]


@pytest.mark.parametrize(
    ("kind", "row", "operation"), [cell for kind in KINDS for cell in list_cells(kind)], ids=repr
)
def test_cell(judge, kind, row, operation):  # noqa: F811
    check_cell(judge, kind, row, operation)


@pytest.mark.parametrize(
    ("kind", "row"), [(kind, row) for kind in KINDS for row in list_rows(kind)], ids=repr
)
def test_a_probe_fails_without_its_option(judge, kind, row):  # noqa: F811
    check_probe(judge, kind, row)
