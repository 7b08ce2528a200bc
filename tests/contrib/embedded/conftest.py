"""A new project that uses the embedded server, with no PostgreSQL on its path."""

import fcntl
import os
import subprocess
import sys
from textwrap import dedent

import pytest

from tests.docs.project_files import PYTHONPATH
from tests.system.production_stack.processes import Process, until

SETTINGS = """
from pathlib import Path

BASE_DIR = Path(__file__).parent.parent
DATABASES = {"default": {"ENGINE": "django_durable.contrib.embedded", "NAME": "shop"}}
SECRET_KEY = "for tests only"
INSTALLED_APPS = []
"""
# Answers each line of SQL on a new connection, as a web server would.
SESSION = """
import sys
from django.db import connection

for number, line in enumerate(sys.stdin):
    with connection.cursor() as cursor:
        cursor.execute(line)
        print(f"{number}: {cursor.fetchone()[0]};")
    connection.close()
"""


class Session:
    def __init__(self, process):
        self.process = process
        self.count = 0

    def ask(self, query):
        self.process.popen.stdin.write(f"{query}\n".encode())
        self.process.popen.stdin.flush()
        self.process.says(f"{self.count}: .*;")
        self.count += 1
        return self.process.output.rpartition(": ")[2].strip(";\n")


class Project:
    def __init__(self, folder):
        self.folder = folder
        self.processes = []
        self.environment = {"PATH": "/nowhere", "PYTHONUNBUFFERED": "1"}
        self.configure(SETTINGS)

    @property
    def data(self):
        (data,) = self.folder.glob(".devdb/pg??")
        return data

    @property
    def server_pid(self):
        return int((self.data / "postmaster.pid").read_text().split()[0])

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as file:
            file.write(dedent(text) + "\n")

    def configure(self, text):
        self.write("mysite/settings.py", text)

    def python(self, *arguments, **options):
        environment = self.environment | {
            "DJANGO_SETTINGS_MODULE": "mysite.settings",
            "PYTHONPATH": os.pathsep.join([str(self.folder), PYTHONPATH]),
        }
        log = self.folder.parent / f"process-{len(self.processes)}.log"
        options.setdefault("cwd", self.folder)
        process = Process([sys.executable, "-S", *arguments], log, env=environment, **options)
        self.processes.append(process)
        return process

    def start(self, *arguments, **options):
        return self.python("-m", "django", *arguments, **options)

    def manage(self, *arguments, exit_code=0, **options):
        process = self.start(*arguments, **options)
        assert process.wait() == exit_code, process.output
        return process.output.strip()

    def sql(self, query, database="default", **options):
        return self.manage("dbshell", f"--database={database}", "--", "-XAtc", query, **options)

    def open_session(self):
        return Session(self.python("-c", SESSION, stdin=subprocess.PIPE))

    def is_stopped(self):
        for path in self.folder.rglob("server.lock"):
            with path.open() as lock:
                try:
                    fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
                except BlockingIOError:
                    return False
        return True

    def stop(self):
        for process in self.processes:
            process.kill()
            if process.popen.stdin:
                process.popen.stdin.close()
        until(self.is_stopped)


@pytest.fixture
def project(tmp_path):
    project = Project(tmp_path / """Ada's "shop", in a $folder with a long name é""")
    yield project
    project.stop()
