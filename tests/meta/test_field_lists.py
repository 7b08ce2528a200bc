"""The limits of a queue and the columns of a step are listed in few files."""

from __future__ import annotations

import re

from django.db import models

from django_durable.models import Queue, StepOutput
from django_durable.queues.limits import LIMITS
from tests.meta.tree import PACKAGE, ROOT


def sources() -> dict[str, str]:
    package = ROOT / PACKAGE
    paths = [*package.rglob("*.py"), *package.rglob("*.sql"), *package.rglob("*.html")]
    return {
        path.relative_to(package).as_posix(): path.read_text()
        for path in paths
        if path.parent.name != "migrations"
    }


def test_every_number_of_a_queue_is_in_the_list_of_limits():
    numbers = models.IntegerField | models.DurationField
    assert {field.name for field in Queue._meta.fields if isinstance(field, numbers)} == set(LIMITS)


def test_no_limit_of_a_partition_is_named_in_more_than_four_files():
    """The other limits have names such as `concurrency`, which also occur in prose."""
    texts = sources()
    for limit in (name for name in LIMITS if name.startswith("partition_")):
        files = [file for file, text in texts.items() if limit in text]
        assert len(files) <= 4, (limit, files)


def test_no_number_of_the_rate_of_a_key_is_named_in_more_than_four_files():
    """`max_running` is also shown by the admin and the metrics, and named in hints."""
    texts = sources()
    for number in ("max_starts", r"\b(l|limit)\.window|\"window\""):
        files = [file for file, text in texts.items() if re.search(number, text)]
        assert len(files) <= 4, (number, files)


def test_one_statement_inserts_runs():
    files = [file for file, text in sources().items() if "INSERT INTO durable_workflow_status" in text]
    assert files == ["sql/fragments/insert_new_runs.sql"]


def test_only_one_insert_lists_every_column_of_a_step():
    columns = {field.column for field in StepOutput._meta.concrete_fields}
    complete = {
        file
        for file, text in sources().items()
        for listed in re.findall(r"INSERT INTO durable_step_output[^(]*\(([^)]*)\)", text)
        if set(re.findall(r"\w+", listed)) == columns
    }
    assert complete == {"sql/fragments/insert_owned_steps.sql"}


def test_only_one_fragment_lists_what_a_replay_reads_of_a_step():
    files = [file for file, text in sources().items() if re.search(r"s\.serialization,\s+s\.child", text)]
    assert files == ["sql/fragments/step_facts.sql"]
