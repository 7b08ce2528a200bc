"""A run never inherits the state of a session, and the package doesn't depend on that state."""

import random
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from functools import partial

import pytest
from asgiref.sync import sync_to_async
from django.db import DatabaseError, connection
from django.db.backends.signals import connection_created

from django_durable import asleep, progress, sleep, step, workflow
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.context import TENANT_HOOK, TenantHook, tenant
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]

STATE = """
    SELECT current_setting('work_mem'), current_setting('TimeZone'), current_user::text, session_user::text,
        coalesce(current_setting('app.tenant', true), ''), to_regclass('left_over')::text,
        (SELECT count(*) FROM pg_cursors), (SELECT count(*) FROM pg_listening_channels()),
        (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())
"""
CHANGES = [
    "/* report */ SET work_mem = '71MB'",
    "SELECT 1; SET TIME ZONE 'Asia/Kolkata'",
    "DO $$ BEGIN SET work_mem = '71MB'; END $$",
    "SELECT configure('app.tenant', 'acme')",
    "SELECT configure('role', 'pg_monitor')",
    "SET SESSION AUTHORIZATION pg_monitor",
    "SELECT 1 INTO TEMP left_over",
    "DECLARE left_over CURSOR WITH HOLD FOR SELECT 1",
    "LISTEN left_over",
    b"SET work_mem = '71MB'",
    lambda: connection.cursor().callproc("pg_advisory_lock", [7]),
    lambda: connection.connection.execute("SET work_mem = '71MB'"),
]


def ask(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return list(cursor.fetchone()) if cursor.description else None


@pytest.fixture(params=[0, None], ids="CONN_MAX_AGE={}".format)
def max_age(request, monkeypatch):
    monkeypatch.setitem(connection.settings_dict, "CONN_MAX_AGE", request.param)
    return request.param


without_persistence = pytest.mark.parametrize("max_age", [0], indirect=True)


@pytest.fixture
def add_receiver(request):
    def add_receiver(receiver):
        connection_created.connect(receiver)
        request.addfinalizer(partial(connection_created.disconnect, receiver))

    return add_receiver


@pytest.fixture
def in_slot(max_age):
    """Return a function that calls another as a step, in a new run of a worker with one slot."""
    functions = []

    def call():
        return functions.pop()()

    @workflow(name="report")
    def report(atomic):
        return step(call, atomic=atomic)()

    def in_slot(function, *, atomic=False):
        functions.append(function)
        return report.enqueue(atomic).result(timeout=60)

    ask("CREATE FUNCTION configure(text, text) RETURNS text RETURN set_config($1, $2, false)")
    worker = BackgroundWorker(slots=1)
    worker.start()
    yield in_slot
    worker.stop()
    ask("DROP FUNCTION configure")


def test_each_run_gets_a_clean_session_on_the_same_connection(in_slot):
    def change(how):
        how() if callable(how) else ask(how)

    look = partial(ask, f"{STATE}, pg_backend_pid()")
    clean = in_slot(look)
    for how in CHANGES:
        in_slot(partial(change, how))
        assert in_slot(look) == clean, how


def test_each_run_gets_the_session_state_set_by_connection_created_receivers(in_slot, request):
    def set_up(connection, **_):
        with connection.cursor() as cursor:
            cursor.execute("SELECT configure(%s, %s)", ["app.tenant", "100%"])
            cursor.execute("PREPARE answer AS SELECT 42")
        connection.connection.execute("SET work_mem = '5MB' -- a comment")

    connection_created.connect(set_up)
    request.addfinalizer(partial(connection_created.disconnect, set_up))
    look = partial(ask, STATE)  # A reset can't undo PREPARE, so each run gets a new connection.
    first = in_slot(look)
    in_slot(partial(ask, "SET app.tenant = acme; SET work_mem = '71MB'"))
    assert {"100%", "5MB"} <= set(first)
    assert in_slot(look) == first
    assert in_slot(partial(ask, "EXECUTE answer")) == [42]


def test_resetting_the_database_session_keeps_the_packages_prepared_statements(in_slot):
    def change_and_look():
        ask("SET work_mem = '71MB'")
        return ask("SELECT count(*) > 0 FROM pg_prepared_statements")

    # The third run usually finds some. It takes longer if a plan expires, or the thread has to reconnect.
    assert any(in_slot(change_and_look, atomic=True) == [True] for _ in range(20))


def test_two_runs_can_prepare_a_statement_of_the_same_name(in_slot):
    def prepare():
        ask("PREPARE answer AS SELECT 42")
        return ask("EXECUTE answer")

    assert in_slot(prepare) == in_slot(prepare) == [42]


@pytest.mark.parametrize(
    ("change", "atomic"),
    [
        ("SET LOCAL search_path = acme", True),
        ("SET LOCAL ROLE pg_monitor", True),
        ("SELECT configure('search_path', 'acme')", True),
        ("SELECT configure('role', 'pg_monitor')", False),
        ("SET SESSION AUTHORIZATION pg_monitor; SET search_path = acme", False),
    ],
)
def test_a_step_can_enqueue_and_report_progress_after_changing_its_role_or_search_path(
    in_slot, change, atomic
):
    def use_package():
        ask(change)
        look = partial(ask, "SELECT current_user::text, session_user::text, current_setting('search_path')")
        before = look()
        progress("halfway")
        return [echo.enqueue().status, look() == before]

    assert in_slot(use_package, atomic=atomic) == ["ENQUEUED", True]


@pytest.fixture
def as_tenant(settings, add_receiver):
    """Let a receiver select the schema of the current tenant."""

    def select_schema(connection, **_):
        if tenant.get():
            ask(f"SET search_path = {tenant.get()}, public")

    settings.DURABLE = {**settings.DURABLE, "CONTEXT": [TENANT_HOOK]}
    add_receiver(select_schema)
    return TenantHook().restored


@without_persistence
@pytest.mark.parametrize("seed", range(2))
def test_a_run_sees_the_same_session_state_on_a_reused_connection_as_on_a_new_one(as_tenant, in_slot, seed):
    changes = [
        *(change for change in CHANGES if not callable(change)),
        "BEGIN; SET LOCAL app.user_id = 7; COMMIT",
        "SELECT set_config('app.user_id', '8', false)",
        "SET ROLE pg_monitor",
        "SELECT pg_advisory_lock(7)",
        "PREPARE answer AS SELECT 42",
    ] * 2
    state = f"{STATE}, current_setting('search_path'), current_setting('app.user_id', true)"

    def job(change):
        before = ask(state)
        ask(change)
        return [before, ask(state)]

    def on_new_connection(name, change):
        with as_tenant(name), closing(connection):
            return job(change)

    generator = random.Random(seed)
    generator.shuffle(changes)
    with ThreadPoolExecutor(1) as thread:
        for change in changes:
            name = generator.choice([None, "a", "b"])
            expected = thread.submit(on_new_connection, name, change).result()
            with as_tenant(name):
                assert in_slot(partial(job, change)) == expected, change


@without_persistence
@pytest.mark.parametrize("is_async", [False, True])
def test_connection_created_receivers_see_the_runs_tenant_before_and_after_a_sleep(
    as_tenant, in_slot, is_async
):
    def show_path():
        return ask("SHOW search_path")

    @workflow
    def bill():
        before = step(show_path)()
        sleep(0.1)
        return before + step(show_path)()

    @step
    async def ashow_path():
        return await sync_to_async(show_path)()

    @workflow
    async def abill():
        before = await ashow_path()
        await asleep(0.1)
        return before + await ashow_path()

    for name in "abc":
        with as_tenant(name):
            run = (abill if is_async else bill).enqueue()
        assert run.result(timeout=60) == [f"{name}, public"] * 2


def test_a_connection_is_reused_even_if_its_setup_receiver_catches_a_database_error(in_slot, add_receiver):
    def tune(connection, **_):
        with suppress(DatabaseError):
            ask("SET setting_of_a_newer_server = 1")
        ask("SET work_mem = '5MB'")

    def read_and_change():
        Ledger.objects.count()
        seen = ask("SELECT current_setting('work_mem'), pg_backend_pid()")
        ask("SET work_mem = '71MB'")
        return seen

    add_receiver(tune)
    first = in_slot(read_and_change)
    assert first[0] == "5MB"
    assert [in_slot(read_and_change) for _ in range(3)] == [first] * 3
