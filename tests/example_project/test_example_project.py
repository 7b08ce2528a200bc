"""Runs the example project's commands in subprocesses, as a new user would."""

import os
import re
import signal
import subprocess
import sys

import pytest

from tests.example_project.project import MANAGE, Shop
from tests.stages import only_if_thorough, thorough_cases

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

PROCESS = re.compile(r"\(process (\d+)\)")
STOPS = [(signal.SIGINT, 130), (signal.SIGTERM, 143)]


def assert_nobody_left(output: str) -> None:
    processes = [int(number) for number in PROCESS.findall(output)]
    assert processes
    for number in processes:
        with pytest.raises(ProcessLookupError):
            os.killpg(number, 0)


def test_the_example_settings_pass_system_checks(shop: Shop) -> None:
    assert shop.run("check", "--fail-level", "WARNING") == (
        0,
        "System check identified no issues (0 silenced).\n",
    )


def test_the_example_loads_without_a_server(shop: Shop) -> None:
    code, output = shop.run("shell", "-c", "pass", DATABASE_URL="", DEVDB_BIN="/nowhere")
    assert code == 0, output


def test_the_example_migrations_match_the_models(shop: Shop) -> None:
    code, output = shop.run("makemigrations", "--check", "--dry-run")
    assert (code, output) == (0, "No changes detected\n")


def test_the_tests_of_the_example_project_pass(shop: Shop) -> None:
    code, output = shop.run("test", "shop")
    assert code == 0, output
    assert re.search(r"Ran [1-9]\d* tests", output)
    assert "skipped=" not in output  # No report of pytest would show such a skip.


def test_the_demo_loses_and_duplicates_no_work(shop: Shop) -> None:
    code, output = shop.run("demo", "--quick")
    assert code == 0, output
    assert re.search(r"kill -9 worker [AB] \(process \d+\)\n +[1-9]\d* workflows were running in it", output)
    assert "ok    orders    60 of 60 done" in output
    assert "ok    rows      6,000 of 6,000 imported once" in output
    assert "created for development only" in output
    assert "runserver" in output
    assert "ok    support" in output
    assert_nobody_left(output)


@only_if_thorough
def test_running_the_demo_again_keeps_the_data_from_the_first_time(shop: Shop) -> None:
    shop.run("demo", "--quick")
    again, output = shop.run("demo", "--quick")
    assert again == 0, output
    assert "user admin (already exists)" in output
    assert shop.count("shop_order") == 120
    assert shop.count("shop_importedrow") == 12_000


@only_if_thorough
def test_a_stalled_demo_gives_up_without_claiming_that_work_was_lost(shop: Shop) -> None:
    assert shop.run("migrate")[0] == 0
    shop.shell("from django_durable import control; control.pause_workflows('shop.import_catalogue')")
    code, output = shop.run("demo", "--orders", "4", "--rows", "2000", "--patience", "2")
    assert code == 1
    assert "2 s without progress" in output.splitlines()[-1]
    assert not re.search("WRONG|lost|duplicated|Traceback", output)
    assert_nobody_left(output)


ENQUEUE_EVERYTHING = """
from django.contrib.auth.models import User
from django.test import Client
from django_durable import send
from shop import workflows
from shop.models import CatalogueImport, Order, Product
from shop.catalogue import release, rows

product = Product.objects.create(**rows()[0]._asdict(), price=10)
client = Client(SERVER_NAME="localhost")
client.force_login(User.objects.create_superuser("admin"))
for card in Order.Card.values:
    client.post(product.get_absolute_url(), {"quantity": 1, "email": "ada@example.com", "card": card})
client.post("/admin/shop/product/", {"action": "shop.raise_prices", "_selected_action": [product.pk]})
workflows.import_catalogue.enqueue(CatalogueImport.objects.create(version=release(), rows_total=600).pk)
workflows.report.enqueue()
workflows.support.using(id="question").enqueue(1, "It is torn")
"""

APPROVE_REFUND = """
from django_durable import get_event, send

send("question", True, f"approval {get_event('question', 'approval')[0]['id']}")
"""

# The shop resends an email only once the order is complete.
RESEND_EMAIL = """
from django.test import Client

Client(SERVER_NAME="localhost").post("/orders/1/letter/")
"""

CHECK_THAT_EVERYTHING_RAN = """
from django_durable import Status
from django_durable.models import WorkflowStatus
from django_durable.declarations.registry import workflows

declared = {each.name for each in workflows if each.name.startswith("shop.")}
succeeded = set(WorkflowStatus.objects.filter(status=Status.SUCCEEDED).values_list("name", flat=True))
missing = {*declared, "shop.tasks.send_letter_again", "django_durable.undo"} - succeeded
assert not missing, missing
"""


@only_if_thorough
def test_a_worker_has_no_warnings_about_the_code_of_any_workflow(shop: Shop) -> None:
    assert shop.run("migrate")[0] == 0
    shop.shell(ENQUEUE_EVERYTHING)
    assert shop.finish_runs(waiting=[("question", "shop.support", "WAITING")]) == []
    for requests in (APPROVE_REFUND, RESEND_EMAIL):
        shop.shell(requests)
        assert shop.finish_runs() == []
    shop.shell(CHECK_THAT_EVERYTHING_RAN)


@only_if_thorough
@pytest.mark.parametrize(("number", "code"), STOPS)
def test_a_demo_that_is_stopped_stops_its_workers(shop: Shop, number: signal.Signals, code: int) -> None:
    demo = shop.start("demo", "--quick")
    assert demo.stdout is not None
    seen = ""
    while " work " not in seen:
        line = demo.stdout.readline()
        assert line, seen
        seen += line
    demo.send_signal(number)
    rest, _ = demo.communicate()
    assert demo.returncode == code, seen + rest
    assert_nobody_left(seen)


@pytest.mark.parametrize("lines", [1, *thorough_cases(8)])
def test_the_demo_exits_silently_when_its_output_pipe_is_closed(shop: Shop, lines: int) -> None:
    complaints = shop.files / "complaints"
    with complaints.open("wb") as stderr:
        demo = subprocess.Popen(
            [sys.executable, MANAGE, "demo", "--quick"],
            stdout=subprocess.PIPE,
            stderr=stderr,
            text=True,
            env=shop.environ({}),
        )
    assert demo.stdout is not None
    seen = "".join(demo.stdout.readline() for _ in range(lines))
    demo.stdout.close()
    assert demo.wait() == 141
    assert complaints.read_text() == ""
    if lines > 1:
        assert_nobody_left(seen)
