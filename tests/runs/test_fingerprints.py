"""A repeated call is recognized after a change of the serializer, the secret key or a model's label."""

import json
from base64 import b64decode, b64encode
from hashlib import sha256
from types import SimpleNamespace

import pytest
from django.core.management import call_command
from django.db.models.functions import Now

from django_durable import Snooze, get_event, recv, retrieve, send, step, workflow
from django_durable.core.record_names import ENQUEUE_MANY
from django_durable.models import Undo, WorkflowStatus
from django_durable.payloads.serializer import json_serializer
from django_durable.runs.fingerprints import dump_call, iter_fingerprints
from django_durable.tasks import task
from django_durable.testing import drain, shift
from tests.support.lenient_runs import make_lenient
from tests.support.worker_jobs import claim_ready
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

sealed = SimpleNamespace(
    tag="sealed",
    dumps=lambda value, where: b64encode(json_serializer.dumps(value, where).encode()).decode(),
    loads=lambda text: json_serializer.loads(b64decode(text).decode()),
)


def seal(settings):
    settings.DURABLE = {**settings.DURABLE, "SERIALIZER": f"{__name__}.sealed"}


def add_serializer(settings):
    yield
    seal(settings)


def rotate_key(settings):
    seal(settings)
    yield
    settings.SECRET_KEY, settings.SECRET_KEY_FALLBACKS = "new", ["older", settings.SECRET_KEY]


def replace_key(settings):
    seal(settings)
    yield
    settings.SECRET_KEY = "new"


def rename_model(settings):
    settings.DURABLE = {**settings.DURABLE, "RENAMED_MODELS": {"testapp.Book": "testapp.Ledger"}}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Ledger._meta, "object_name", "Book")
        yield


CHANGES = [add_serializer, rotate_key, rename_model]


@pytest.fixture(params=CHANGES)
def deploy(request, settings):
    """Set up the state before a change, and return a function that makes the change."""
    settings.DURABLE = getattr(settings, "DURABLE", {})
    Ledger.objects.create()
    change = request.param(settings)
    next(change)
    yield lambda: next(change, None)
    change.close()


@pytest.fixture
def declare(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

    def declare(function, **options):
        function.__qualname__ = function.__name__ = "job"
        monkeypatch.setitem(globals(), "job", declared := task(**options)(function))
        return declared

    return declare


@pytest.mark.parametrize("deploy", [*CHANGES, replace_key], indirect=True)
@pytest.mark.parametrize(("amounts", "expected"), [([5, 5], [5]), ([5, 6], [6, 5])])
def test_each_distinct_step_call_is_undone_once_across_a_deploy(deploy, amounts, expected):
    attempts, refunds = [], []

    @step
    def refund(entry, amount):
        refunds.append(amount)

    @step(undo=refund)
    def pay(entry, amount):
        attempts.append(amount)
        raise Snooze(3600)

    run = workflow(name="buy")(lambda entry: pay(entry, amounts[len(attempts)])).enqueue(Ledger.objects.get())
    drain()
    deploy()
    shift(3601)
    drain()
    run.cancel()
    drain()
    assert (attempts, refunds) == (amounts, expected)


def test_a_call_whose_undo_has_the_key_of_an_earlier_release_gets_no_second_undo():
    refunds = []

    @step
    def refund(amount):
        refunds.append(amount)

    @step(undo=refund, name="pay")
    def pay(amount):
        raise Snooze(3600)

    run = workflow(name="buy")(lambda: pay(5)).enqueue()
    drain()
    text = json.dumps(["pay", Undo.objects.get().idempotency_key, {"args": [5], "kwargs": {}}])
    Undo.objects.update(key=sha256(text.encode()).hexdigest()[:20])
    shift(3601)
    drain()
    run.cancel()
    drain()
    assert refunds == [5]


def test_a_task_retried_after_a_deploy_does_not_repeat_the_enqueues_that_it_already_made(deploy, declare):
    child, numbers = workflow(name="child")(lambda entry, number: None), [1, 2]

    def fan_out():
        for number in numbers:
            child.enqueue(Ledger.objects.get(), number)
        raise Snooze(3600)

    declare(fan_out).enqueue()
    drain()
    deploy()
    numbers.insert(0, 3)
    shift(3601)
    drain()
    assert WorkflowStatus.objects.filter(name="child").count() == 3


def test_a_replay_after_a_deploy_does_not_stop_at_unchanged_arguments(deploy):
    child = workflow(name="child")(lambda entry, number: None)

    @workflow
    def parent(entry):
        child.enqueue_many([((entry, number), {}) for number in range(2)])
        return recv()

    run = parent.enqueue(Ledger.objects.get())
    drain()
    deploy()
    send(run, "done")
    drain()
    assert run.result() == "done"


@pytest.mark.parametrize("get_value", [lambda: "Ada", lambda: Ledger.objects.get()], ids=["JSON", "row"])
@pytest.mark.parametrize(
    "options", [{"unique": True}, {"unique": "{name}"}, {"unique": True, "on_duplicate": "follow"}], ids=str
)
def test_a_unique_task_is_deduplicated_against_a_call_enqueued_before_a_deploy(
    deploy, declare, get_value, options
):
    job = declare(lambda value, name: None, **options)
    first = job.enqueue(get_value(), "Ada")
    deploy()
    assert job.enqueue(get_value(), "Ada").id == job.enqueue(value=get_value(), name="Ada").id == first.id
    assert job.enqueue("Grace", "Grace").id != first.id


def test_on_duplicate_follow_waits_for_a_duplicate_task_that_started_before_a_deploy(deploy, declare):
    statuses = []

    def enqueue_again(entry):
        if not statuses:
            deploy()
            job.enqueue(Ledger.objects.get())
            statuses.extend(WorkflowStatus.objects.values_list("status", flat=True))

    job = declare(enqueue_again, unique=True, on_duplicate="follow")
    job.enqueue(Ledger.objects.get())
    drain()
    assert sorted(statuses) == ["DELAYED", "PENDING"]


def test_a_unique_task_is_deduplicated_when_a_workflow_passes_it_the_same_model_instance(declare):
    job, entry = declare(lambda entry: None, unique=True), Ledger.objects.create()
    first = job.enqueue(entry)
    claim_ready()
    run = workflow(name="parent")(lambda entry: job.enqueue(entry).id).enqueue(entry)
    drain()
    assert run.result() == first.id


@pytest.mark.parametrize("deploy", [replace_key], indirect=True)
@pytest.mark.parametrize("unique", [True, "{value}"])
def test_deduplication_ids_under_encryption_depend_on_the_secret_key_and_hide_the_arguments(
    deploy, declare, unique
):
    job = declare(lambda value: None, unique=unique)
    first = job.enqueue("Ada Lovelace")
    deploy()
    assert job.enqueue("Ada Lovelace").id != first.id
    assert "Lovelace" not in str(list(WorkflowStatus.objects.values()))


@pytest.mark.parametrize("deploy", [add_serializer], indirect=True)
def test_a_fork_made_after_enabling_encryption_drops_old_hashes_and_repeats_no_enqueue(deploy, declare):
    child = workflow(name="child")(lambda pin: None)

    def send_twice(pin):
        child.enqueue_many([((pin,), {})] * 2)

    # This is what an earlier release stored when the task had enqueued the two runs.
    original = make_lenient(retrieve(declare(send_twice, unique=True).enqueue(1234).id))
    ids = [each.id for each in child.enqueue_many([((1234,), {})] * 2)]
    key = next(iter_fingerprints("child", dump_call(((1234,), {}))))
    marks = {"name": "child", "keys": [key, f"{key}.2"]}
    original.record.steps.create(
        step=1,
        name=ENQUEUE_MANY,
        output=json.dumps(ids),
        serialization="json",
        fingerprints=json.dumps(marks),
        started_at=Now(),
        completed_at=Now(),
    )
    original.cancel()
    hashes = [original.record.headers["unique_call"], key]
    deploy()
    fork = original.fork(from_step=None)
    stored = str([fork.record.headers, *fork.record.steps.values()])
    assert not [each for each in hashes if each in stored]
    drain()
    assert (fork.status, WorkflowStatus.objects.filter(name="child").count()) == ("SUCCESS", 2)


@pytest.mark.parametrize("deploy", [add_serializer], indirect=True)
def test_a_run_imported_after_enabling_encryption_is_undone_only_once(deploy, tmp_path):
    refunds = []

    @step
    def refund(amount):
        refunds.append(amount)

    @step(undo=refund)
    def pay(amount):
        raise Snooze(3600)

    run = workflow(name="buy")(lambda: pay(5)).enqueue()
    drain()
    plain_key, path = Undo.objects.get().key, tmp_path / "run.json"
    with path.open("w") as file:
        call_command("durable_runs", "export", run.id, stdout=file)
    WorkflowStatus.objects.all().delete()
    deploy()
    call_command("durable_runs", "import", str(path))
    assert Undo.objects.get().key != plain_key
    run.resume()
    shift(3601)
    drain()
    run.cancel()
    drain()
    assert refunds == [5]


def test_calling_get_event_on_a_job_does_not_stop_a_retried_task_from_enqueueing_a_new_one(declare):
    seen, numbers = [], [2, 1]
    child = workflow(name="child")(lambda number: seen.append(number))

    def start():
        get_event(child.enqueue(numbers.pop()).id, "progress", timeout=0)
        if numbers:
            raise Snooze(3600)

    declare(start).enqueue()
    drain(replay=False)
    shift(3601)
    drain(replay=False)
    assert seen == [1, 2]
