"""Patches, debouncing, and the context that a run inherits from its caller."""

from datetime import UTC, timedelta, tzinfo
from datetime import timezone as fixed
from uuid import uuid4

import pytest
from django.utils import timezone, translation

from django_durable import Status, control, deprecate_patch, patch, recv, send, step, workflow
from django_durable.claims.identity import WorkerIdentity
from django_durable.exceptions import Deduplicated, InvalidOption
from django_durable.models import AppVersion, StepOutput, WorkflowStatus
from django_durable.signals import workflow_enqueued
from tests.support.context import TENANT_HOOK, tenant
from tests.support.declarations import undeclare
from tests.support.worker_jobs import claim_ready, end_delays
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


@step
def old():
    return "old"


@step
def new():
    return "new"


@step
def last():
    return "last"


def deploy(function):
    """Replace the body of `release` by another, as a deploy does."""
    undeclare("release")
    return workflow(name="release")(function)


def before():
    recv("go")
    return [old(), recv("stop"), last()]


def patched():
    recv("go")
    return [new() if patch("better") else old(), recv("stop"), last()]


def deprecated():
    recv("go")
    deprecate_patch("better")
    return [new(), recv("stop"), last()]


def after():
    recv("go")
    return [new(), recv("stop"), last()]


def run_through(drain, *bodies):
    """One body until the first message, the next until the second, the last to its end."""
    run = deploy(bodies[0]).enqueue()
    drain()
    deploy(bodies[1])
    send(run.id, None, "go")
    drain()
    deploy(bodies[2])
    send(run.id, None, "stop")
    drain()
    return run


@pytest.mark.parametrize(
    ("bodies", "branch"),
    [
        ((before, before, patched), "old"),  # it was past the change
        ((before, patched, patched), "new"),  # it came to the change after the deploy
        ((patched, patched, deprecated), "new"),
        ((patched, deprecated, after), "new"),
        ((deprecated, deprecated, after), "new"),
    ],
)
def test_a_run_in_progress_takes_the_right_code_path_as_a_patch_is_added_or_deprecated(drain, bodies, branch):
    assert run_through(drain, *bodies).result() == [branch, None, "last"]


def test_a_run_that_recorded_a_patch_is_deferred_by_code_without_that_patch(drain):
    run = run_through(drain, patched, patched, after)
    assert run.status == Status.DELAYED
    assert "patch('better')" in run.record.error


@pytest.fixture
def imports():
    @workflow(name="imports", queue="default")
    def imports(path):
        return path

    return imports


def test_debounced_calls_become_one_run_with_the_last_arguments(drain, imports):
    first = imports.debounce("key", 60).enqueue("a")
    begun = first.record.delay_until
    assert imports.debounce("key", 60).enqueue("b") == first
    assert first.record.delay_until > begun
    other = imports.debounce("other key", 60).enqueue("c")
    assert other != first
    end_delays()
    drain()
    assert [first.result(), other.result()] == ["b", "c"]


def test_a_debounced_run_is_delayed_no_longer_than_its_max_wait(imports):
    run = imports.debounce("key", 60, max_wait=90).enqueue("a")
    latest = run.record.created_at + timedelta(seconds=91)
    for _ in range(5):
        imports.debounce("key", 80, max_wait=3600).enqueue("b")
        assert run.record.delay_until < latest


def test_debounce_starts_a_new_run_once_the_delay_of_the_previous_run_has_ended(db, imports):
    first = imports.debounce("key", 60).enqueue("a")
    end_delays()
    assert first.status == Status.ENQUEUED
    assert imports.debounce("key", 60).enqueue("b") != first


def test_debounce_never_merges_a_call_into_a_run_that_was_enqueued_without_debounce(imports):
    ordinary = imports.using(deduplication_id="key", delay=60).enqueue("a")
    run = imports.debounce("key", 60).enqueue("b")
    assert run != ordinary
    held = run.record.deduplication_id
    run.cancel()
    imports.using(deduplication_id=held).enqueue("a")
    with pytest.raises(Deduplicated):
        imports.debounce("key", 60).enqueue("b")


def test_two_workflows_debounce_the_same_key_independently(drain, imports):
    @workflow(name="exports")
    def exports(what):
        return f"{what} out"

    runs = [each.debounce("user", 60).enqueue("a") for each in (imports, exports)]
    assert [each.debounce("user", 60).enqueue("b") for each in (imports, exports)] == runs
    end_delays()
    drain()
    assert [run.result() for run in runs] == ["b", "b out"]


def test_debounce_ids_differ_even_if_workflow_name_and_key_concatenate_to_the_same_text(imports):
    @workflow(name='imports", "a')
    def other():
        """Does nothing."""

    first, second = imports.debounce('a", "b', 60).enqueue("x"), other.debounce("b", 60).enqueue()
    assert first.record.deduplication_id != second.record.deduplication_id


@pytest.mark.parametrize("letter", ["k", "🐍"])
def test_debounce_merges_calls_whose_key_has_the_maximum_length(imports, letter):
    key = letter * (255 // len(letter.encode()))
    run = imports.debounce(key, 60).enqueue("a")
    assert imports.debounce(key, 60).enqueue("b") == run
    assert imports.debounce(key[1:], 60).enqueue("b") != run


def test_debounce_recognizes_a_run_whose_deduplication_id_has_the_old_format(imports):
    run = imports.debounce("key", 60).enqueue("a")
    WorkflowStatus.objects.filter(pk=run.id).update(deduplication_id="key")
    assert imports.debounce("key", 60).enqueue("b") == run


@pytest.mark.parametrize("options", [{"deduplication_id": "x"}, {"delay": 5}])
def test_debounce_rejects_a_delay_a_deduplication_id_or_a_zero_period(imports, options):
    with pytest.raises(InvalidOption):
        imports.using(**options).debounce("key", 60).enqueue("a")
    with pytest.raises(InvalidOption):
        imports.debounce("key", 0).enqueue("a")


def test_a_debounce_inside_a_workflow_is_one_recorded_step(drain, imports):
    @workflow(name="calls")
    def calls():
        run = imports.debounce("key", 60).enqueue("a")
        recv()
        return run.id

    run = calls.enqueue()
    drain()
    send(run.id, None)
    drain()
    assert WorkflowStatus.objects.filter(name="imports").count() == 1
    assert StepOutput.objects.get(workflow_id=run.id, step=1).child == run.result()


def test_a_run_inherits_the_language_and_time_zone_of_its_caller(drain):
    @workflow(name="asks")
    def asks():
        return translation.get_language(), timezone.get_current_timezone_name()

    with translation.override("de"), timezone.override("Pacific/Auckland"):
        away = asks.enqueue()
    plain = asks.enqueue()
    with translation.override("fr"), timezone.override("Asia/Tokyo"):
        drain()
        assert translation.get_language() == "fr"
    assert away.result() == ("de", "Pacific/Auckland")
    assert plain.result()[0] == "en-us"
    assert plain.record.headers == {}


class Anonymous(tzinfo):
    """A zone that nobody can find by its name."""

    def utcoffset(self, moment):
        return None if moment is None else timedelta(hours=1)

    dst = utcoffset

    def tzname(self, moment):
        return "../nowhere"


@pytest.mark.parametrize(
    "zone",
    [
        timezone.get_fixed_timezone(330),
        fixed(timedelta(hours=5, minutes=30), "IST"),
        fixed(timedelta(seconds=-1, microseconds=7)),
        UTC,
    ],
)
def test_a_fixed_offset_time_zone_reaches_the_workflow_unchanged(drain, zone):
    @workflow(name="asks")
    def asks():
        here = timezone.get_current_timezone()
        return here.utcoffset(None), here.tzname(None)

    with timezone.override(zone):
        run = asks.enqueue()
    drain()
    assert run.result() == (zone.utcoffset(None), zone.tzname(None))


@pytest.mark.parametrize(
    "name", ["Atlantis/Port", "+0530", "../etc", "Europe", 5, ["Asia/Tokyo"], {"offset": 1}]
)
def test_a_run_waits_for_a_worker_that_knows_its_time_zone(drain, caplog, name):
    @workflow(name="asks")
    def asks():
        return timezone.get_current_timezone_name()

    run = asks.enqueue()
    stored = WorkflowStatus.objects.filter(pk=run.id)
    stored.update(headers={"timezone": name})
    drain()
    assert run.status == Status.DELAYED
    assert "Upgrade the tzdata package" in caplog.text
    stored.update(headers={"timezone": "Asia/Tokyo"})
    end_delays()
    drain()
    assert run.result() == "Asia/Tokyo"


def test_an_enqueue_under_a_nameless_time_zone_is_refused():
    with timezone.override(Anonymous()), pytest.raises(InvalidOption, match="Activate it by its name"):
        echo.enqueue(1)
    assert not WorkflowStatus.objects.exists()


def test_a_fork_under_a_nameless_time_zone_keeps_the_zone_of_its_original(drain):
    @workflow(name="asks")
    def asks():
        return timezone.get_current_timezone_name()

    with timezone.override("Asia/Tokyo"):
        run = asks.enqueue()
    drain()
    with timezone.override(Anonymous()):
        copy = run.fork()
    drain()
    assert copy.result() == "Asia/Tokyo"


@pytest.mark.parametrize("before", [None, "Asia/Tokyo"])
def test_a_language_or_time_zone_activated_in_a_run_does_not_leak_to_later_runs_or_the_caller(drain, before):
    @step
    def acts():
        timezone.activate("Asia/Kolkata")
        translation.activate("de")

    @workflow(name="acts_so")
    def acts_so(directly):
        acts.declaration.function() if directly else acts()

    @workflow(name="acts_async")
    async def acts_async():
        await acts.acall()
        acts.declaration.function()

    @workflow(name="asks")
    def asks():
        return translation.get_language(), timezone.get_current_timezone_name()

    with timezone.override(before), translation.override("fr"):
        around = timezone.get_current_timezone_name()
        for run in (acts_so.enqueue(True), acts_so.enqueue(False), acts_async.enqueue()):
            drain()
            assert run.status == Status.SUCCESS
            assert (translation.get_language(), timezone.get_current_timezone_name()) == ("fr", around)
    run = asks.enqueue()
    drain()
    assert run.result() == ("en-us", timezone.get_default_timezone_name())


def test_a_custom_context_hook_propagates_to_the_run_and_its_children(drain, settings):
    settings.DURABLE = {"CONTEXT": (TENANT_HOOK,)}

    @workflow(name="child")
    def child():
        return tenant.get()

    @workflow(name="asks")
    def asks():
        return tenant.get(), child()

    token = tenant.set("acme")
    run = asks.enqueue()
    tenant.reset(token)
    drain()
    assert run.result() == ("acme", "acme")
    assert asks.enqueue().record.headers == {}


def test_set_latest_version_makes_an_older_version_the_newest_and_rejects_an_unknown_one(settings):
    now = timezone.now()
    for name, age in (("old", 2), ("new", 1)):
        promoted = now - timedelta(hours=age)
        AppVersion.objects.create(name=name, registered_at=promoted, promoted_at=promoted)
    settings.DURABLE = {"APP_VERSION": "old"}
    assert not WorkerIdentity.load(uuid4(), "default").is_newest
    control.set_latest_version("old")
    assert WorkerIdentity.load(uuid4(), "default").is_newest
    with pytest.raises(AppVersion.DoesNotExist):
        control.set_latest_version("never deployed")


def test_a_worker_takes_runs_of_its_own_version_only(db, settings, imports):
    settings.DURABLE = {"APP_VERSION": "one"}
    run = imports.enqueue("a")
    settings.DURABLE = {"APP_VERSION": "two"}
    assert claim_ready(5, executor=uuid4()) == []
    copy = run.fork(app_version="two")
    assert [claimed.id for claimed in claim_ready(5, executor=uuid4())] == [copy.id]


def test_a_debounced_enqueue_that_is_interrupted_does_not_block_its_key(db):
    def interrupt(**_):
        raise KeyboardInterrupt

    debounced = echo.debounce("key", 60)
    workflow_enqueued.connect(interrupt)
    with pytest.raises(KeyboardInterrupt):
        debounced.enqueue(1)
    workflow_enqueued.disconnect(interrupt)
    assert debounced.enqueue(2).id == debounced.enqueue(3).id


def test_a_debounce_replaces_only_one_call_if_runs_wait_under_two_names():
    def index(value):
        pass

    runs = [workflow(name=name)(index).debounce("key", 60).enqueue(name) for name in ("index", "reindex")]
    undeclare("index")
    workflow(name="reindex", aliases=["index"])(index).debounce("key", 60).enqueue("last")
    assert [run.arguments()["value"] for run in runs] == ["index", "last"]
