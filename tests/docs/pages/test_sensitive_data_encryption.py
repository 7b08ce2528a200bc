"""A serializer that encrypts, with the recipe from the guide on sensitive data."""

import re
from io import StringIO

import pytest
from cryptography.fernet import Fernet
from django.contrib.auth.models import Permission, User
from django.core.management import call_command
from django.db import connection

from django_durable import (
    Status,
    arecv,
    control,
    progress,
    recv,
    retrieve,
    schedules,
    send,
    set_event,
    step,
    workflow,
    write_stream,
)
from django_durable.exceptions import PayloadUnreadable
from django_durable.payloads.configured import own
from django_durable.tasks import task
from django_durable.testing import shift
from tests.factories import ExecutorFactory

pytestmark = pytest.mark.slow

RUNS = "/admin/durable/workflowstatus/"
OLD_KEY, NEW_KEY = Fernet.generate_key(), Fernet.generate_key()


class Declined(Exception):
    def __init__(self, card):
        super().__init__(f"{card} was declined")
        self.card = card


@pytest.fixture(autouse=True)
def encrypted(load_page, settings, monkeypatch):
    monkeypatch.setenv("PAYLOAD_KEYS", OLD_KEY.decode())
    page = load_page("production/sensitive-data.md")
    page.run_snippet("SERIALIZER")
    settings.PAYLOAD_KEYS, settings.DURABLE = page.PAYLOAD_KEYS, page.DURABLE
    yield page.encrypted
    own.cache_clear()


@pytest.fixture
def pay():
    @step
    def release(card):
        pass

    @step(undo=release)
    def reserve(card):
        return "secret-step"

    @step(max_attempts=2, interval=0)
    def charge(card):
        raise Declined(card)

    @workflow
    def child(value):
        return f"{value}-result"

    @workflow(name="pay")
    def pay(card):
        reserve(card)
        child("secret-child")
        set_event("state", "secret-event")
        write_stream("log", "secret-stream")
        progress(0.25)
        recv("go")
        charge(card)

    return pay


def dump():
    """Return every row of the package's tables as text."""
    tables = [name for name in connection.introspection.table_names() if name.startswith("durable_")]
    with connection.cursor() as cursor:
        cursor.execute(" UNION ALL ".join(f"SELECT row::text FROM {name} AS row" for name in tables))
        return "\n".join(text for (text,) in cursor.fetchall())


def find_secrets(text):
    return set(re.findall(r"secret-\w+", text))


def remind(address):
    pass


def test_the_database_has_no_payload_in_plain_form(pay, drain, monkeypatch):
    monkeypatch.setitem(globals(), "remind", task(unique=True)(remind))

    @workflow(max_attempts=2, schedulable=True)
    async def flaky(card):
        raise Declined(card)

    run, retried = pay.using(id="one").enqueue("secret-card"), flaky.enqueue("secret-attempt")
    pay.using(id="one").enqueue("secret-ignored")
    pay.enqueue("secret-other").cancel("secret-reason")
    send(run, "secret-message", "go")
    drain()
    shift(60)
    drain()
    control.retry(retried)
    remind.enqueue("secret-address")
    schedules.set("daily", flaky, every=86_400, args=["secret-schedule"])

    assert run.status == Status.ERROR
    assert "Declined" in dump()
    assert not find_secrets(dump())


def test_encrypted_errors_are_restored_intact(drain):
    @step
    def charge():
        raise Declined("4242")

    @workflow
    async def pay():
        try:
            await charge.acall()
        except Declined as declined:
            await arecv("go")
            raise Declined(declined.card * 2) from None

    run = pay.enqueue()
    drain()
    send(run, None, "go")
    drain()
    with pytest.raises(Declined, match="42424242 was declined"):
        run.result()


def test_decrypted_payloads_are_shown_on_the_command_line_and_to_admin_users_with_permission(
    pay, drain, client
):
    run, output = pay.enqueue("secret-card"), StringIO()
    send(run, "secret-message", "go")
    send(run, "secret-pending", "other")
    drain()
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.add(Permission.objects.get(codename="view_workflowstatus"))
    client.force_login(user)
    page, failures = f"{RUNS}{run.id}/change/", f"{RUNS}?status=ERROR&error=Declined"
    for url in (page, failures):
        html = client.get(url).text
        assert "Declined" in html
        assert "25" in html
        assert not find_secrets(html)

    user.user_permissions.add(Permission.objects.get(codename="view_payload"))
    kinds = ("card", "step", "child", "event", "stream", "message", "pending")
    assert find_secrets(client.get(page).text) == {f"secret-{kind}" for kind in kinds}
    assert "Progress: 25 %" in client.get(page).text
    assert "secret-card was declined" in client.get(failures).text
    call_command("durable_runs", "show", run.id, stdout=output)
    assert 'card = "secret-card"' in output.getvalue()
    assert "secret-card was declined" in output.getvalue()


def test_the_admin_edits_the_arguments_of_runs_and_schedules(admin_client, drain, settings):
    @workflow(name="greet", schedulable=True)
    def greet(name):
        return name

    again = f"{RUNS}{greet.enqueue('secret-typo').id}/again/"
    assert "secret-typo" in admin_client.get(again).text
    admin_client.post(again, {"arguments": '{"args": ["secret-fixed"]}'})
    schedules.set("daily", greet, every=86_400, kwargs={"name": "secret-old"})
    schedule = "/admin/durable/schedule/daily/change/"
    assert "secret-old" in admin_client.get(schedule).text
    form = {"workflow": "greet", "interval": "1d", "zone": "UTC", "catch_up": "none"}
    admin_client.post(schedule, form | {"arguments": '{"name": "secret-new"}'})
    schedules.run_now("daily")
    drain()
    results = {retrieve(run.id).result() for run in control.list_workflows()}
    assert results == {"secret-typo", "secret-fixed", "secret-new"}
    assert not find_secrets(dump())

    settings.PAYLOAD_KEYS = [NEW_KEY]
    assert "cannot read its arguments" in admin_client.get(again, follow=True).text
    assert 'name="arguments"' not in admin_client.get(schedule).text


def hide(value, **kwargs):
    return re.sub(r"secret-\w+", "masked", str(value))


def test_decoded_payloads_are_redacted(pay, drain, admin_client, settings):
    settings.DURABLE = settings.DURABLE | {"REDACT": f"{__name__}.hide"}
    run = pay.enqueue("secret-card")
    send(run, "secret-message", "go")
    drain()
    html = admin_client.get(f"{RUNS}{run.id}/change/").text
    assert "masked" in html
    assert not find_secrets(html)


def test_a_server_without_the_key_still_shows_the_error_class(pay, drain, admin_client, settings):
    run = pay.enqueue("secret-card")
    send(run, None, "go")
    drain()
    settings.PAYLOAD_KEYS = [NEW_KEY]
    html = admin_client.get(f"{RUNS}{run.id}/change/").text
    assert "Declined" in html
    assert "cannot show what the serializer" in html
    with pytest.raises(PayloadUnreadable):
        run.result()


def test_a_run_is_delayed_until_a_worker_has_the_key_to_decrypt_its_recorded_step_error(drain, settings):
    @step
    def charge():
        settings.PAYLOAD_KEYS = [NEW_KEY, OLD_KEY]
        raise Declined("4242")

    @workflow
    def pay():
        try:
            charge()
        except Declined as declined:
            recv("go")
            return declined.card
        except Exception:
            return "misread"

    run = pay.enqueue()
    drain()
    settings.PAYLOAD_KEYS = [OLD_KEY]
    send(run, None, "go")
    drain()
    assert run.status == Status.DELAYED

    settings.PAYLOAD_KEYS = [NEW_KEY, OLD_KEY]
    shift(600)
    drain()
    assert run.result() == "4242"


def test_only_the_error_class_is_stored_if_encryption_fails(drain, encrypted, monkeypatch, caplog):
    @workflow
    def pay():
        monkeypatch.setattr(encrypted, "dumps", lambda value, where: 1 / 0)
        raise Declined("secret-card")

    run = pay.enqueue()
    drain()
    with pytest.raises(Declined):
        run.result()
    assert not find_secrets(dump())
    assert "only that type is stored" in caplog.text


def test_a_duplicate_enqueue_with_the_same_encrypted_arguments_logs_no_warning(pay, caplog):
    for _ in range(2):
        pay.using(id="one").enqueue("card")
    assert "other arguments" not in caplog.text


def test_a_bulk_action_shows_its_progress_with_encryption_enabled(pay, drain, admin_client, monkeypatch):
    monkeypatch.setattr("django_durable.admin.runs.bulk.AT_ONCE", 0)
    ExecutorFactory()
    run = pay.using(delay=60).enqueue("card")
    question = admin_client.get(f"{RUNS}ask/start_now/?status=DELAYED", follow=True)
    bulk = admin_client.post(question.context["address"]).url
    drain()
    assert run.status == Status.WAITING
    assert admin_client.get(bulk).context["durable"]["progress"].changed == 1
