from datetime import timedelta

import pytest
from django.core.management import call_command, get_commands, load_command_class

from django_durable import Status, control, recv, schedule, send, sleep, workflow
from django_durable.models import Schedule
from django_durable.schedules.sync import sync
from django_durable.testing import drain
from tests.docs.blocks import commands_to_run

pytestmark = pytest.mark.slow

COMMANDS = [line.split()[2:] for line in commands_to_run("docs/developing/locally.md")]


def manage(word):
    (arguments,) = (command for command in COMMANDS if word in command)
    call_command(*arguments, *(["--noinput"] if word in ("durable_discard", "durable_prune") else []))


@pytest.fixture
def page(load_page):
    return load_page("developing/locally.md")


@pytest.fixture
def run(page):
    @workflow(name="shop.workflows.fulfil")
    def fulfil():
        answer = recv("approval")
        sleep(timedelta(days=1))
        sleep(timedelta(days=1))
        return answer

    return fulfil.using(id="order-42").enqueue()


def test_every_command_accepts_its_options():
    for name, *arguments in COMMANDS:
        load_command_class(get_commands()[name], name).create_parser("manage.py", name).parse_args(arguments)


def test_a_message_and_one_shift_for_each_sleep_finish_a_run(page, run):
    send(run.id, {"approved": True}, "approval")
    drain()
    for _ in range(2):
        assert run.status == Status.WAITING
        page.run_snippet("shift")
        drain()
    assert run.result_now == {"approved": True}


def test_clearing_deletes_all_runs_and_pauses_schedules(run):
    @schedule(cron="0 7 * * *")
    @workflow(name="shop.tasks.report")
    def report():
        pass

    sync("default")
    manage("run")
    run.cancel()
    assert control.counts() == {Status.QUEUED: 1, Status.CANCELLED: 1}
    manage("durable_discard")
    manage("durable_prune")
    assert control.counts() == {}
    assert Schedule.objects.get(name="shop.tasks.report").paused_at
