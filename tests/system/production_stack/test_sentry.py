"""What Sentry's SDK sends from a real worker, with the setup that the manual shows."""

import json
import time
from collections import Counter

import pytest

from tests.stages import only_if_thorough, thorough_cases, usually_only
from tests.support.projects import add_celery

pytestmark = pytest.mark.rotating

KEY, TOKEN, IBAN = "k9x2m7q4w8z3n6v5b1c0", "dummy4Zq81LmT0pXw73Rk", "DE02120300000000202051"
SENTRY = """
    import json, sys

    import sentry_sdk
    from sentry_sdk.integrations.logging import LoggingIntegration

    class ToFile(sentry_sdk.Transport):
        def capture_envelope(self, envelope):
            for item in envelope.items:
                with open("sent", "a") as file:
                    file.write(json.dumps([item.type, json.loads(item.get_bytes())]) + "\\n")

    if "run_queues" in sys.argv:  # Its integrations take seconds to import.
        sentry_sdk.init(transport=ToFile(), {})
    PAYMENTS_API_KEY = "{}"
    TASKS = {{"default": {{"BACKEND": "django_durable.tasks.DurableBackend"}}}}
"""
FAILING = """
    from pathlib import Path

    import httpx2
    from celery import shared_task
    from django.conf import settings

    from django_durable import step, workflow
    from django_durable.tasks import task

    def fail(place, iban, token):
        request = httpx2.Request("GET", "https://bank.example", headers={"Authorization": f"Bearer {token}"})
        raise httpx2.ConnectError(f"{place} refused {settings.PAYMENTS_API_KEY} {token}", request=request)

    @task
    def plain(*args):
        fail("task", *args)

    @task(isolated=True)
    def apart(*args):
        fail("isolated task", *args)

    @shared_task
    def of_celery():  # Sentry's integration for Celery would add the arguments.
        fail("Celery task", *Path("arguments").read_text().split())

    @step(isolated=True, max_attempts=2, interval=0)
    def render(*args):
        fail("isolated step", *args)

    @workflow
    def invoice(*args):
        render(*args)

    @step
    def refund(*args):
        fail("undo", *args[-2:])

    @step(undo=refund)
    def charge(*args):
        pass

    @workflow
    async def order(*args):
        await charge.acall(*args)
        fail("workflow", *args)
"""
PLACES = ["task", "isolated task", "Celery task", "isolated step", "undo", "workflow"]
REDACT = """
    def redact(value, **_):
        return {"message": "hidden", "traceback": ""}

    DURABLE["REDACT"] = "settings.redact"
"""
WITH_LOGGING = "integrations=[LoggingIntegration(event_level='ERROR')]"


def read_sent(project, kind=None):
    file = project.folder / "sent"
    items = map(json.loads, file.read_text().splitlines() if file.exists() else [])
    return [payload for each, payload in items if kind in (None, each)]


def fail_everywhere(project, options, settings=""):
    add_celery(project).write("settings.py", SENTRY.format(options, KEY))
    project.write("settings.py", settings)
    project.write("app/tasks.py", FAILING)
    project.write("arguments", f"{IBAN} {TOKEN}")
    project.python(f"""
        from django.core.management import call_command
        from app.tasks import *

        call_command("migrate")
        for start in plain.enqueue, apart.enqueue, invoice.enqueue, order.enqueue:
            start({IBAN!r}, {TOKEN!r})
        of_celery.delay()
    """)
    project.manage("run_queues", "--burst", "--slots=2")
    logs = [line for batch in read_sent(project, "log") for line in batch["items"]]
    own_logs = [each for each in logs if "durable" in each["attributes"]["logger.name"]["value"]]
    sent = json.dumps([read_sent(project, "event"), own_logs])
    assert [secret for secret in (KEY, TOKEN, IBAN) if secret in sent] == []
    return read_sent(project, "event")


@pytest.mark.parametrize("pool", usually_only(["prefork"], ["prefork", "threads"]))
@pytest.mark.parametrize("options", ["", WITH_LOGGING], ids=["defaults", "with logging"])
def test_each_failure_is_one_event_without_payloads_or_credentials(project, options, pool):
    events = fail_everywhere(project, options, f"CELERY_WORKER_POOL = {pool!r}")
    texts = [str([each["value"] for each in event["exception"]["values"]]) for event in events]
    found = [max((each for each in PLACES if f"{each} refused" in text), key=len) for text in texts]
    assert Counter(found) == Counter(PLACES)


@pytest.mark.parametrize("options", ["", WITH_LOGGING], ids=["defaults", "with logging"])
def test_the_message_of_each_event_is_redacted(project, options):
    events = fail_everywhere(project, options, REDACT)
    texts = [str([each["value"] for each in event["exception"]["values"]]) for event in events]
    assert [("hidden" in text, "refused" in text) for text in texts] == [(True, False)] * len(PLACES)


@only_if_thorough
@pytest.mark.parametrize("options", ["", WITH_LOGGING], ids=["defaults", "with logging"])
def test_a_quarantined_task_is_one_event(project, options):
    project.write("settings.py", SENTRY.format(options, KEY))
    project.write("settings.py", 'DURABLE |= {"LEASE": 5, "MAX_RECOVERY_ATTEMPTS": 1}')
    crash = """
        import os
        from django_durable.tasks import task

        @task
        def crash():
            os._exit(1)
    """
    project.write("app/tasks.py", crash)
    project.python("from app.tasks import crash; crash.enqueue()")
    assert [project.worker().wait(), project.worker().wait()] == [1, 1]
    worker = project.worker().says("quarantined because")
    assert worker.stop() == 0
    [event] = read_sent(project, "event")
    assert "quarantined because" in event["logentry"]["formatted"]


@pytest.mark.parametrize("arguments", [[], *thorough_cases(["--preload"])], ids=["one process", "preloaded"])
def test_an_idle_worker_sends_nothing_while_jobs_are_still_traced(project, arguments):
    jobs = """
        import sentry_sdk
        from django_durable.tasks import task

        def trace(name):
            with sentry_sdk.start_span(name=name):
                pass
            sentry_sdk.flush()
            print("traced", name)

        @task
        def plain():
            trace("in a thread")

        @task
        async def on_loop():
            trace("on the loop")

        @task(isolated=True)
        def apart():
            trace("in a process")
    """
    project.write("settings.py", SENTRY.format("traces_sample_rate=1.0", KEY))
    project.write("app/tasks.py", jobs)
    worker = project.worker(*arguments).says("has registered")
    time.sleep(2)
    assert worker.stop() == 0
    assert read_sent(project) == []

    project.python("from app.tasks import *; plain.enqueue(); on_loop.enqueue(); apart.enqueue()")
    project.manage("run_queues", "--burst", *arguments)
    names = {span["name"] for batch in read_sent(project, "span") for span in batch["items"]}
    assert names >= {"in a thread", "on the loop", "in a process"}
