"""The server runs as long as a process uses it, and its data is never lost."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

import psutil
import pytest

from tests.stages import only_if_thorough
from tests.system.production_stack.processes import until

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

STARTED = "SELECT pg_postmaster_start_time()"
STORE = "CREATE TABLE kept AS SELECT 42"
READ = "SELECT * FROM kept"


def has_ended(process):
    try:
        return process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def test_the_server_stops_when_its_last_user_is_killed_and_the_data_stays(project):
    first, second = project.open_session(), project.open_session()
    started = first.ask(STARTED)
    assert second.ask(STARTED) == started
    project.sql(STORE)
    server = psutil.Process(project.server_pid)
    sockets = Path(first.ask("SHOW unix_socket_directories"))

    first.process.kill()
    assert second.ask(f"{STARTED}, pg_sleep(4)") == started
    second.process.kill()
    until(lambda: has_ended(server) and not sockets.exists())

    project.folder = project.folder.rename(project.folder.with_name("moved"))
    assert project.sql(READ) == "42"


@only_if_thorough
def test_processes_that_start_together_share_one_private_server(project):
    processes = [project.start("dbshell", "--", "-XAtc", STARTED) for _ in range(4)]
    session = project.open_session()
    assert session.ask("SHOW fsync") == "on"
    assert [process.wait() for process in processes] == [0] * 4
    assert len({process.output for process in processes}) == 1

    assert session.ask("SHOW listen_addresses") == ""
    sockets = Path(session.ask("SHOW unix_socket_directories"))
    for path in (project.data, sockets, sockets / ".s.PGSQL.5432"):
        assert path.stat().st_mode & 0o077 == 0


@only_if_thorough
def test_the_server_stops_if_its_keeper_is_killed_and_starts_for_the_next_connection(project):
    session = project.open_session()
    started = session.ask(STARTED)
    psutil.Process(project.server_pid).parent().kill()
    until(project.is_stopped)
    assert session.ask(STARTED) != started


@only_if_thorough
def test_a_crashed_server_recovers_although_another_program_has_its_process_id(project):
    session = project.open_session()
    project.sql(STORE)
    assert session.ask(READ) == "42"
    os.kill(project.server_pid, signal.SIGKILL)
    until(project.is_stopped)
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as bystander:
        (project.data / "postmaster.pid").write_text(f"{bystander.pid}\n")
        assert session.ask(READ) == "42"
        project.stop()
        assert bystander.poll() is None


def test_searches_know_the_letters_and_punctuation_of_unicode(project):
    project.sql("CREATE EXTENSION pg_trgm")
    conditions = [
        "to_tsvector('She said “hello”') @@ plainto_tsquery('hello')",
        "similarity('София', 'София') = 1",
        "upper('é') = 'É' AND 'É' ILIKE 'é' AND 'É' ~* 'é'",
        "'Z' < 'a'",
    ]
    assert project.sql(f"SELECT {', '.join(conditions)}") == "t|t|t|t"


def test_a_machine_without_the_unicode_locale_gets_a_server_too(project):
    project.configure("from django_durable.contrib.embedded import server; server.UNICODE_LOCALE = 'missing'")
    assert project.sql("SELECT upper('é') = 'É'") == "t"


@only_if_thorough
def test_the_first_start_can_be_killed(project):
    first = project.start("migrate")
    first.until(lambda: list(project.folder.glob(".devdb/*/PG_VERSION")))
    first.popen.kill()  # This leaves initdb running.
    assert project.sql("SELECT 1") == "1"


@pytest.mark.parametrize("remove", [shutil.rmtree, lambda folder: folder.rename(folder.with_name("aside"))])
def test_removing_the_folder_of_a_running_server_gives_an_empty_database(project, remove):
    old = project.open_session()
    project.sql(STORE)
    assert old.ask(READ) == "42"
    old_server = psutil.Process(project.server_pid)
    remove(project.folder / ".devdb")

    new = project.open_session()
    started = new.ask(STARTED)
    assert old.ask("SELECT to_regclass('kept')") == "None"
    old.process.kill()
    until(lambda: has_ended(old_server))
    assert new.ask(STARTED) == started


@only_if_thorough
@pytest.mark.parametrize(
    ("name", "content", "advice"),
    [("pg14/PG_VERSION", "14", "DEVDB_BIN"), ("pg18/base/1", "", "Repair"), ("PG_VERSION", "18", "another")],
)
def test_data_that_the_server_cannot_read_is_left_alone(project, name, content, advice):
    project.write(f".devdb/{name}", content)
    before = list(project.folder.glob(".devdb/*/**/*"))
    output = project.manage("migrate", exit_code=1)
    assert advice in output
    assert "Traceback" not in output
    assert list(project.folder.glob(".devdb/*/**/*")) == before


@only_if_thorough
def test_a_server_that_cannot_start_shows_its_log(project):
    project.sql("SELECT 1")
    project.stop()
    project.write(project.data / "postgresql.conf", "no_such_setting = 1")
    assert "no_such_setting" in project.manage("migrate", exit_code=1)


@only_if_thorough
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can leave data that belong to root")
def test_data_that_belongs_to_root_gives_an_error_that_suggests_chown(project):
    project.write(".devdb/pg18/PG_VERSION", "18")
    assert "chown" in project.manage("migrate", exit_code=1)


def test_a_user_id_without_an_account_is_explained(project):
    project.configure("import os; os.geteuid = lambda: 987654")
    assert "Create an account" in project.manage("migrate", exit_code=1)
