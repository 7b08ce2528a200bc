"""Each private API that the package uses still behaves as the package expects."""

import asyncio
import inspect
import logging
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, closing
from contextvars import Context, ContextVar
from functools import partial
from io import StringIO

import pytest
from asgiref.sync import ThreadSensitiveContext, async_to_sync, sync_to_async
from django.contrib.auth.models import Permission
from django.core.management.base import BaseCommand
from django.db import ProgrammingError, connection, connections, transaction
from django.db.models import Window
from django.db.models.functions import RowNumber
from django.dispatch import Signal
from django.template.loader import render_to_string
from django.test.utils import CaptureQueriesContext

from django_durable.core import compat
from tests.testapp.models import Customer, Ledger, Order

get_thread_name = sync_to_async(lambda: threading.current_thread().name)


@pytest.fixture
def other(db):
    with closing(compat.create_connection("default")) as other:
        other.ensure_connection()
        yield other


def test_get_interpreter_flags_includes_flags_from_the_command_line():
    code = "import runpy, sys; print(runpy.run_path(sys.argv[1])['get_interpreter_flags']())"
    flags = ["-Wignore", "-Xthread_inherit_context=1"]
    output = subprocess.check_output([sys.executable, *flags, "-c", code, compat.__file__], text=True)
    assert "'-Wignore'" in output
    assert "'thread_inherit_context=1'" in output


def test_an_empty_context_executor_does_not_pass_the_callers_context_to_its_threads():
    code = """if True:
        import contextvars, runpy, sys
        user = contextvars.ContextVar("user", default="nobody")
        user.set("ada")
        print(runpy.run_path(sys.argv[1])["EmptyContextExecutor"]().submit(user.get).result())
    """
    command = [sys.executable, "-Xthread_inherit_context=1", "-c", code, compat.__file__]
    assert subprocess.check_output(command, text=True) == "nobody\n"


def test_fingerprint_environment_changes_with_a_variable(monkeypatch):
    monkeypatch.setenv("SHOP_TOKEN", "one")
    before = compat.fingerprint_environment()
    assert {before} == {compat.fingerprint_environment()}
    monkeypatch.setenv("SHOP_TOKEN", "two")
    assert compat.fingerprint_environment() != before


def test_get_thread_stacks_includes_the_stack_of_the_current_thread():
    assert inspect.currentframe() in compat.get_thread_stacks()[threading.get_ident()]


def test_list_thread_locals_finds_those_with_a_value_on_this_thread():
    class Stack(threading.local):
        def __init__(self):
            self.items = []

    plain, stack, emptied, elsewhere = threading.local(), Stack(), threading.local(), threading.local()
    elsewhere.store = "acme"

    def use():
        assert compat.list_thread_locals() == []
        plain.store = emptied.store = "acme"
        del emptied.store
        stack.items.append(getattr(elsewhere, "store", None))
        return compat.list_thread_locals()

    with ThreadPoolExecutor(1) as thread:
        assert set(thread.submit(use).result()) == {plain, stack}


def test_get_callback_context_finds_the_running_tasks_context_variables_on_the_stack():
    variable = ContextVar("variable")

    async def main():
        variable.set("mine")
        contexts = map(compat.get_callback_context, compat.walk_stack(inspect.currentframe()))
        return [context[variable] for context in contexts if context is not None]

    assert asyncio.run(main()) == ["mine"]


def test_get_coroutine_name_returns_the_name_of_the_coroutine_inside_wait_for():
    async def work(): ...

    with closing(work()) as inner, closing(asyncio.wait_for(inner, 1)) as outer:
        assert compat.get_coroutine_name(outer) == compat.get_coroutine_name(inner) == "work"


def test_tasks_that_asyncio_creates_internally_are_distinguished_from_ordinary_tasks():
    seen = []

    def create_task(loop, work, **options):
        task = asyncio.Task(work, loop=loop, **options)
        seen.append((compat.is_called_by_as_completed(), compat.is_closing_generator(work)))
        return task

    async def generate():
        yield

    async def main():
        asyncio.get_running_loop().set_task_factory(create_task)
        await asyncio.gather(asyncio.sleep(0))
        await next(iter(asyncio.as_completed([asyncio.sleep(0)])))
        await anext(generate())
        await asyncio.sleep(0)
        return seen.copy()

    assert asyncio.run(main()) == [(False, False), (True, False), (False, True)]


def test_a_call_to_asyncio_wait_for_is_found_on_the_stack():
    async def work():
        return [compat.get_coroutine_name(each) for each in compat.find_taskless_wait_fors().values()]

    assert asyncio.run(asyncio.wait_for(work(), 60)) == ["work"]


def test_the_await_chain_of_an_asyncio_task_ends_at_the_future_that_it_waits_for():
    async def waiting(event):
        await event.wait()

    async def main():
        task = asyncio.create_task(waiting(asyncio.Event()))
        await asyncio.sleep(0)
        assert asyncio.isfuture(compat.get_awaited_future(task))
        return [frame.f_code.co_name for _, frame in compat.walk_awaits(task)]

    assert asyncio.run(main()) == ["waiting", "wait"]


def test_peek_exception_returns_the_error_of_a_task():
    async def fail():
        raise LookupError

    async def main():
        task = asyncio.create_task(fail())
        assert compat.peek_exception(task) is None
        await asyncio.wait([task])
        assert compat.peek_exception(task) is task.exception()

    asyncio.run(main())


def test_a_task_is_in_as_completed_only_after_it_has_been_passed_to_it():
    async def main():
        task = asyncio.create_task(asyncio.sleep(0))
        assert not compat.is_in_as_completed(task)
        results = asyncio.as_completed([task])
        assert compat.is_in_as_completed(task)
        await next(results)

    asyncio.run(main())


def test_the_await_chain_leads_through_an_async_generator():
    @asynccontextmanager
    async def reserve():
        await asyncio.Event().wait()
        yield

    async def main():
        task = asyncio.create_task(reserve().__aenter__())
        await asyncio.sleep(0)
        return [frame.f_code.co_name for _, frame in compat.walk_awaits(task)]

    assert asyncio.run(main()) == ["__aenter__", "reserve", "wait"]


@pytest.mark.parametrize("permits", [0, 1])
def test_only_the_context_managers_that_a_coroutine_has_entered_are_listed(permits):
    async def hold(first, second, unused):
        async with first, second:
            await asyncio.Event().wait()

    async def main():
        locks = [asyncio.Lock(), asyncio.Semaphore(permits), asyncio.Lock()]
        task = asyncio.create_task(hold(*locks))
        await asyncio.sleep(0)
        assert compat.list_entered_managers(task.get_coro()) == locks[: 1 + permits]

    asyncio.run(main())


def test_the_context_managers_inside_a_generator_are_listed():
    lock = asyncio.Lock()

    @asynccontextmanager
    async def locked():
        async with lock:
            yield

    async def hold():
        async with locked():
            await asyncio.Event().wait()

    async def main():
        task = asyncio.create_task(hold())
        await asyncio.sleep(0)
        return compat.list_entered_managers(task.get_coro())

    assert lock in asyncio.run(main())


def test_the_owners_of_pending_callbacks_are_found():
    async def main():
        loop = asyncio.get_running_loop()
        later, soon, never = asyncio.Event(), asyncio.Event(), asyncio.Event()
        loop.call_later(60, later.set)
        loop.call_soon(soon.set)
        loop.call_later(60, never.set).cancel()
        assert compat.list_callback_owners(loop) == [later, soon]

    asyncio.run(main())


def test_the_contexts_of_pending_timers_are_found():
    context = Context()

    async def main():
        loop = asyncio.get_running_loop()
        loop.call_later(60, print, context=context)
        loop.call_later(60, print).cancel()
        return compat.list_timer_contexts(loop)

    (found,) = asyncio.run(main())
    assert found is context


def test_a_thread_knows_the_event_loop_that_is_waiting_for_it():
    async def main():
        return await sync_to_async(compat.get_waiting_loop)() is asyncio.get_running_loop()

    assert asyncio.run(main())
    assert compat.get_waiting_loop() is None


def test_a_loop_can_tell_which_function_of_asyncio_has_called_it_and_from_where():
    found = []

    class Loop(asyncio.SelectorEventLoop):
        def call_at(self, when, callback, *args, **options):
            function, caller = compat.find_asyncio_caller(inspect.currentframe())
            found.append((function, caller and caller.f_code.co_name))
            return super().call_at(when, callback, *args, **options)

    async def main():
        await asyncio.wait_for(asyncio.to_thread(int), 60)
        await asyncio.create_task(asyncio.sleep(0.001))
        asyncio.get_running_loop().call_at(0, int)
        return found.copy()

    with asyncio.Runner(loop_factory=Loop) as runner:
        assert runner.run(main()) == [("wait_for", "main"), ("sleep", None), ("", "main")]


def test_the_call_stack_of_a_query_omits_the_frames_of_execute_wrappers(other):
    modules = []

    def watch(execute, *query):
        modules.extend(map(compat.get_module_name, compat.walk_stack_of_query(inspect.currentframe())))
        return execute(*query)

    with other.execute_wrapper(watch), other.cursor() as cursor:
        assert watch in compat.get_execute_wrappers(other)
        cursor.execute("SELECT 1")
    assert (modules[0], modules.count(__name__)) == ("django.db.backends.utils", 1)


def test_sync_to_async_uses_the_executor_given_to_set_sync_executor():
    async def main(executor):
        assert compat.get_parent_executor() is None
        assert not compat.is_temporary_loop(asyncio.get_running_loop())
        compat.set_sync_executor(executor)
        return await asyncio.create_task(get_thread_name())

    with ThreadPoolExecutor(1, "chosen") as executor:
        assert asyncio.run(main(executor)) == "chosen_0"


def test_replace_parent_executor_temporarily_changes_the_thread_that_runs_sync_code():
    async def main(executor):
        assert compat.get_parent_executor() is not None
        assert compat.is_temporary_loop(asyncio.get_running_loop())
        with compat.replace_parent_executor(executor):
            inside = await get_thread_name()
        return inside, await get_thread_name()

    with ThreadPoolExecutor(1, "chosen") as executor:
        assert async_to_sync(main)(executor) == ("chosen_0", threading.current_thread().name)


def test_create_connection_returns_a_new_connection_to_the_same_database(other):
    assert other is not connections["default"]
    assert compat.get_connection_params(other)["dbname"] == connection.settings_dict["NAME"]


def test_wrap_database_errors_converts_psycopg_errors_to_django_errors(other):
    with pytest.raises(ProgrammingError), compat.wrap_database_errors(other):
        other.connection.execute("nonsense")


def test_execute_script_returns_the_result_of_the_last_statement_or_the_first_error(other):
    failed = compat.execute_script(other.connection, b"SELECT 1; SELECT 1 / 0; SELECT 3")
    assert failed.error_message
    result = compat.execute_script(other.connection, b"SELECT 1; SELECT 2")
    assert result.get_value(0, 0) == b"2"


def test_is_busy_is_true_only_while_the_connection_executes_a_query(other):
    seen = []
    other.connection.add_notice_handler(lambda notice: seen.append(compat.is_busy(other.connection)))
    other.connection.execute("DO $$ BEGIN RAISE NOTICE 'now'; END $$")
    assert (seen, compat.is_busy(other.connection)) == ([True], False)


def test_move_to_this_thread_lets_another_thread_use_a_connection_as_its_own(other):
    def query():
        compat.move_to_this_thread(other)
        connection.cursor().execute("SELECT 1")
        other.inc_thread_sharing()  # The fixture closes it.
        return connections["default"]

    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(query).result() is other


def test_ignore_max_age_keeps_a_connection_open_past_conn_max_age(other):
    other.close()
    other.settings_dict = {**other.settings_dict, "CONN_MAX_AGE": 0}
    other.ensure_connection()
    compat.ignore_max_age(other)
    other.close_if_unusable_or_obsolete()
    assert other.connection is not None


def test_add_execute_wrapper_is_idempotent_and_its_wrapper_stays_installed(other):
    seen = []

    def record(execute, sql, *args):
        seen.append(sql)
        return execute(sql, *args)

    with other.execute_wrapper(lambda execute, *args: execute(*args)):
        compat.add_execute_wrapper(other, record)
        compat.add_execute_wrapper(other, record)
    with other.cursor() as cursor:
        cursor.execute("SELECT 1")
    assert seen == ["SELECT 1"]


def test_clear_query_log_empties_the_connections_recorded_queries(other):
    with CaptureQueriesContext(other), other.cursor() as cursor:
        cursor.execute("SELECT 1")
    assert other.queries
    compat.clear_query_log(other)
    assert not other.queries


def test_commit_hooks_are_reported_as_disabled_inside_a_test_case_transaction(db):
    with transaction.atomic():
        assert not compat.runs_commit_hooks(connection)


def test_the_atomic_as_test_case_helper_allows_a_nested_atomic_block_with_durable_true(db):
    with transaction.atomic(), compat.atomic_as_test_case("default"), transaction.atomic(durable=True):
        assert not compat.needs_rollback(connection)
        transaction.set_rollback(True)
        assert compat.needs_rollback(connection)


def test_get_commit_hooks_returns_each_callback_with_its_robust_flag(db):
    transaction.on_commit(print, robust=True)
    assert compat.get_commit_hooks(connection).pop()[1:] == (print, True)


def test_get_engine_returns_the_engine_setting_or_none_for_an_unknown_alias():
    assert (compat.get_engine("default"), compat.get_engine("none")) == (
        connection.settings_dict["ENGINE"],
        None,
    )


def test_atomic_blocks_and_commit_hooks_can_be_inspected_and_abandoned(db):
    def check():
        own = connections["default"]
        assert (compat.get_atomic_depth(own), compat.runs_commit_hooks(own)) == (0, False)
        with compat.atomic_as_test_case("default"):
            assert not compat.runs_commit_hooks(own)
        transaction.atomic().__enter__()
        assert (compat.get_atomic_depth(own), compat.runs_commit_hooks(own)) == (1, True)
        assert isinstance(compat.get_atomic_block(own), transaction.Atomic)
        transaction.on_commit(print)
        assert list(compat.list_commit_hooks(own)) == [print]
        compat.leave_atomic_blocks(own)
        own.close()
        assert (own.connection, compat.get_atomic_depth(own)) == (None, 0)

    with ThreadPoolExecutor(1) as thread:  # It has a connection outside the test's transaction.
        thread.submit(check).result()


def test_connect_first_puts_a_receiver_before_the_others():
    signal = Signal(use_caching=True)
    receivers = [lambda **kwargs: "earlier", lambda **kwargs: "first"]
    signal.connect(receivers[0])
    signal.send(Signal)
    compat.connect_first(signal, receivers[1])
    assert [response for _, response in signal.send(Signal)] == ["first", "earlier"]


def test_set_running_loop_can_unset_and_restore_the_running_event_loop():
    async def hide():
        loop = compat.get_running_loop()
        compat.set_running_loop(None)
        with pytest.raises(RuntimeError):
            asyncio.get_running_loop()
        compat.set_running_loop(loop)
        assert asyncio.get_running_loop() is loop

    asyncio.run(hide())


def test_get_default_sync_executor_returns_the_executor_that_sync_to_async_uses_by_default():
    thread = compat.get_default_sync_executor().submit(threading.current_thread).result()
    assert asyncio.run(get_thread_name()) == thread.name


def test_the_awaiting_on_context_manager_sets_the_event_loop_that_async_to_sync_uses():
    async def get_loop():
        return asyncio.get_running_loop()

    def compare(loop):
        with compat.awaiting_on(loop):
            during = async_to_sync(get_loop)()
        return during is loop, async_to_sync(get_loop)() is loop

    async def main():
        return await asyncio.to_thread(compare, await get_loop())

    assert asyncio.run(main()) == (True, False)


def test_get_pool_returns_none_for_a_connection_without_a_pool():
    assert compat.get_pool(connection) is None


def test_get_explicit_database_returns_the_alias_selected_on_a_queryset_or_none():
    assert compat.get_explicit_database(Ledger.objects.all()) is None
    assert compat.get_explicit_database(Ledger.objects.using("other")) == "other"


@pytest.mark.parametrize(
    ("queryset", "features"),
    [
        (Permission.objects.filter(content_type__model="user").distinct(), set()),
        (Permission.objects.all()[:5], {"is_sliced"}),
        (Permission.objects.reverse(), {"is_reversed"}),
        (Ledger.objects.union(Ledger.objects.all()), {"is_combined"}),
        (Permission.objects.values(), {"has_values"}),
        (Permission.objects.select_for_update(), {"locks_rows"}),
        (Permission.objects.distinct("name"), {"compares_rows"}),
        (Permission.objects.alias(n=Window(RowNumber())).filter(n=1), {"compares_rows"}),
        (Permission.objects.filter(group__name="staff"), {"may_repeat_rows"}),
    ],
    ids=lambda value: "+".join(value) if isinstance(value, set) else "",
)
def test_inspect_query_reports_which_sql_features_a_queryset_uses(queryset, features):
    assert {name for name, is_used in compat.inspect_query(queryset)._asdict().items() if is_used} == features


@pytest.mark.parametrize("name", ["errors_occurred", "needs_rollback", "run_on_commit"])
def test_a_rollback_clears_the_state_that_makes_it_necessary(transactional_db, name):
    connection = compat.create_connection("default")
    assert not compat.may_have_state_to_roll_back(connection)
    setattr(connection, name, True)
    assert compat.may_have_state_to_roll_back(connection)
    connection.rollback()
    assert not compat.may_have_state_to_roll_back(connection)


def test_a_custom_backend_may_always_have_state_to_roll_back():
    standard = compat.create_connection("default")

    class Custom(type(standard)): ...

    assert compat.may_have_state_to_roll_back(Custom(standard.settings_dict))


def test_is_only_receiver_is_true_only_for_the_sole_receiver_of_a_signal():
    signal, first, second = Signal(), lambda **_: 1, lambda **_: 2
    signal.connect(first)
    assert [compat.is_only_receiver(signal, each) for each in (first, second)] == [True, False]
    signal.connect(second)
    assert not compat.is_only_receiver(signal, first)


def test_the_imitate_parent_helper_restores_sys_argv_of_the_parent_process(monkeypatch):
    monkeypatch.setattr(sys, "argv", [])
    compat.imitate_parent({"sys_argv": ["manage.py"]})
    assert sys.argv == ["manage.py"]


def test_get_loggers_lists_the_loggers_and_get_disabled_level_reflects_logging_disable():
    assert {logging.root, logging.getLogger("shop.compat")} <= set(compat.get_loggers())
    logging.disable(logging.INFO)
    try:
        assert compat.get_disabled_level() == logging.INFO
    finally:
        logging.disable(logging.NOTSET)


def test_get_server_version_matches_the_server(execute):
    assert [(str(compat.get_server_version(connection)),)] == execute("SHOW server_version_num")


def test_get_stream_returns_the_underlying_stdout_of_a_command():
    stream = StringIO()
    assert compat.get_stream(BaseCommand(stdout=stream).stdout) is stream


def test_the_code_watcher_notices_a_newly_created_python_file(tmp_path):
    snapshot = partial(compat.read_code_times, [str(tmp_path)])
    (path := tmp_path.resolve() / "new.py").touch()
    assert snapshot()[path] == path.stat().st_mtime


@pytest.mark.django_db
def test_iter_cascade_lists_the_rows_that_a_delete_would_remove_without_deleting_them():
    order = Order.objects.create(customer=Customer.objects.create())
    cascade = set(compat.iter_cascade(order.customer, "default"))
    assert cascade == {(Customer, order.customer_id), (Order, order.pk)}
    assert Order.objects.exists()


def test_a_function_can_be_called_as_if_no_event_loop_were_running():
    async def main():
        return compat.call_despite_loop(compat.get_running_loop), compat.get_running_loop() is not None

    assert asyncio.run(main()) == (None, True)


def test_the_executor_of_sync_to_async_can_be_found_in_each_kind_of_async_code():
    async def is_found():
        name = await get_thread_name()
        executor = compat.get_parent_executor() or compat.find_request_executor()
        return executor.submit(get_thread_name.func).result(60) == name

    async def serve_request():
        async with ThreadSensitiveContext():
            return compat.find_request_executor() is None and await is_found()

    assert async_to_sync(is_found)()
    assert asyncio.run(is_found())
    assert asyncio.run(serve_request())


def test_clearing_the_template_caches_makes_django_read_an_edited_template(settings, tmp_path):
    settings.TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "DIRS": [tmp_path]}]
    for text in ("old", "new"):
        (tmp_path / "mail.txt").write_text(text)
        assert render_to_string("mail.txt") == "old"
    compat.clear_template_caches()
    assert render_to_string("mail.txt") == "new"
