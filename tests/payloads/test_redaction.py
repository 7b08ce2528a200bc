"""`DURABLE["REDACT"]` changes how payloads are displayed, but not how they are stored."""

import json
import logging
from datetime import timedelta
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.urls import reverse

from django_durable import Cancel, logs, step, workflow
from django_durable.inspection import payloads
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.testing import drain
from tests.support.commands import command
from tests.support.declarations import undeclare

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
SECRET = "4929-7226-5379-7141"
asked: list[tuple[str, str, str | None]] = []


def hide(value, *, workflow, what, step):
    asked.append((workflow, what, step))
    if isinstance(value, dict):
        return {key: hide(item, workflow=workflow, what=what, step=step) for key, item in value.items()}
    if isinstance(value, list):
        return [hide(item, workflow=workflow, what=what, step=step) for item in value]
    return value.replace(SECRET, "a card") if isinstance(value, str) else value


def break_down(value, **_):
    raise KeyError(SECRET)


@pytest.fixture(autouse=True)
def _nothing_asked_yet():
    asked.clear()


@pytest.fixture(params=["hide", "break_down"])
def redacting(request, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.{request.param}"}
    return request.param


def pays(card, fails=""):
    @step(name="charge")
    def charge():
        if fails:
            raise ValueError(f"{card} is refused")
        return {"charged": card}

    @workflow(name="redacted.pay")
    def pay(number):
        return [charge(), number]

    run = pay.enqueue(card)
    drain()
    return run


def page(client, run):
    response = client.get(reverse("admin:durable_workflowstatus_change", args=[run.id]))
    assert response.status_code == 200
    return response.content.decode()


@pytest.mark.parametrize("fails", ["", "fails"])
def test_the_admin_run_page_hides_secrets_even_if_the_redact_function_raises(admin_client, redacting, fails):
    run = pays(SECRET, fails)
    html = page(admin_client, run)
    assert SECRET not in html
    if redacting == "hide":
        assert "a card" in html
        step_said = "error" if fails else "output"
        expected = {("input", None), (step_said, "charge"), (step_said, None)}
        assert {(what, name) for _, what, name in asked} == expected
        assert {name for name, _, _ in asked} == {"redacted.pay"}
    else:
        assert "break_down raised KeyError" in html


def test_stored_values_and_values_given_to_code_are_not_redacted(redacting):
    run = pays(SECRET)
    assert run.result() == [{"charged": SECRET}, SECRET]
    assert SECRET in WorkflowStatus.objects.get().input
    assert SECRET in StepOutput.objects.get().output
    with pytest.raises(ValueError, match=SECRET):
        pays(SECRET, "fails").result()


def test_a_payload_that_is_too_long_to_redact_is_not_shown(admin_client, redacting, monkeypatch):
    monkeypatch.setattr(payloads, "PAYLOAD_CHARACTERS", 100)
    run = pays(SECRET)
    WorkflowStatus.objects.update(input=f'{{"args": ["{SECRET * 2000}"], "kwargs": {{}}}}')
    html = page(admin_client, run)
    assert SECRET not in html
    assert "too many to be redacted" in html


def test_a_payload_that_is_not_json_is_redacted_as_text(admin_client, redacting):
    run = pays("none")
    WorkflowStatus.objects.update(input=f"not JSON: {SECRET}", error=f"nor this: {SECRET}")
    assert SECRET not in page(admin_client, run)


def test_no_log_line_shows_a_redacted_value(redacting, caplog):
    undo = logs.connect()
    try:
        with caplog.at_level(logging.DEBUG, "django_durable"):
            pays(SECRET)
            pays(SECRET, "fails")
    finally:
        undo()
    lines = [logs.JSONLines().format(record) for record in caplog.records]
    assert any("failed: ValueError" in line for line in lines)
    assert not any(SECRET in line for line in lines)


def test_the_log_redacts_the_reason_for_which_a_run_cancels_itself(redacting, caplog):
    @workflow(name="redacted.give_up")
    def give_up(card):
        raise Cancel(f"{card} is stolen")

    give_up.enqueue(SECRET)
    with caplog.at_level(logging.INFO, "django_durable"):
        drain()
    assert ("cancelled: a card is stolen" if redacting == "hide" else "cancelled: hidden") in caplog.text
    assert SECRET not in caplog.text


def test_a_replay_that_diverges_does_not_show_a_redacted_value(redacting):
    run = pays(SECRET, "fails")
    undeclare("redacted.pay")

    @workflow(name="redacted.pay")
    def pay(number):
        try:
            charge()
        except ValueError as error:
            raise RuntimeError(str(error)) from None

    @step(name="charge")
    def charge():
        raise AssertionError("it is recorded")

    out = StringIO()
    with pytest.raises(CommandError) as diverges:
        call_command("durable_replay", run.id, stdout=out)
    assert "RuntimeError" in str(diverges.value)
    assert SECRET not in out.getvalue() + str(diverges.value)


def test_nothing_is_redacted_by_default(admin_client):
    run = pays(SECRET)
    assert SECRET in page(admin_client, run)
    assert asked == []


def mask_position(value, **_):
    value["args"][1] = "masked"
    return value


def mask_keyword(value, **_):
    value["kwargs"].pop("password", None)
    return value


def mask_after_binding(value, **_):
    return (lambda name, password: {"args": [], "kwargs": {"name": name}})(*value["args"], **value["kwargs"])


@pytest.mark.parametrize("function", ["mask_position", "mask_keyword", "mask_after_binding"])
def test_a_positional_argument_is_masked_by_position_or_by_name(admin_client, settings, function):
    settings.DURABLE = {"REDACT": f"{__name__}.{function}"}
    html = page(
        admin_client, workflow(name="sign_up")(lambda name, password: None).enqueue("Lovelace", SECRET)
    )
    assert SECRET not in html
    assert "Lovelace" in html


@pytest.mark.parametrize(("card", "shown"), [(SECRET, "a card"), ("none", "none")])
def test_commands_still_print_whole_payloads_as_json(settings, card, shown):
    settings.DURABLE = {"REDACT": f"{__name__}.hide"}

    @workflow(name="redacted.list")
    def list_cards(number):
        return {"cards": [number] * 10_000, "period": timedelta(days=1)}

    list_cards.using(id="cards").enqueue(card)
    drain()
    output = StringIO()
    call_command("durable_enqueue", "redacted.list", "number=x", "--id=cards", "--wait", stdout=output)
    assert json.loads(output.getvalue().splitlines()[-1])["cards"] == [shown] * 10_000
    run = json.loads(command("show", "cards", "--format=json"))["run"]
    assert json.loads(run["output"])["cards"] == [shown] * 10_000
    assert json.loads(run["input"]) == {"args": [shown], "kwargs": {}}
