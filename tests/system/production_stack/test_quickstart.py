"""The README and the Quickstart work in an empty folder, and print the output that they show."""

import os
import re
import shlex
import signal
from contextlib import closing
from http.cookiejar import CookieJar
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, build_opener

import pytest

from tests.docs.blocks import BLOCKS, NOT_RUN, commands, commands_to_run
from tests.docs.project_files import PROGRAMS, PYTHONPATH, write_file
from tests.system.production_stack.processes import Process, free_port

pytestmark = pytest.mark.rotating

PASSWORD = "only for this test"
# Replaces the pause in which the reader kills the worker, so that the test does not depend on timing.
SLEEP_UNTIL_KILLED = 'while not __import__("os").path.exists("killed"): print("Pausing"); time.sleep(0.05)'
EXISTING_SETTINGS = """# mysite/settings.py (add at the end)
DATABASES = {"default": {"ENGINE": "django_durable.contrib.embedded", "NAME": "shop"}}
INSTALLED_APPS += ["django_durable", "shop"]
"""
FRAUD_CHECK = """
@step
def check_fraud(order_id): ...
"""


class Reader:
    """Does what a page says. The lease and the pauses are shorter, and the web server has a free port."""

    def __init__(self, page, folder):
        self.blocks = iter([block for block in BLOCKS if block.page == page])
        self.folder = folder
        self.port = free_port()
        self.browser = build_opener(HTTPCookieProcessor(CookieJar()), ProxyHandler({}))
        self.processes = []
        self.environment = os.environ | {
            "DJANGO_SUPERUSER_PASSWORD": PASSWORD,
            "PYTHONPATH": PYTHONPATH,
            "PYTHONUNBUFFERED": "1",
        }
        del self.environment["DJANGO_SETTINGS_MODULE"]

    def follow(self):
        """Follow the page up to its next block of output, and return that block as a pattern."""
        for block in self.blocks:
            if block.language == "text":
                lines = [".*".join(map(re.escape, line.split("…"))) for line in block.text.splitlines()]
                return r"(?s:.*)".join(lines)
            if block.language == "sh":
                for command in commands(block.text):
                    self.type(command)
            else:
                self.write(block.text)
        raise AssertionError("The page shows no more output.")

    def sees_in_terminal(self):
        pattern = self.follow()
        return self.processes[-1].says(pattern)

    def write(self, code):
        if "DATABASES" in code:
            code += "DURABLE = {'LEASE': 5}\n"
        code = re.sub(r"time\.sleep\(\d+\)", SLEEP_UNTIL_KILLED, code)
        write_file(self.folder, code.replace("every=10", "every=1"))

    def type(self, command, exit_code=0):
        if command in NOT_RUN:
            return
        if command == "kill -9 $!":
            self.processes[-1].says("Pausing")  # Only now is the previous step certain to be recorded.
            self.processes[-1].send(signal.SIGKILL)
            (self.folder / "killed").touch()
            return
        words = shlex.split(command.removesuffix(" &"))
        variables = dict([words.pop(0).split("=")]) if "=" in words[0] else {}
        program, *arguments = words
        if "runserver" in arguments:
            arguments += [str(self.port), "--noreload"]
        elif "createsuperuser" in arguments:
            arguments += ["--noinput", "--username=ada", "--email="]
        log = self.folder / f"process-{len(self.processes)}.log"
        process = Process(
            [*PROGRAMS[program], *arguments], log, cwd=self.folder, env=self.environment | variables
        )
        self.processes.append(process)
        if "runserver" in arguments:
            process.listens(self.port)
        elif "run_queues" not in arguments or "--burst" in arguments:
            assert process.wait() == exit_code, process.output

    def open(self, path, **form):
        """Return a page of the site, after submitting its form if fields are given."""
        data = None
        if form:
            token = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', self.open(path))[1]
            data = urlencode({**form, "csrfmiddlewaretoken": token}).encode()
        with self.browser.open(f"http://127.0.0.1:{self.port}{path}", data) as response:
            return response.read().decode()

    def close(self):
        for process in self.processes:
            process.kill()
            print(f"--- {process.arguments[2:]}\n{process.output}")


@pytest.fixture
def read(cleanup, tmp_path):
    return lambda page: cleanup.enter_context(closing(Reader(page, tmp_path)))


def test_the_test_of_the_readme_fails_after_a_step_is_added(read):
    reader = read("README.md")
    for command in commands_to_run("docs/quickstart.md")[:2]:  # a new project with an app
        reader.type(command)
    reader.write(EXISTING_SETTINGS)
    failure = reader.follow()

    workflows = reader.folder / "shop/workflows.py"
    code = workflows.read_text().replace("    charge(", "    check_fraud(order_id)\n    charge(")
    workflows.write_text(code + FRAUD_CHECK)
    reader.type("python manage.py test", exit_code=1)
    assert re.search(failure, reader.processes[-1].output)
    assert list(reader.blocks) == []


def test_each_step_of_the_quickstart_does_what_the_page_says(read):
    reader = read("docs/quickstart.md")
    reader.sees_in_terminal()  # the task

    assert re.search(reader.follow(), reader.open("/", item="Teapot"))
    reader.sees_in_terminal()  # why the run is waiting

    reader.sees_in_terminal()  # the first worker
    reader.sees_in_terminal()  # the recovery, which may be logged after the run has resumed
    successor = reader.sees_in_terminal()
    assert "Charged" not in successor.output
    assert re.search(reader.follow(), reader.open("/"))
    successor.send(signal.SIGINT)
    assert successor.wait() == 0

    reader.sees_in_terminal()  # an account, and the tests
    reader.open("/admin/login/?next=/admin/durable/", username="ada", password=PASSWORD)
    run = reader.open("/admin/durable/workflowstatus/order-1/change/")
    assert re.search(r"(?s)charge.*pack.*ship", run)

    reader.sees_in_terminal()  # the schedule
    assert list(reader.blocks) == []
