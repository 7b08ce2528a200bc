"""The options of Celery tasks keep their promises under every operation.

See `tests/system/options_under_operations`.
"""

from types import SimpleNamespace

import pytest

from django_durable.models.sync import check_limits
from tests.contrib.celery.project import app
from tests.system.options_under_operations.kinds import Kind
from tests.system.options_under_operations.table import check_cell, check_probe, judge, list_cells, list_rows  # noqa: F401

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


class CeleryTask(Kind):
    name = "celery"
    in_decorator = {"max_retries", "rate_limit", "at_most_once", "result_expires"}
    in_using = {"queue", "priority", "countdown", "eta", "expires", "link_error"}
    implicit = {"tenant"}  # As under Celery's own worker, a task has the default language and time zone.
    spellings = {
        "delay": "countdown",
        "run_at": "eta",
        "expires_in": "expires",
        "expires_at": "expires",
        "max_attempts": "max_retries",
        "on_failure": "link_error",
        "keep": "result_expires",
    }

    def declare(self, case, function, options):

        given = self.translate(case, options)
        app.conf.result_expires = given.pop("result_expires", None)
        if "max_retries" in given:
            given |= {"max_retries": given["max_retries"] - 1, "autoretry_for": [Exception]}
        given["acks_late"] = True  # Like the other kinds, it survives a crash unless it has at_most_once.
        task = app.task(name=case.name, default_retry_delay=1, shared=False, lazy=False, **given)(function)
        check_limits("default")  # as a starting worker does
        return task

    def declare_handler(self, case):
        app.tasks.pop("handle_failure", None)

        @app.task(name="handle_failure", shared=False, lazy=False)
        def handle_failure(request, error, traceback):
            case.handled.append(request.id)

        return handle_failure.s()

    def configure(self, case, options):
        return SimpleNamespace(
            enqueue=lambda place: case.job.apply_async([place], **self.translate(case, options))
        )

    def forget(self, name):
        super().forget(name)
        for each in (name, "handle_failure"):
            app.tasks.pop(each, None)


@pytest.mark.parametrize(("kind", "row", "operation"), list_cells(CeleryTask()), ids=repr)
def test_cell(judge, kind, row, operation):  # noqa: F811
    check_cell(judge, kind, row, operation)


@pytest.mark.parametrize("row", list_rows(CeleryTask()), ids=repr)
def test_a_probe_fails_without_its_option(judge, row):  # noqa: F811
    check_probe(judge, CeleryTask(), row)
