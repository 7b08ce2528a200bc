"""Puts a marker into every kind of payload, and looks for it in all tables, pages, commands and logs.

The tests use the recipes of the manual. They are in this folder because they include Celery's tasks.
"""

import logging
import re
import sys
from contextlib import nullcontext, suppress
from io import StringIO
from pathlib import Path
from types import SimpleNamespace

import pytest
from celery import chord
from cryptography.fernet import Fernet
from django.contrib import admin
from django.contrib.admin.utils import quote
from django.contrib.sessions.models import Session
from django.core.management import CommandError, call_command
from django.db import connection, transaction
from django.utils import timezone

import django_durable as durable
from django_durable import control, schedules, step, workflow
from django_durable.declarations import discovery
from django_durable.erasure import erase
from django_durable.models import WorkflowStatus
from django_durable.payloads.configured import own
from django_durable.tasks import task
from django_durable.testing import drain, shift
from tests.admin.forms import open_form
from tests.contrib.celery import project
from tests.support.modules import make_module
from tests.testapp.models import Customer

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

MARKER = "hunter2"
SECRET = {"token": MARKER, "note": "harmless"}
RUNS = "/admin/durable/workflowstatus/"
GUIDE = Path(__file__).parents[3] / "docs/production/sensitive-data.md"


@project.app.task(name="register", bind=True)
def register(self, name, password, retries=0):
    if self.request.retries < retries:
        raise self.retry(exc=ValueError(password if name == "careless" else ""), countdown=0)
    return {"token": password} if name == "careless" else None


@pytest.fixture
def follow_guide(settings, monkeypatch):
    def follow(name):
        monkeypatch.setenv("PAYLOAD_KEYS", Fernet.generate_key().decode())
        module = make_module(f"shop.{name}")
        for block in re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL):
            if re.search(rf"shop[./]{name}", block):  # the module, and the setting that names it
                exec(block, vars(module))
        monkeypatch.setitem(sys.modules, module.__name__, module)
        settings.PAYLOAD_KEYS, settings.DURABLE = vars(module).get("PAYLOAD_KEYS"), module.DURABLE

    yield follow
    own.cache_clear()


def notify(name, password):
    raise ValueError(password)


@pytest.fixture
def shop(settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "notify", task(max_attempts=2)(notify))
    discovery.import_all()

    @step
    def release(password):
        return SECRET

    @step(undo=release)
    def reserve(password):
        return SECRET

    @step(max_attempts=2, interval=0)
    def charge(password):
        raise ValueError(password)

    @workflow(schedulable=True, about="person")
    def sign_up(person, password):
        durable.set_event("state", SECRET)
        durable.write_stream("log", SECRET)
        with suppress(Exception):
            charge(password)
        return step(name="fetch")(lambda: SECRET)()

    @workflow
    async def handle_failure(run):
        await durable.aset_event("state", SECRET)
        return SECRET

    @workflow(on_failure=handle_failure, about="person")
    def buy(person, password, is_continued=False):
        if not is_continued:
            durable.continue_as_new(person, password, True)
        reserve(password)
        sign_up(person, password)
        durable.recv("go")
        charge(password)

    @workflow
    def read(run_id):
        durable.get_event(run_id, "state")
        return durable.retrieve(run_id).result()

    return SimpleNamespace(sign_up=sign_up, buy=buy, read=read, person=Customer.objects.create())


def run_command(*arguments):
    output = StringIO()
    try:
        call_command(*arguments, stdout=output, stderr=output)
    except CommandError as error:  # durable_health reports problems in this way.
        output.write(str(error))
    return output.getvalue()


def start_everything(shop, client, folder, switch=lambda: None):
    """Start runs in every way. Return those from before `switch()`, and the ids of Celery's tasks."""
    call = (shop.person, MARKER)
    schedules.set("daily", shop.sign_up, every=86400, args=call[:1], kwargs={"password": MARKER})
    finished, failing = shop.sign_up.enqueue(*call), shop.buy.enqueue(*call)
    drain()
    older = control.list_workflows()
    switch()

    finished.fork(from_step=None)
    shop.read.using(about=shop.person).enqueue(finished.id)
    (folder / "run.json").write_text(run_command("durable_runs", "export", finished.id))
    call_command("durable_runs", "import", str(folder / "run.json"), "--id", "imported", stdout=StringIO())
    assert client.post(f"{RUNS}{finished.id}/again/", {"arguments": finished.record.input}).status_code == 302
    schedules.run_now("daily")
    shop.sign_up.start(*call)
    shop.sign_up.enqueue_many([(call, {})])
    for suffix in "12":  # The second call of each pair meets the run of the first.
        changed = (shop.person, MARKER + suffix)
        shop.sign_up.using(id="once").enqueue(*changed)
        shop.sign_up.debounce("key", 1).enqueue(*changed)
        for rule in ("follow", "replace"):
            shop.sign_up.using(deduplication_id=rule, on_duplicate=rule).enqueue(*changed)
    for run in (failing, shop.buy.enqueue(*call)):
        durable.send(run, SECRET, "go")
        durable.send(run, SECRET, "unread")
    control.cancel(shop.sign_up.enqueue(*call), reason=MARKER)
    retried = notify.using(about=shop.person).enqueue("harmless", MARKER)
    careless = register.s("careless", MARKER, retries=1)
    tasks = [
        (careless | register.s(MARKER)).delay().parent.id,
        careless.apply_async(compression="gzip", link=register.s(MARKER)).id,
    ]
    for _ in range(2):
        drain()
        shift(600)
    control.retry(retried.id)
    drain()
    assert not control.list_workflows(status=["queued", "waiting"])
    return older, tasks


def find_tables(text=MARKER):
    found = set()
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names():
            # Binary columns are cast to hexadecimal digits.
            cursor.execute(f"SELECT FROM {table} AS t WHERE t::text ~ %s", [f"{text}|{text.encode().hex()}"])
            if cursor.rowcount:
                found.add(table)
    return found


def read_pages(client):
    urls = ["/admin/durable/"]
    for model in admin.site._registry:
        if (
            model._meta.app_label.startswith("durable")
            and model._meta.db_table in connection.introspection.table_names()
        ):
            url = f"/admin/{model._meta.app_label}/{model._meta.model_name}/"
            urls += [url, *(f"{url}{quote(str(row.pk))}/change/" for row in model.objects.all())]
    urls += [
        f"{RUNS}?all=",
        *(f"{RUNS}{quote(run.pk)}/again/" for run in WorkflowStatus.objects.distinct("name")),
    ]
    responses = {url: client.get(url, follow=True) for url in urls}
    assert {each.status_code for each in responses.values()} == {200}
    return {url: each.content.decode() for url, each in responses.items()}


def read_commands():
    commands = [
        ("durable_runs", "list"),
        ("durable_status",),
        ("durable_health",),
        ("durable_schedules", "list"),
        ("durable_queues", "list"),
        ("durable_limits", "list"),
    ]
    for run in WorkflowStatus.objects.all():
        commands += [("durable_runs", "show", run.pk), ("durable_replay", run.pk)]
    outputs = {each: run_command(*each) for each in commands}
    assert not [text for text in outputs.values() if text.startswith("Error: ")]  # from the argument parser
    return outputs


def find_leaks(texts):
    return {
        place: found[0]
        for place, text in texts.items()
        if MARKER in text and (found := re.search(f".{{0,80}}{MARKER}", text))
    }


def test_the_payloads_of_all_new_runs_are_encrypted(shop, admin_client, tmp_path, follow_guide):
    older, _ = start_everything(shop, admin_client, tmp_path, lambda: follow_guide("encryption"))
    for run in control.list_workflows(status="succeeded", about=shop.person):
        assert durable.retrieve(run.id).result() in (SECRET, None)
        assert control.replay(run.id).fits
    # These are the guide's exceptions for payloads: older runs, an older schedule's row and Celery's results.
    control.delete(older)
    assert find_tables() == {"durable_schedule", "durable_celery_result"}
    schedules.set("daily", shop.sign_up)
    assert find_tables() == {"durable_celery_result"}


class Hook:
    def capture(self):
        return "plain-context"

    def restored(self, value):
        return nullcontext()


def label_a_run(person):
    """Start a run whose labels are "plain-name", "plain-id" and so on, and whose payloads have the marker."""

    @workflow(name="plain-name")
    def labelled(password):
        durable.in_batches(Session.objects.all(), step(name="visit")(lambda rows: None))
        with suppress(KeyError):
            step(name="look_up")(lambda: {}[password])()
        durable.recv("plain-topic")

    Session.objects.create(pk="plain-pk", expire_date=timezone.now())
    options = {"limit_key": "plain-key", "attributes": {"name": "plain-attribute"}, "about": person}
    run = labelled.using(id="plain-id", **options).enqueue(MARKER)
    drain()
    return run


def cancel_in_admin(client, run):
    assert client.post(f"{RUNS}{run.id}/do/cancel/", {"reason": "plain-reason"}).status_code == 302


def test_run_metadata_and_arguments_enqueued_from_sql_are_not_encrypted(
    shop, admin_client, follow_guide, settings
):
    follow_guide("encryption")
    settings.DURABLE |= {"CONTEXT": [f"{__name__}.Hook"]}
    run = label_a_run(shop.person)
    connection.cursor().execute("""SELECT durable_enqueue('plain-name', args => '["plain-sql"]')""")
    for label in ("name", "id", "key", "topic", "attribute", "context", "pk", "sql"):
        assert find_tables(f"plain-{label}"), label
    cancel_in_admin(admin_client, run)
    for text in ("plain-reason", "KeyError", f"testapp.customer:{shop.person.pk}"):
        assert find_tables(text), text
    assert find_tables() == set()


def test_run_metadata_and_exports_are_not_redacted(shop, admin_client, follow_guide):
    follow_guide("privacy")
    run = label_a_run(shop.person)
    shown = admin_client.get(f"{RUNS}{run.id}/change/").text
    assert {"id", "key", "topic", "attribute"} <= set(re.findall(r"plain-(\w+)", shown))
    assert MARKER not in shown
    assert MARKER in run_command("durable_runs", "export", run.id)


def test_erasure_keeps_admin_log_entries_and_messages_sent_to_other_runs(shop, admin_client):
    cancel_in_admin(admin_client, label_a_run(shop.person))
    other = shop.buy.using(delay=3600).enqueue(Customer.objects.create(), "harmless")
    workflow(name="tell")(lambda: durable.send(other, "plain-news", "news")).using(
        about=shop.person
    ).enqueue()
    drain()
    erase(shop.person)
    drain()
    assert (find_tables("plain-id"), find_tables("plain-news")) == ({"django_admin_log"}, {"durable_message"})
    assert find_tables() == set()


def test_erasure_removes_personal_data_from_every_table_except_schedules(shop, admin_client, tmp_path):
    _, tasks = start_everything(shop, admin_client, tmp_path)
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT table_name FROM information_schema.columns WHERE column_name = 'serialization'"
        )
        assert find_tables() > {table for (table,) in cursor}  # The marker has reached every kind of payload.
    other = register.delay("careless", "someone else's")
    erasure = erase(shop.person, runs=tasks)
    drain()
    assert erasure.result(timeout=0)["kept"] == {}
    assert find_tables() == {"durable_schedule"}
    assert other.result == {"token": "someone else's"}


def test_secrets_are_redacted_in_admin_pages_command_output_and_logs(
    shop, admin_client, tmp_path, follow_guide, caplog
):
    follow_guide("privacy")
    caplog.set_level(logging.DEBUG, "django_durable")
    start_everything(shop, admin_client, tmp_path)
    shown = read_pages(admin_client) | read_commands()
    records = [each for each in caplog.records if each.name.startswith("django_durable")]
    logs = {number: f"{logging.Formatter().format(each)} {vars(each)}" for number, each in enumerate(records)}
    assert logs
    assert find_leaks(shown | logs) == {}
    assert "harmless" in shown[RUNS]


def search(client, term):
    return [run.pk for run in client.get(RUNS, {"q": term}).context["cl"].result_list]


@pytest.mark.parametrize("password", [MARKER, MARKER * 5000], ids=["short", "long"])
def test_argsrepr_and_kwargsrepr_hide_arguments_without_the_redact_setting(admin_client, password):
    by_name = register.apply_async(["ada"], {"password": password, "retries": 1}, kwargsrepr="(hidden)")
    by_position = register.apply_async(["bob", password, 1], argsrepr="('bob', '***')")
    (project.echo.s(1) | register.s(password).set(argsrepr="(hidden)")).delay()
    drain()
    assert find_leaks(read_pages(admin_client) | read_commands()) == {}
    assert "(hidden)" in run_command("durable_runs", "show", by_name.id)
    for term in (MARKER[:4], f"password={MARKER}"):
        assert search(admin_client, term) == []
    assert search(admin_client, "name=bob") == search(admin_client, "bob") == [by_position.id]


def test_search_finds_an_argument_however_it_was_passed(admin_client):
    wanted = [
        register.delay({"a": [1, "it's, ]"]}, 4711),
        register.delay("x", password=4711),
        register.apply_async(["x", "4711"], compression="gzip"),
    ]
    register.delay(4711, 47110)
    assert set(search(admin_client, "password=4711")) == {each.id for each in wanted}


def mask_stored_message(value, *, what, **_):
    if what == "input":
        value["kwargs"]["args"][1] = "masked"
    return value


def test_a_redact_function_that_expects_the_raw_celery_message_still_works(settings):
    settings.DURABLE = {"REDACT": f"{__name__}.mask_stored_message"}
    assert 'name = "ada", password = "masked"' in run_command(
        "durable_runs", "show", register.delay("ada", MARKER).id
    )


def test_arguments_with_unknown_parameter_names_are_hidden(app, follow_guide):
    follow_guide("privacy")
    app.send_task("of.another.service", ["ada", MARKER])
    register.starmap([("ada", MARKER)]).delay()
    project.echo.delay(register.s("ada", MARKER))
    for run in WorkflowStatus.objects.all():
        assert MARKER not in run_command("durable_runs", "show", run.pk)


def test_erasing_one_member_of_a_chord_does_not_stop_the_chord_from_finishing():
    members = [register.s("careless", MARKER).set(task_id="own"), register.s("bob", "x").set(countdown=30)]
    body = chord(members)(project.echo.si("done"))
    erasure = erase(Customer.objects.create(), runs="own")
    for _ in range(3):
        drain()
        shift(3601)
    assert body.result == "done"
    assert erasure.result(timeout=0)["kept"] == {body.id: "reader"}
    assert find_tables() == set()


def test_erasure_reads_encrypted_runs(shop, follow_guide):
    follow_guide("encryption")
    shop.buy.enqueue(shop.person, MARKER)
    result = register.delay("careless", MARKER)
    drain()
    erasure = erase(shop.person, runs=result.id)
    drain()
    assert [run.id for run in control.list_workflows(limit=None)] == [erasure.id]
    assert find_tables() == set()


def test_redaction_covers_returned_errors_and_dicts_with_non_string_keys(admin_client, follow_guide):
    follow_guide("privacy")
    run = workflow(name="collect")(lambda: [ValueError(MARKER), {1: "harmless", "token": MARKER}]).enqueue()
    drain()
    for shown in (
        run_command("durable_runs", "show", run.id),
        admin_client.get(f"{RUNS}{run.id}/change/").text,
    ):
        assert MARKER not in shown
        assert "ValueError" in shown
        assert "harmless" in shown


def invite(password):
    pass


def test_the_id_of_a_unique_task_does_not_show_its_arguments(shop, admin_client, follow_guide, monkeypatch):
    follow_guide("privacy")
    monkeypatch.setitem(globals(), "invite", task(unique=True)(invite))
    page = admin_client.get(f"{RUNS}{invite.enqueue(MARKER).id}/change/").text
    assert "password" in page
    assert MARKER not in page


@pytest.mark.django_db(transaction=True)
def test_an_error_raised_by_an_on_commit_callback_is_redacted_in_the_log(follow_guide, caplog):
    follow_guide("privacy")
    save = step(name="save", atomic=True)(lambda: transaction.on_commit(lambda: int(MARKER)))
    workflow(name="saves")(lambda: save()).enqueue()
    drain()
    assert "ValueError" in caplog.text
    assert MARKER not in caplog.text


def test_the_admin_shows_a_run_with_arguments_too_deep_to_search_recursively(admin_client):
    run = workflow(name="nested")(lambda value: None).enqueue([])
    drain()
    WorkflowStatus.objects.update(input="[" * 5000 + "]" * 5000)  # Newer Pythons can parse this.
    assert admin_client.get(f"{RUNS}{run.id}/change/").status_code == 200


def test_arguments_keep_their_names_after_the_task_has_changed(admin_client, follow_guide, monkeypatch):
    follow_guide("privacy")
    run = register.delay("harmless", MARKER).id
    monkeypatch.setattr(project.app.tasks["register"], "run", lambda tenant, name, password=None: None)
    arguments = admin_client.get(f"{RUNS}{run}/change/").context["durable"]["arguments"]
    assert arguments == [("name", '"harmless"'), ("password", '"•••"')]


def test_a_failed_task_with_encrypted_payloads_is_read_and_retried_in_the_admin(admin_client, follow_guide):
    follow_guide("encryption")
    run = register.delay("careless", MARKER, retries=9).id
    drain()
    page = admin_client.get(f"{RUNS}{run}/change/").context["durable"]
    assert ("password", f'"{MARKER}"') in page["arguments"]
    assert page["problems"][0].failure[:2] == ("ValueError", MARKER)
    open_form(admin_client, page["buttons"][0].address, "Retry").submit(admin_client)
    assert WorkflowStatus.objects.get(pk=run).status == durable.Status.QUEUED
