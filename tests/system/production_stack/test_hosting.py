"""Workers cope with what managed servers and their tools do: grants, policies, locks and pg_repack."""

from contextlib import contextmanager

import psycopg
import pytest

from tests.docs.blocks import blocks
from tests.stages import only_if_thorough
from tests.support.projects import add_celery
from tests.system.production_stack.processes import Process, find_program, until

pytestmark = pytest.mark.rotating

WORKFLOWS = """
    import time
    from pathlib import Path

    from django.db import connection

    from django_durable import step, workflow
    from django_durable.payloads.lazy_instances import unsealed

    @unsealed()
    def note(text):
        with open("notes", "a") as file:
            print(text, file=file)

    def wait_for(name):
        while not Path(name).exists():
            time.sleep(0.05)

    @step
    def refund():
        if Path("provider is down").exists():
            raise ConnectionError
        note("refund")

    @step(undo=refund)
    def charge():
        note("charge")

    @workflow(name="buy")
    def buy():
        charge()
        raise LookupError("out of stock")

    @workflow(name="sell")
    def sell():
        charge()
        return "sold"

    @workflow(name="book")
    def book():
        charge()
        step(name="save", atomic=True)(note)("save")

    @workflow(name="async mail")
    async def async_mail():
        note("mail")

    @workflow(name="mail")
    def mail():
        note("mail")

    @workflow(name="report")
    def report():
        write_report()

    @step
    def write_report():
        note("start")
        wait_for("down")
        try:
            connection.cursor().execute("SELECT 1")
        except Exception:
            note("refused")
            wait_for("up")
            connection.cursor().execute("SELECT 1")
            raise
"""
TOKEN_BACKEND = """
    from pathlib import Path

    from django.db.backends.postgresql import base

    class DatabaseWrapper(base.DatabaseWrapper):
        def get_connection_params(self):
            if Path("down").exists() and not Path("up").exists():
                raise LookupError("the token service did not answer")
            return super().get_connection_params()
"""
# pg_repack logs each changed row with a trigger of this name, and applies the log in order to its copy.
BEGIN_REPACK = """
    CREATE TABLE repack_log (number bigserial, id text, headers jsonb);
    CREATE FUNCTION log_row() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN INSERT INTO repack_log (id, headers) VALUES (NEW.id, NEW.headers); RETURN NULL; END';
    CREATE TRIGGER repack_trigger AFTER INSERT OR UPDATE ON durable_workflow_status
    FOR EACH ROW EXECUTE FUNCTION log_row()
"""
END_REPACK = """
    DROP TRIGGER repack_trigger ON durable_workflow_status;
    SET session_replication_role = replica;
    UPDATE durable_workflow_status AS run SET headers = newest.headers
    FROM (SELECT DISTINCT ON (id) id, headers FROM repack_log ORDER BY id, number DESC) AS newest
    WHERE newest.id = run.id
"""
TRIGGER = """
    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN {}; RETURN NULL; END';
    CREATE TRIGGER audit AFTER {} FOR EACH ROW WHEN ({}) EXECUTE FUNCTION audit()
"""
ENDING = (
    "UPDATE ON durable_workflow_status",
    "NEW.name = 'sell' AND OLD.status = 'PENDING' AND NEW.status <> 'PENDING'",
)
CHECKPOINTS = "INSERT ON durable_step_output"
DROP_TRIGGER = "DROP FUNCTION audit CASCADE"
# How the database comes to refuse a write of the workflow "sell", and how it accepts it again.
REFUSALS = {
    "policy": (
        """
        ALTER TABLE durable_workflow_status ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own ON durable_workflow_status USING (true)
        WITH CHECK (name <> 'sell' OR completed_at IS NULL)
        """,
        "ALTER TABLE durable_workflow_status DISABLE ROW LEVEL SECURITY",
    ),
    "trigger that raises": (TRIGGER.format("RAISE ''the audit failed''", *ENDING), DROP_TRIGGER),
    "checkpoint": (
        TRIGGER.format("PERFORM FROM missing", CHECKPOINTS, "NEW.step > 0"),
        DROP_TRIGGER,
    ),
}


def find_sql(words):
    (block,) = (each for each in blocks("sql") if words in each)
    return block


class Shop:
    def __init__(self, postgres, project):
        self.postgres = postgres
        self.project = project

    def enqueue(self, name):
        return self.postgres.value("SELECT durable_enqueue(%s)", name)

    def get_status(self, run):
        return self.postgres.value("SELECT status FROM durable_workflow_status WHERE id = %s", run)

    @property
    def notes(self):
        path = self.project.folder / "notes"
        return path.read_text().split() if path.exists() else []

    def use_own_role(self):
        """Let the project log in with a role that has only the manual's privileges."""
        self.postgres.query("CREATE ROLE worker LOGIN")
        self.postgres.query(find_sql("ON ALL SEQUENCES"))
        self.project.environment["DATABASE_URL"] = self.postgres.url(user="worker")

    def list_problems(self, deep=False):
        return self.project.python(
            f"from django_durable import health; print(health.problems(0.5, deep={deep}))"
        )


@pytest.fixture
def shop(postgres, project):
    project.write("app/workflows.py", WORKFLOWS)
    project.write("settings.py", "DURABLE['LEASE'] = 5")
    return Shop(postgres, project)


@pytest.mark.parametrize("refusal", REFUSALS)
def test_a_refused_run_waits_visibly_with_its_result_while_others_go_on(shop, postgres, project, refusal):
    refuse, accept = REFUSALS[refusal]
    shop.use_own_role()
    postgres.query(refuse)
    odd = shop.enqueue("sell")
    worker = project.worker("--slots=1").says(f"refuses a write of run '{odd}'")

    later = shop.enqueue("mail")
    worker.until(lambda: shop.get_status(later) == "SUCCESS")
    worker.until(lambda: odd in shop.list_problems())
    assert shop.get_status(odd) == "PENDING"

    postgres.query(accept)
    worker.until(lambda: shop.get_status(odd) == "SUCCESS")
    worker.until(lambda: odd not in shop.list_problems())
    assert shop.notes == ["charge", "mail"]


def test_an_atomic_step_whose_checkpoint_is_refused_gets_another_attempt(shop, postgres, project):
    postgres.query(TRIGGER.format("PERFORM FROM missing", CHECKPOINTS, "NEW.name = 'save'"))
    run = shop.enqueue("book")
    project.manage("run_queues", "--burst")
    assert "refuses to record" in shop.list_problems(deep=True)
    assert "refused its checkpoint" in project.manage("durable_runs", "show", run)

    postgres.query(DROP_TRIGGER)
    project.python(f"from django_durable import control; control.set_delay({run!r}, delay=0)")
    project.manage("run_queues", "--burst")
    assert (shop.get_status(run), shop.notes) == ("SUCCESS", ["charge", "save", "save"])


@pytest.mark.parametrize("pool", ["threads", "prefork"])
def test_a_celery_task_whose_checkpoint_is_refused_keeps_its_result(shop, postgres, project, pool):
    add_celery(project).write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
    project.manage("migrate")
    postgres.query(TRIGGER.format("PERFORM FROM missing", CHECKPOINTS, "NEW.workflow_id = 'odd'"))
    project.python("from app.tasks import say; say.apply_async(['hello'], task_id='odd')")
    worker = project.worker().says("refuses a write of run 'odd'")

    postgres.query(DROP_TRIGGER)
    worker.until(lambda: shop.get_status("odd") != "PENDING")
    assert (shop.get_status("odd"), worker.output.count("said hello")) == ("SUCCESS", 1)
    assert "hello" in project.python(
        "from app.tasks import say; print(say.AsyncResult('odd').get(timeout=5))"
    )


def test_a_worker_stops_claiming_while_many_runs_are_refused(shop, postgres, project):
    postgres.query(TRIGGER.format("PERFORM FROM missing", ENDING[0], "NEW.completed_at IS NOT NULL"))
    postgres.query("SELECT durable_enqueue('async mail') FROM generate_series(1, 60)")
    worker = project.worker()
    worker.until(lambda: worker.output.count("refuses a write") > 50)
    later = shop.enqueue("async mail")
    worker.until(lambda: "refusing" in shop.list_problems())  # Meanwhile, the worker has polled.
    assert shop.get_status(later) == "ENQUEUED"

    postgres.query(DROP_TRIGGER)
    worker.until(lambda: shop.get_status(later) == "SUCCESS")
    assert worker.stop() == 0
    assert postgres.query("SELECT DISTINCT status FROM durable_workflow_status") == [("SUCCESS",)]
    assert len(shop.notes) == 61


def test_a_refused_run_can_be_cancelled(shop, postgres, project):
    postgres.query(
        TRIGGER.format("PERFORM FROM missing", ENDING[0], "NEW.name = 'sell' AND NEW.status = 'SUCCESS'")
    )
    odd = shop.enqueue("sell")
    worker = project.worker().says("refuses a write")
    project.manage("durable_runs", "cancel", odd, "--noinput")
    worker.until(lambda: shop.notes == ["charge", "refund"])
    worker.until(lambda: odd not in shop.list_problems())


@pytest.mark.parametrize("option", ["--burst", "--max-tasks=2"])
def test_a_worker_that_should_exit_does_so_beside_a_refused_run(shop, postgres, project, option):
    postgres.query(TRIGGER.format("PERFORM FROM missing", *ENDING))
    shop.enqueue("sell")
    later = shop.enqueue("mail")
    assert project.worker(option, "--shutdown-timeout=1").wait() == 0
    assert (shop.get_status(later), sorted(shop.notes)) == ("SUCCESS", ["charge", "mail"])


@pytest.mark.parametrize("migrated", [False])
def test_an_undo_starts_although_new_functions_are_not_granted_to_everyone(shop, postgres, project):
    postgres.query("ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC")
    project.manage("migrate")
    shop.use_own_role()
    postgres.query("REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA public FROM worker")
    shop.enqueue("buy")
    project.manage("run_queues", "--burst")
    assert shop.notes == ["charge", "refund"]


@contextmanager
def imitating_pg_repack(postgres, folder):
    postgres.query(BEGIN_REPACK)
    yield
    postgres.query(END_REPACK)


@contextmanager
def running_pg_repack(postgres, folder):
    if not postgres.query("SELECT FROM pg_available_extensions WHERE name = 'pg_repack'"):
        pytest.skip("needs PostgreSQL with pg_repack, as in the stage `repack`")
    postgres.query("CREATE EXTENSION pg_repack")
    login = "--host=127.0.0.1", f"--port={postgres.port}", "--username=postgres"
    command = [find_program("pg_repack"), *login, "--table=durable_workflow_status", "postgres"]
    with psycopg.connect(postgres.url()) as older:  # pg_repack replaces the table after this has ended.
        older.execute("SELECT 1")
        repack = Process(command, folder / "repack.log").says("Waiting for")
        yield
    assert repack.wait() == 0, repack.output


@pytest.mark.parametrize(
    "repacking", [imitating_pg_repack, pytest.param(running_pg_repack, marks=only_if_thorough)]
)
def test_a_run_that_fails_during_a_repack_can_be_undone_later(shop, postgres, project, repacking):
    outage = project.folder / "provider is down"
    outage.touch()
    with repacking(postgres, project.folder):
        shop.enqueue("buy")
        project.manage("run_queues", "--burst")
    outage.unlink()
    undo = postgres.value("SELECT id FROM durable_workflow_status WHERE name = 'django_durable.undo'")
    project.manage("durable_runs", "retry", undo, "--noinput")
    project.manage("run_queues", "--burst")
    assert shop.notes == ["charge", "refund"]


def test_no_trigger_is_missed_before_or_after_the_migration_that_renames_one(shop, project):
    for target in ("0041", "0042"):
        project.manage("migrate", "durable", target)
        assert "trigger" not in shop.list_problems()


@pytest.mark.parametrize("has_tokens", [False, True], ids=["server", "token service"])
def test_a_run_is_repeated_if_an_outage_refuses_its_first_query(shop, postgres, project, has_tokens):
    def allow_connections(allowed):
        postgres.query(f"ALTER DATABASE postgres ALLOW_CONNECTIONS {allowed}", dbname="template1")

    if has_tokens:
        project.write("tokens/base.py", TOKEN_BACKEND)
        project.write("settings.py", "DATABASES['default']['ENGINE'] = 'tokens'")
    run = shop.enqueue("report")
    worker = project.worker()
    worker.until(lambda: shop.notes)
    allow_connections(has_tokens)
    sessions = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres'"
    postgres.query(sessions, dbname="template1")
    (project.folder / "down").touch()
    worker.until(lambda: "refused" in shop.notes)
    allow_connections(True)
    (project.folder / "up").touch()

    worker.until(lambda: shop.get_status(run) in ("SUCCESS", "ERROR"))
    assert shop.get_status(run) == "SUCCESS"


def test_a_long_lock_on_the_table_does_not_pile_up_sessions(shop, postgres, project):
    project.write("settings.py", "DURABLE['LEASE'] = 3")
    worker = project.worker("--no-listen")
    shop.enqueue("mail")
    worker.until(lambda: shop.notes)
    seen = set()

    def list_waiting():
        rows = postgres.query("SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
        seen.update(rows)
        return rows

    with psycopg.connect(postgres.url()) as vacuum:
        vacuum.execute("LOCK TABLE durable_workflow_status")
        worker.until(lambda: list_waiting() and len(seen) > 4)  # The worker has cut and replaced some.
        until(lambda: len(list_waiting()) <= 4)
    last = shop.enqueue("mail")
    worker.until(lambda: shop.get_status(last) == "SUCCESS")


def move_tables(postgres):
    postgres.query("CREATE SCHEMA private")
    for (table,) in postgres.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"):
        postgres.query(f"ALTER TABLE {table} SET SCHEMA private")
    postgres.query("ALTER DATABASE postgres SET search_path = private, public")


def rename_schema(postgres):
    postgres.query('ALTER SCHEMA public RENAME TO "Our shop"')
    postgres.query('ALTER DATABASE postgres SET search_path = "Our shop"')


@pytest.mark.parametrize("move", [move_tables, rename_schema])
def test_migrate_points_the_functions_at_the_new_schema_of_the_tables(shop, postgres, project, move):
    move(postgres)
    project.manage("migrate")
    shop.enqueue("buy")
    assert "Repaired" not in project.manage("run_queues", "--burst")
    assert shop.notes == ["charge", "refund"]


def test_a_starting_worker_repairs_the_functions_too(shop, postgres, project):
    shop.enqueue("buy")
    rename_schema(postgres)
    project.manage("run_queues", "--burst")
    assert shop.notes == ["charge", "refund"]


def test_a_worker_that_may_not_repair_the_functions_does_not_start(shop, postgres, project):
    shop.use_own_role()
    shop.enqueue("buy")
    rename_schema(postgres)
    assert project.worker().says("as the owner of the tables").wait() == 1
    assert not shop.notes


def grant_like_supabase(postgres):
    roles = "anon, authenticated"
    postgres.query("CREATE ROLE anon; CREATE ROLE authenticated; CREATE TABLE durable_goods (id serial)")
    for kind in ("TABLES", "SEQUENCES", "FUNCTIONS"):
        postgres.query(f"GRANT ALL ON ALL {kind} IN SCHEMA public TO {roles}")
        postgres.query(f"ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON {kind} TO {roles}")


def list_granted(postgres, role):
    query = "SELECT relname FROM pg_class, aclexplode(relacl) AS acl WHERE acl.grantee = %s::regrole"
    return {name for (name,) in postgres.query(query, role) if name.startswith("durable_")}


def test_migrate_takes_old_and_new_tables_from_the_roles_of_supabase(postgres, project):
    grant_like_supabase(postgres)
    add_celery(project)
    assert "REVOKE ALL ON durable_celery" in project.manage("migrate")
    for role in ("anon", "authenticated"):
        assert list_granted(postgres, role) == {"durable_goods", "durable_goods_id_seq"}
        for call in ("durable_enqueue('mail')", "durable_send('run', '1')"):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                postgres.query(f"SET ROLE {role}; SELECT {call}")


def test_the_manuals_function_lets_a_role_of_supabase_enqueue(postgres, project):
    grant_like_supabase(postgres)
    postgres.query(find_sql("SECURITY DEFINER"))
    project.manage("migrate")
    postgres.query("SET ROLE authenticated; SELECT request_export()")
    assert postgres.value("SELECT count(*) FROM durable_workflow_status") == 1
    with pytest.raises(psycopg.errors.InsufficientPrivilege):
        postgres.query("SET ROLE anon; SELECT request_export()")


def test_a_role_of_supabase_keeps_the_table_whose_policy_names_it(postgres, project):
    grant_like_supabase(postgres)
    postgres.query("""
        ALTER TABLE durable_workflow_status ENABLE ROW LEVEL SECURITY;
        CREATE POLICY mail ON durable_workflow_status TO authenticated USING (name = 'mail')
    """)
    project.manage("migrate")
    kept = list_granted(postgres, "authenticated") - list_granted(postgres, "anon")
    assert kept == {"durable_workflow_status", "durable_line_seq", "durable_claim_seq"}
    postgres.query("SET ROLE authenticated; SELECT durable_enqueue('mail')")
