"""docs/schema.sql shows the schema that the migrations create."""

import pytest

from tests.migrations.schema_dump import COMMAND, SCHEMA_FILE, dump_schema


@pytest.mark.django_db
def test_the_schema_file_is_up_to_date():
    assert SCHEMA_FILE.read_text(encoding="utf-8") == dump_schema(), f"Run `{COMMAND}`."
