"""Programs that a test starts, and a small Django project to start them in."""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
from contextlib import suppress
from functools import partial
from pathlib import Path
from textwrap import dedent

from tests.support import waiting
from tests.support.sizes import IS_NIGHTLY
from tests.support.warm_start import WarmProcess

TIMEOUT = 120  # seconds; only a failing test waits that long
REPOSITORY = Path(__file__).parents[3]
SETTINGS = """
import os

from example_project.database import database

DATABASES = {"default": database(os.environ["DATABASE_URL"])}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DURABLE = {"POLL_INTERVAL": 0.2}
INSTALLED_APPS = ["django_durable", "app"]
ALLOWED_HOSTS = ["127.0.0.1"]
SECRET_KEY = "for tests only"
TIME_ZONE = "UTC"
"""

# Ports below the ephemeral range, which no outgoing connection can take. Each process of xdist has its own.
_tester = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
_ports = iter(sorted(range(15000 + _tester % 16, 32000, 16), key=lambda _: os.urandom(4)))


until = partial(waiting.until, seconds=TIMEOUT, interval=0.05)  # Whole servers take longer than threads.


def find_program(name):
    path = os.pathsep.join([str(Path(sys.executable).parent), *os.get_exec_path(), "/usr/sbin"])
    found = shutil.which(name, path=path)
    assert found, f"These tests need {name}. Install it, or on Debian run: .ci/install-programs {sys.prefix}"
    return found


def free_port():
    """Return an unused port that no other test gets."""
    for port in _ports:
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    raise AssertionError("There are no free ports left.")


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Process:
    """A program in its own process group, with its output in a file."""

    def __init__(self, arguments, log, **options):
        self.arguments = [str(argument) for argument in arguments]
        self.log = log
        self.popen = self._start(**options)
        self.pid = self.popen.pid

    def _start(self, stdin=subprocess.DEVNULL, **options):
        with self.log.open("ab") as output:
            return subprocess.Popen(
                self.arguments,
                stdin=stdin,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                **options,
            )

    @property
    def output(self):
        return self.log.read_text(errors="replace")

    @property
    def is_running(self):
        return self.popen.poll() is None

    def until(self, condition, seconds=TIMEOUT):
        """Wait for a condition, but fail at once if the program exits first."""

        def check():
            was_running = self.is_running
            result = condition()
            assert result or was_running, f"{self.arguments} exited:\n{self.output}"
            return result

        return until(check, seconds=seconds)

    def says(self, pattern):
        """Wait until the output matches a regular expression."""
        self.until(lambda: re.search(pattern, self.output))
        return self

    def listens(self, port):
        self.until(lambda: is_listening(port))
        return self

    def send(self, number):
        self.popen.send_signal(number)

    def wait(self, seconds=TIMEOUT):
        return self.popen.wait(seconds)

    def stop(self):
        """Send SIGTERM and return the exit code."""
        self.send(signal.SIGTERM)
        return self.wait()

    def kill(self):
        """Kill the process group, including children that have outlived the program."""
        with suppress(ProcessLookupError):
            os.killpg(self.pid, signal.SIGKILL)
        self.popen.wait()


class ForkedPython(Process):
    """A Python process that is spared the imports of Django and psycopg, and of Celery if it uses that."""

    def _start(self, cwd, env):
        parent = "celery" if "CELERY" in (cwd / "settings.py").read_text() else "django"
        return WarmProcess(self.arguments[1:], env, self.log, cwd=cwd, parent=parent)


class Project:
    """A Django project in a temporary folder, with `settings.py` and an empty app called `app`.

    Its processes get `environment`, plus the keyword arguments of the method that starts them. Those that
    only run Django are forked, unless NIGHTLY is set or a keyword argument configures the interpreter.
    """

    def __init__(self, folder, database_url):
        self.folder = folder
        self.processes = []
        self.environment = {
            "DATABASE_URL": database_url,
            "DJANGO_SETTINGS_MODULE": "settings",
            "PYTHONPATH": os.pathsep.join(map(str, [folder, REPOSITORY, REPOSITORY / "example_project"])),
            "PYTHONUNBUFFERED": "1",
        }
        self.write("settings.py", SETTINGS)
        self.write("app/__init__.py", "")

    def write(self, name, source):
        """Append to a file of the project, creating it if necessary."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as file:
            print(dedent(source), file=file)

    def start(self, *arguments, **environment):
        """Start `python` with these arguments, such as `"-m", "gunicorn", "wsgi"`."""
        log = self.folder / f"process-{len(self.processes)}.log"
        env = os.environ | self.environment | environment
        runs_django = arguments[0] == "-c" or arguments[:2] == ("-m", "django")
        is_cold = IS_NIGHTLY or any(name.startswith("PYTHON") for name in environment)
        kind = ForkedPython if runs_django and not is_cold else Process
        self.processes.append(kind([sys.executable, *arguments], log, cwd=self.folder, env=env))
        return self.processes[-1]

    def worker(self, *arguments, **environment):
        return self.start("-m", "django", "run_queues", *arguments, **environment)

    def manage(self, *arguments, **environment):
        """Run a management command, which must succeed, and return its output."""
        return self._run("-m", "django", *arguments, **environment)

    def python(self, source, **environment):
        """Run code after `django.setup()`. It must succeed. Return its output."""
        return self._run("-c", f"import django; django.setup()\n{dedent(source)}", **environment)

    def close(self):
        """Kill every process and print its output, which pytest shows if the test has failed."""
        for process in self.processes:
            process.kill()
            print(f"--- {' '.join(process.arguments[1:])[:100]!r}\n{process.output}")

    def _run(self, *arguments, **environment):
        process = self.start(*arguments, **environment)
        assert process.wait() == 0, process.output
        return process.output
