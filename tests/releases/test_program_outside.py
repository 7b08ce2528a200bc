"""The program against 0.1.0, continued: what is called from outside of bodies. Leave it as it is."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from io import StringIO

import pytest
from asgiref.sync import async_to_sync
from django.core.checks import run_checks
from django.core.management import call_command, load_command_class

import django_durable as durable
from django_durable import Status, control, exceptions, models, signals, step, workflow
from django_durable.control import Counts, Filters
from django_durable.testing import (
    Clock,
    adrain,
    assert_enqueued,
    assert_not_enqueued,
    crash_at,
    drain,
    enqueued,
    fail_step,
    freeze,
)

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)


@step
def fetch(value=1):
    return value


@pytest.fixture
def add():
    @workflow(name="program.add")
    def add(a=0, b=1):
        return a + fetch(b)

    return add


def test_a_handle_reads_and_changes_its_run(add):
    with fail_step(fetch, OSError("down")):
        run = add.enqueue()
        drain()
    assert (run.status, run.record.name, run.using) == (Status.ERROR, "program.add", "default")
    assert run == control.handle(run.id) == durable.retrieve(run)
    run.retry(), drain(), run.rewind(1), drain()
    assert run.result(timeout=1) == 1
    copy = run.fork(from_step=1, new_id="copy", app_version="2")
    (
        copy.cancel("no need", cascade=True),
        copy.resume(queue="default"),
        copy.cancel(reason="again"),
        copy.delete(),
    )

    async def there():
        with fail_step("fetch", OSError):
            run = await add.aenqueue()
            await adrain()
        assert (await run.astatus(), (await run.arecord()).id) == ("ERROR", run.id)
        await run.aretry(), await adrain()
        assert await run.aresult(timeout=1) == 1
        await run.arewind(1), await run.acancel("no"), await run.aresume()
        copy = await run.afork(1)
        await copy.acancel(cascade=True), await copy.adelete()

    async_to_sync(there)()


def test_control_changes_runs_and_queues(add):
    with fail_step(fetch, OSError, times=2):
        runs = add.enqueue_many([((), {})] * 2)
        drain()
    ids = [run.id for run in runs]
    assert sorted(control.retry(runs)) == sorted(ids)
    assert control.set_priority(ids[0], 7) == control.set_attributes(runs[0], {"a": 1}) == ids[:1]
    assert (
        control.set_delay(ids[0], delay=5) == control.set_delay(ids[0], run_at=datetime.now(UTC)) == ids[:1]
    )
    assert control.cancel(ids[0], reason="no", cascade=True) == control.resume(ids[0]) == ids[:1]
    drain()
    assert control.rewind(ids[1], to_step=1) == ids[1:] != drain()
    assert control.fork(ids[1], from_step=2, new_id="fork", app_version=None) == ["fork"]
    counts: Counts = control.counts(by=("status", "queue"), name="program.add")
    assert counts == {("SUCCESS", "default"): 2, ("ENQUEUED", "default"): 1}
    (row,) = control.list_workflows(Filters(is_fork=True, forked_from=ids[1]))
    assert (row.id, control.replay(ids[1]).fits) == ("fork", True)
    assert sorted(control.delete(ids)) == sorted(ids)
    assert (control.pause("default"), control.unpause(["default"])) == (1, 1)
    with pytest.raises(models.AppVersion.DoesNotExist):
        control.set_latest_version("nobody ran it")


def test_each_filter_finds_only_the_runs_that_fit(add):
    given = {"partition_key": "p", "limit_key": "k", "deduplication_id": "d", "attributes": {"a": 1}}
    run = add.using(id="listed", app_version="7", **given).enqueue()
    before, after = datetime.now(UTC) - HOUR, datetime.now(UTC) + HOUR
    own = [{name: given[name]} for name in given]
    own += [{"ids": run}, {"id_prefix": "list"}, {"status": ["ENQUEUED"]}, {"queue": "default"}]
    own += [{"name": "program.add"}, {"app_version": "7"}, {"has_parent": False}, {"is_debounced": False}]
    own += [
        {"created_after": before, "created_before": after, "newest_first": False, "offset": 0, "limit": 1}
    ]
    assert [[row.id for row in control.list_workflows(**each)] for each in own] == [["listed"]] * len(own)
    others = [{"started_after": before}, {"started_before": after}, {"completed_after": before}]
    others += [{"completed_before": after}, {"executor": "0" * 32}, {"schedule": "none"}, {"parent": "none"}]
    assert [control.list_workflows(**each) for each in others] == [[]] * len(others)


def test_control_works_in_async_code(add):
    async def there():
        with fail_step(fetch, OSError):
            id = (await add.aenqueue()).id
            await adrain()
        assert await control.aretry(id) == await control.aset_delay(id, delay=60) == [id]
        assert await control.aset_priority(id, 1) == await control.aset_attributes(id, {"a": 1}) == [id]
        assert await control.acancel(id) == await control.aresume(id) == [id]
        await adrain()
        assert await control.arewind(id, to_step=1) == [id]
        copies = await control.afork(id)
        assert len(await control.alist_workflows(ids=copies)) == sum(
            (await control.acounts(ids=copies)).values()
        )
        await control.acancel(copies)
        assert await control.adelete(copies) == copies
        assert (await control.apause("default"), await control.aunpause("default")) == (1, 1)
        with pytest.raises(models.AppVersion.DoesNotExist):
            await control.aset_latest_version("nobody ran it")

    async_to_sync(there)()


def test_queues_and_limits_can_be_set_read_and_cleared(add):
    queues, limits = models.Queue.objects, models.Limit.objects
    given = {
        "concurrency": 20,
        "worker_concurrency": 5,
        "rate_limit": 10,
        "rate_period": timedelta(seconds=1),
    }
    given |= {"partition_concurrency": 2, "partition_worker_concurrency": 1, "partition_rate_limit": 5}
    given |= {
        "partition_rate_period": MINUTE,
        "fair": True,
        "polling_interval": 0.5,
        "waiting_holds_slot": False,
    }
    queue = queues.set("mail", **given)
    assert {name: getattr(queue, name) for name in given} == given
    assert (queues.clear("mail"), queues.clear("mail")) == (True, False)
    limit = limits.set("stripe", max_running=3, max_starts=2, per=MINUTE)
    assert (limit.key, limit.max_running, limit.max_starts, limit.window) == ("stripe", 3, 2, MINUTE)
    add.using(limit_key="stripe").enqueue_many([((), {})] * 3)
    drain()
    (used,) = limits.in_use(["stripe"])
    assert (used.key, used.running, used.starts, used.waiting, used.window) == ("stripe", 0, 2, 1, MINUTE)

    async def there():
        await queues.aset("mail", concurrency=1), await limits.aset("stripe", max_starts=None, per=None)
        return await limits.ain_use(), await queues.aclear("mail"), await limits.aclear("stripe")

    assert async_to_sync(there)()[1:] == (True, True)
    assert (limits.clear("stripe"), queues.filter(name="mail").pause(), queues.unpause()) == (False, 1, 1)
    assert (queues.filter(name="mail").delete()[0], limits.all().delete()[0]) == (1, 0)
    names = "Event EventHistory Executor Message RateStart Schedule StepOutput StreamEntry WorkflowStatus"
    assert [getattr(models, name).objects.count() >= 0 for name in names.split()] == [True] * 9


def test_the_tools_for_tests_find_runs_and_make_steps_fail(add):
    assert_not_enqueued(add)
    run = add.enqueue(42)
    assert assert_enqueued(add, a=42).id == assert_enqueued("program.add", 42).id == run.id
    (only,) = enqueued(add, queue=models.DEFAULT_QUEUE)
    assert (only.args, only.kwargs) == ((42,), {})
    with freeze() as clock, fail_step(fetch, OSError("down"), times=1) as failures:
        assert isinstance(clock, Clock)
        assert drain("default", most=100) == 1
        clock.shift(1)
    with crash_at(fetch, when="after", times=2) as hits:
        run.retry(), drain()
    assert (run.result(), failures.count, hits.count) == (43, 1, 2)


def test_receivers_hear_of_each_change_and_can_refuse_it(add):
    heard = []

    def enqueue(sender, ids, name, queue, **more):
        heard.append((ids, name, queue))

    def change(sender, run, verb, **more):
        heard.append((verb, run.id))
        if verb == "cancel":
            raise ValueError("not now")

    listeners = [
        (signals.workflow_enqueued, enqueue),
        (signals.transition, change),
        (signals.executor_lost, change),
    ]
    for signal, listener in listeners:
        signal.connect(listener)
    try:
        run = add.enqueue()
        with pytest.raises(exceptions.Refused):
            run.cancel()
        drain()
    finally:
        assert [signal.disconnect(listener) for signal, listener in listeners] == [True] * 3
    assert heard == [
        ([run.id], "program.add", "default"),
        ("cancel", run.id),
        ("claim", run.id),
        ("settle", run.id),
    ]


SETTINGS = {
    "DATABASE": "default", "LISTEN_DATABASE": "default", "APP_VERSION": "1", "QUEUES": {"a": {"fair": True}},
    "LEASE": 20.0, "SUSPEND_AFTER": 1.0, "POLL_INTERVAL": 0.5, "NOTIFY": False, "RETENTION": {"ERROR": None},
    "MAX_RECOVERY_ATTEMPTS": 5, "MAX_PAYLOAD": 1_000_000, "CONTEXT": [], "REDACT": None, "CURSORS": "always",
    "SERIALIZER": "django_durable.core.payloads.serialization.json_serializer", "TAIL": "sequence",
    "FULL_DISCOVERY_INTERVAL": 5.0,
}  # fmt: skip
WORKER = """--queue mail --exclude other --slots 2 --processes 1 --burst --max-tasks 50 --max-memory 4000
    --core 0
    --poll-interval 0.2 --shutdown-timeout 5 --no-listen --no-maintenance --database default --worker-id w1
    --heartbeat-file beat --format json"""


def test_the_settings_and_the_options_of_commands_are_accepted(settings):
    settings.DURABLE = SETTINGS
    assert [fault.msg for fault in run_checks(tags=["durable"]) if fault.is_serious()] == []
    command = load_command_class("django_durable", "run_queues")
    given = command.create_parser("manage.py", "run_queues").parse_args(WORKER.split())
    assert (given.slots, given.exclude, given.worker_id) == (2, ["other"], "w1")
    out = StringIO()
    call_command(
        "durable_limits", "set", "stripe", "--running", "3", "--starts", "100", "--per", "1h", stdout=out
    )
    call_command("durable_limits", "list", "--format", "json", stdout=out)
    assert '"max_starts": 100' in out.getvalue()


ERRORS = {
    "AnotherThread": RuntimeError, "AsyncBodyNeeded": RuntimeError, "AwaitNeeded": RuntimeError,
    "ChildCancelled": Exception, "ConflictingWorkflow": Exception, "DuplicateDeclaration": Exception,
    "DurableError": Exception, "InsideTransaction": RuntimeError, "InsideWorkflow": RuntimeError,
    "InvalidIdentifier": ValueError, "InvalidLimit": ValueError, "InvalidOption": ValueError,
    "NotSerializable": TypeError, "OutsideWorkflow": RuntimeError, "PayloadTooLarge": ValueError,
    "PayloadUnreadable": ValueError, "ReferenceLost": LookupError, "ResultTimeout": TimeoutError,
    "StepFailed": Exception, "StepRetriesExhausted": Exception, "StepTimeout": TimeoutError,
    "StreamClosed": Exception, "TooManyBranches": RuntimeError, "TransitionRefused": Exception,
    "UncountedTask": RuntimeError, "UnexpectedStep": Exception, "UnknownSerialization": LookupError,
    "UnknownWorkflow": LookupError, "UnorderedTask": RuntimeError, "WorkflowCancelled": Exception,
    "WorkflowFailed": Exception, "WorkflowNotFound": LookupError, "WorkflowParked": Exception,
}  # fmt: skip
UNWINDS = ("ControlFlow", "DeadlinePassed", "GivenUp", "Superseded", "Suspended", "Snooze", "Fail", "Cancel")


def test_errors_are_of_the_kinds_that_they_were():
    wrong = [name for name, kind in ERRORS.items() if not issubclass(getattr(exceptions, name), kind)]
    assert wrong + [name for name in UNWINDS if issubclass(getattr(exceptions, name), Exception)] == []


def test_each_misuse_and_a_parked_run_raise_their_own_errors(add, settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 1, "MAX_PAYLOAD": 100}
    refused = [
        (exceptions.InvalidOption, lambda: add.using(priorty=1)),
        (exceptions.InvalidIdentifier, lambda: add.using(id=" ")),
        (exceptions.NotSerializable, lambda: add.enqueue(object())),
        (exceptions.PayloadTooLarge, lambda: add.enqueue("x" * 200)),
        (exceptions.OutsideWorkflow, lambda: durable.sleep(1)),
        (exceptions.DuplicateDeclaration, lambda: workflow(name="program.add")(lambda: None)),
        (exceptions.WorkflowNotFound, lambda: durable.retrieve("none")),
        (exceptions.InsideTransaction, lambda: add.enqueue().result()),
        (exceptions.InvalidLimit, lambda: models.Queue.objects.set("mail", concurrency=0)),
    ]
    for kind, call in refused:
        with pytest.raises(kind):
            call()
    drain()
    with crash_at(fetch, times=3):
        parked = add.enqueue()
        drain()
    with pytest.raises(exceptions.WorkflowParked):
        parked.result()
