"""`breakpoint()` in a real worker, with and without a terminal."""

import os
import pty
import select
import signal
import subprocess
import sys
import termios
from contextlib import closing

import pytest

from tests.stages import only_if_thorough
from tests.system.production_stack.processes import Project, until
from tests.system.production_stack.servers import Postgres

pytestmark = [pytest.mark.slow, only_if_thorough]

CODE = """
import pdb

from django_durable import step, workflow

@step
def charge(total):
    breakpoint()
    return total

@step
async def notify(total):
    breakpoint()
    return total

@step(isolated=True)
def render():
    breakpoint()

@workflow(name="fulfil")
def fulfil(total=1000):
    breakpoint()
    charge(2000)
    notify(3000)
    render()

@workflow(name="trace")
def trace():
    pdb.set_trace()
    return 1
"""
# Makes standard input the controlling terminal, as a shell does.
LOGIN = "import os, sys; os.login_tty(0); os.execv(sys.executable, [sys.executable, *sys.argv[1:]])"


@pytest.fixture(scope="module")
def server():
    with closing(Postgres()) as postgres:
        yield postgres.create()


@pytest.fixture
def project(server, tmp_path):
    with closing(Project(tmp_path, server.url())) as project:
        project.environment |= {"PYTHONBREAKPOINT": "", "TERM": "dumb"}
        project.write("settings.py", "DEBUG = True")
        project.write("app/workflows.py", CODE)
        server.query("TRUNCATE durable_workflow_status CASCADE")
        server.query("SELECT durable_enqueue('fulfil')")
        yield project


class Terminal:
    def __init__(self, project, *options):
        self.keyboard, self.device = pty.openpty()
        self.unread = b""
        self.worker = subprocess.Popen(
            [sys.executable, "-c", LOGIN, "-m", "django", "run_queues", *options],
            cwd=project.folder,
            env=os.environ | project.environment,
            stdin=self.device,
        )

    def expect(self, text):
        def is_shown():
            while select.select([self.keyboard], [], [], 0)[0]:
                self.unread += os.read(self.keyboard, 4096)
            return text in self.unread

        until(is_shown)
        self.unread = self.unread.partition(text)[2]

    def enter(self, command):
        self.expect(b"(Pdb)")
        os.write(self.keyboard, command + b"\n")

    def close(self):
        print(self.unread.decode())
        if self.worker.poll() is None:
            os.killpg(self.worker.pid, signal.SIGKILL)
        self.worker.wait()
        os.close(self.keyboard)
        os.close(self.device)


def test_breakpoints_in_workflows_and_steps_work_under_the_reloader(project):
    with closing(Terminal(project)) as terminal:
        for answer in (b"1001", b"2001", b"3001"):
            terminal.enter(b"p total + 1")
            terminal.expect(answer)
            terminal.enter(b"continue")
        terminal.expect(b"must not be isolated")
        terminal.expect(b"succeeded")


def test_the_terminal_stays_usable_after_an_autoreload_and_ctrl_c_in_pdb(project):
    with closing(Terminal(project, "--shutdown-timeout=0")) as terminal:
        terminal.expect(b"(Pdb)")
        project.write("app/workflows.py", "EDITED = 4000")
        terminal.enter(b"p EDITED + 1")
        terminal.expect(b"4001")
        terminal.expect(b"(Pdb)")
        os.write(terminal.keyboard, b"\x03")
        until(lambda: terminal.worker.poll() is not None)
        assert termios.tcgetattr(terminal.device)[3] & termios.ECHO


def test_a_worker_with_several_processes_skips_breakpoints_and_says_how_to_get_a_debugger_prompt(project):
    with closing(Terminal(project, "--processes=2")) as terminal:
        terminal.expect(b"without --processes")
        terminal.expect(b"succeeded")


def test_a_worker_without_a_terminal_skips_breakpoints_and_says_how_to_get_a_debugger_prompt(project, server):
    output = project.manage("run_queues", "--burst")
    assert output.count("in a terminal") == 4
    assert server.value("SELECT status FROM durable_workflow_status") == "SUCCESS"
