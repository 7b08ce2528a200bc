"""The lines that the package's formatters write about a run."""

import json
import logging
import subprocess
import sys
import time

import pytest

from django_durable import step, workflow
from django_durable.logs import JSONLines, TextLines


def test_the_logging_setting_can_name_the_classes():
    """Django configures logging before it loads the apps."""
    subprocess.run([sys.executable, "-c", "from django_durable.logs import JSONLines"], check=True)


def test_each_line_has_its_own_time():
    for created in (1_800_000_000.25, 1_800_000_000.5, 1_800_000_001.0):
        fields = {"created": created, "msecs": created % 1 * 1000, "levelname": "INFO", "msg": "Ready"}
        line = TextLines().format(logging.makeLogRecord({"name": "django_durable.worker", **fields}))
        second = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(created))
        assert line == f"{second}.{fields['msecs']:03.0f} INFO    worker: Ready"


def fail():
    raise ValueError("no stock") from KeyError("lamp")


@pytest.fixture
def log_failure(caplog, drain, db):
    def log_failure(function):
        workflow(name="shop.sell")(function).enqueue()
        drain()
        [record] = [each for each in caplog.records if each.name == "django_durable.workflow"]
        record.exc_text = None
        return record

    return log_failure


@pytest.mark.parametrize("how", ["plain", "chained", "in a step"])
def test_a_failed_run_has_the_traceback_that_any_formatter_prints(log_failure, how):
    functions = {"plain": lambda: 1 / 0, "chained": fail, "in a step": lambda: step(fail)()}
    record = log_failure(functions[how])
    expected = logging.Formatter().formatException(record.exc_info)
    assert "test_lines.py" in expected
    assert json.loads(JSONLines().format(record))["traceback"] == expected
    assert TextLines().format(record).partition("\n")[2] == expected
