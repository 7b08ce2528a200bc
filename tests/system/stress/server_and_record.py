"""The PostgreSQL server of a stress test, and the file in which its steps are logged."""

import os
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path


@contextmanager
def server_and_record() -> Iterator[Path]:
    """Start the server and set up Django; the block gets the path of the record."""
    sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "example_project"))
    from tests.benchmarks import server
    from tests.benchmarks.__main__ import set_up

    os.environ["DATABASE_URL"] = server.start("embedded")
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    with tempfile.NamedTemporaryFile(prefix="record-") as record:
        os.environ["STRESS_RECORD"] = record.name
        set_up()
        yield Path(record.name)


def begun(record: Path) -> Counter[str]:
    """How often each step began."""
    lines = record.read_text().splitlines()
    return Counter(line.rpartition(" ")[0] for line in lines if line.startswith("begins"))


def left() -> int:
    from django_durable.models import WorkflowStatus

    return WorkflowStatus.objects.active().count()


def failed() -> int:
    from django_durable.models import WorkflowStatus

    return WorkflowStatus.objects.exclude(status="SUCCESS").count()
