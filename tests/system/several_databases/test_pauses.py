"""Pausing a workflow and discarding work apply to every database."""

import pytest
from django.core.management import CommandError, call_command

from django_durable import control
from django_durable.testing import drain
from tests.factories import ExecutorFactory
from tests.system.several_databases.project import double

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]
NAME = double.declaration.name


@pytest.fixture(autouse=True)
def runs():
    for queue in ("default", "bulk"):
        double.using(queue=queue).enqueue(1)


def test_the_admin_pauses_a_workflow_whichever_database_it_shows(admin_client):
    url = "/admin/durable/queue/pauses/?database=second"
    assert f'action="{url}"' in admin_client.get(url).text
    admin_client.post(url, {"name": NAME})
    assert drain() == 0
    admin_client.post(f"{url}&resume={NAME}")
    assert drain() == 2


def test_the_command_that_resumes_a_paused_workflow_can_be_limited_to_one_database():
    assert control.pause_workflows(NAME) == 1
    call_command("durable_workflows", "resume", NAME, "--database=second")
    assert drain() == 1


def test_durable_discard_is_refused_while_any_database_has_a_live_worker():
    worker = ExecutorFactory.build()
    worker.save(using="second")
    with pytest.raises(CommandError, match="alive"):
        call_command("durable_discard", "--noinput")
    assert control.list_workflows()
    worker.delete()
    call_command("durable_discard", "--noinput")
    assert drain() == 0
