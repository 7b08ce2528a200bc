"""The script `devdb.py`, and the example's DATABASE_URL. `tests/contrib/embedded` tests the server."""

import os
import subprocess
import sys

import pytest
from django.core.exceptions import ImproperlyConfigured

from example_project import devdb
from example_project.database import database
from tests.system.production_stack.processes import until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SHOW_FSYNC = "import os, psycopg; print(*psycopg.connect({}).execute('SHOW fsync').fetchone())"


def test_the_script_runs_a_command_without_django_and_returns_its_exit_code(tmp_path):
    programs = devdb.Server(tmp_path / "unused").bin
    code = SHOW_FSYNC.format("os.environ['DATABASE_URL']") + "; exit(3)"
    command = [sys.executable, "-S", devdb.__file__, "run", tmp_path / "db", sys.executable, "-c", code]
    done = subprocess.run(command, env={"DEVDB_BIN": programs}, capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (3, "on\n"), done.stderr
    until(lambda: not list(tmp_path.glob("db/*/postmaster.pid")))
    assert list(tmp_path.glob("db/*/PG_VERSION"))


def test_an_ephemeral_server_is_not_durable_and_is_deleted_after_use(tmp_path):
    code = "from example_project import devdb; " + SHOW_FSYNC.format("devdb.ephemeral_url()")
    output = subprocess.check_output([sys.executable, "-c", code], env=os.environ | {"TMPDIR": str(tmp_path)})
    assert output == b"off\n"
    until(lambda: not list(tmp_path.iterdir()))


def test_a_database_url_is_parsed_into_settings_with_its_query_parameters_as_options():
    assert database("postgresql://ann:p%40ss@db:5433/shop?sslmode=require") == {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": "shop",
        "USER": "ann",
        "PASSWORD": "p@ss",
        "HOST": "db",
        "PORT": "5433",
        "OPTIONS": {"sslmode": "require"},
    }


def test_a_socket_folder_in_the_url_becomes_the_host():
    assert database("postgresql://postgres@/example?host=%2Frun%2Fpg&port=5432")["HOST"] == "/run/pg"


@pytest.mark.parametrize(
    "url",
    [
        "sqlite:///s3cret",
        "mysql://u:s3cret@h/n",
        "postgresql://u:s3cret@h/n?pool=true",
        "postgres://u:s3cret@h:x y",
    ],
)
def test_an_invalid_url_is_refused_without_showing_its_password(url):
    with pytest.raises(ImproperlyConfigured, match="DATABASE_URL") as refused:
        database(url)
    assert "s3cret" not in str(refused.value)
