"""The processes that a project's tests start stay inside the test."""

from contextlib import closing

import pytest

from django_durable import Status, enqueue_by_name
from tests.support.workers import database_url
from tests.system.production_stack.processes import Project

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

SETTINGS = """
EMAIL_BACKEND = "django.core.mail.backends.filebased.EmailBackend"
EMAIL_FILE_PATH = "sent"
STATIC_URL = "/static/"
"""
WORKFLOWS = """
from django.core.mail import send_mail

from django_durable import step, workflow

@step(isolated=True, timeout=60)
def remind():
    return send_mail("Reminder", "Please pay", None, ["customer@example.org"])

@workflow(name="bill")
def bill():
    return remind()
"""
TESTS = """
from unittest import mock

from django.core import mail
from django.core.management import call_command
from django.test import LiveServerTestCase, TestCase, TransactionTestCase

from app.workflows import bill
from django_durable.testing import drain

class InATransaction(TestCase):
    def test_drain(self):
        run = bill.enqueue()
        drain()
        self.assertEqual((run.result(0), len(mail.outbox)), (1, 1))

    def test_processes(self):
        run = bill.enqueue()
        call_command("run_queues", "--burst", "--processes", "2")
        self.assertEqual(run.status, "ENQUEUED")

class WithCommits(TransactionTestCase):
    def test_processes(self):
        for options in ([], ["--reload"]):
            run = bill.enqueue()
            call_command("run_queues", "--burst", "--processes", "2", *options)
            self.assertEqual(run.result(0), 1)

class BesideThreads(LiveServerTestCase):
    def test_processes(self):
        run = bill.enqueue()
        with mock.patch("os.fork", side_effect=AssertionError):
            call_command("run_queues", "--burst", "--processes", "2")
        self.assertEqual(run.result(0), 1)
"""


@pytest.mark.django_db(transaction=True)
def test_they_send_no_mail_and_leave_the_development_database_alone(tmp_path):
    waiting = enqueue_by_name("bill")
    with closing(Project(tmp_path, database_url())) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/workflows.py", WORKFLOWS)
        project.write("app/tests.py", TESTS)
        assert "Ran 4 tests" in project.manage("test", "--noinput")
    assert not list(tmp_path.glob("sent/*"))
    assert waiting.status == Status.ENQUEUED
