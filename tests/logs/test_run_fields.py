"""`RunFields` and `JSONLines` on a handler of the project."""

import json
import logging
from io import StringIO
from uuid import UUID

import pytest

from django_durable import step, workflow
from django_durable.logs import JSONLines, RunFields

pytestmark = pytest.mark.django_db


def log_around_a_run(formatter, drain):
    """Log in a step and then outside its run. Return the run's id and both lines."""
    logger, handler = logging.Logger("shop"), logging.StreamHandler(output := StringIO())
    handler.addFilter(RunFields())
    handler.setFormatter(formatter)
    logger.addHandler(handler)
    charge = step(name="charge")(lambda: logger.warning("Charging"))
    run = workflow(name="shop.sell")(lambda: charge()).enqueue()
    drain()
    logger.warning("Done")
    return run.id, output.getvalue().splitlines()


def test_a_record_gets_its_run_workflow_and_step_or_empty_strings_outside_a_run(drain):
    run_id, lines = log_around_a_run(logging.Formatter("%(workflow_id)s|%(workflow)s|%(step)s"), drain)
    assert lines == [f"{run_id}|shop.sell|charge", "||"]


def test_a_json_line_names_its_run_and_its_step(drain):
    run_id, lines = log_around_a_run(JSONLines(), drain)
    line = json.loads(lines[0])
    assert (line["message"], line["workflow_id"], line["step"]) == ("Charging", run_id, "charge")


def format_as_json(extra):
    record = logging.makeLogRecord({"name": "shop", "levelname": "ERROR", "msg": "Low stock"} | extra)
    return json.loads(JSONLines().format(record), parse_constant=pytest.fail)


def test_an_extra_field_does_not_replace_a_field_of_the_json_line():
    line = format_as_json({"level": 3, "level_": 4, "logger": "Ada", "at": "home", "traceback": "none"})
    assert (line["level"], line["logger"], "traceback" in line) == ("ERROR", "shop", False)
    assert (line["level_"], line["level__"], line["logger_"], line["at_"]) == (3, 4, "Ada", "home")


@pytest.mark.parametrize("value", [{UUID(int=1): 3}, {(1, 2): 3}, float("nan"), [float("inf")]], ids=str)
def test_an_extra_field_that_json_cannot_express_is_written_as_text(value):
    line = format_as_json({"stock": value, "shelves": [1, 2]})
    assert (line["stock"], line["shelves"]) == (str(value), [1, 2])
