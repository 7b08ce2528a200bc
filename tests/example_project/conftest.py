import os
import uuid
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import psycopg
import pytest

from tests.example_project.project import Shop


@pytest.fixture
def shop(tmp_path: Path) -> Iterator[Shop]:
    given, name = os.environ["DATABASE_URL"], f"windsock_{uuid.uuid4().hex[:12]}"
    with psycopg.connect(given, autocommit=True) as connection:
        connection.execute(f"CREATE DATABASE {name}")
        yield Shop(urlsplit(given)._replace(path=f"/{name}").geturl(), tmp_path)
        connection.execute(f"DROP DATABASE {name} WITH (FORCE)")
