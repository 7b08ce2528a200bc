"""Both workers load a project once, and its tasks leave the same lines in its logs."""

from collections import Counter
from contextlib import closing

import pytest

from tests.stages import only_if_thorough
from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Process, Project, find_program, free_port

pytestmark = [pytest.mark.slow, only_if_thorough]

LOGGING = """
import django

ROOT_URLCONF = "urls"
CELERY_WORKER_HIJACK_ROOT_LOGGER = False
ADMINS = ["admin@example.com"]
EMAIL_BACKEND = "django.core.mail.backends.filebased.EmailBackend"
EMAIL_FILE_PATH = "mails"

class Login:
    password = "s3cret"

    def __repr__(self):
        return self.password

def mask(record):
    record.args = tuple("***" if isinstance(each, Login) else each for each in record.args)
    return record.msg != "noise"

LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {
        "task": {"()": "celery.app.log.TaskFormatter", "fmt": "%(task_id)s %(message)s", "use_color": False},
    },
    "handlers": {
        "file": {
            "class": "logging.FileHandler", "filename": "shop.log", "formatter": "task", "filters": [mask]
        },
        "audit": {"class": "logging.FileHandler", "filename": "audit.log"},
        "mail_admins": {
            "class": "django.utils.log.AdminEmailHandler", "formatter": "task", "filters": [mask]
        },
    },
    "loggers": {
        "shop": {"handlers": ["file"], "level": "INFO", "propagate": False},
        "audit": {"handlers": ["audit"], "level": "ERROR"},
        "alarm": {"handlers": ["mail_admins"]},
    },
}
"""
APPS = """
import os

from django.apps import AppConfig
from prometheus_client import start_http_server

class Shop(AppConfig):
    name = "app"

    def ready(self):
        if "PORT" in os.environ:
            with open("loads", "a") as file:
                print("loaded", file=file)
            start_http_server(int(os.environ["PORT"]), "127.0.0.1")
"""
URLS = """
import logging, time

from celery import current_task, signals

from app import app
from settings import Login

urlpatterns = []
RELEASE = "old"
audit = logging.getLogger("audit.orders")

class Audit(logging.Formatter):
    def format(self, record):
        return f"{current_task.request.id} {type(record.user).__name__}"

@signals.worker_process_init.connect
def set_up(**_):
    logging.getLogger("audit").setLevel("DEBUG")
    logging.getLogger("audit").handlers[0].setFormatter(Audit())

@app.task
def order():
    shop = logging.getLogger("shop")
    shop.info("signing in with %r", Login())
    shop.info("noise")
    shop.debug("hidden")
    audit.debug("ordered", extra={"user": Login()})
    try:
        raise LookupError("no stock")
    except LookupError:
        logging.getLogger("alarm").exception("refused %r", Login())
    time.sleep(1.1)  # The worker sends its levels at most once a second.
    return RELEASE
"""
CLIENT = """
from pathlib import Path
from urls import order

results = [order.apply_async(task_id=name).get(120) for name in ("first", "second")]
Path("results").write_text(" ".join(results))
"""


def observe(shop, command, greeting):
    shop.write("settings.py", SETTINGS + LOGGING)
    shop.write("app/__init__.py", "from tests.system.beside_celery.tasks import app")
    shop.write("app/apps.py", APPS)
    shop.write("urls.py", URLS)
    shop.environment |= {"NOTES": str(shop.folder), "C_FORCE_ROOT": "1"}
    worker = shop.start(*command.split(), PORT=str(free_port())).says(greeting)
    shop.write("urls.py", "RELEASE = 'new'")
    shop.python(CLIENT)
    assert worker.stop() == 0
    seen = {name: (shop.folder / name).read_text() for name in ("loads", "results", "shop.log", "audit.log")}
    mails = [line for file in shop.folder.glob("mails/*") for line in file.read_text().splitlines()]
    return seen | {
        "mails": Counter(line for line in mails if line.startswith(("Subject", "Exception Value", "first")))
    }


def test_the_adapter_loads_code_once_and_logs_the_same_lines_as_celery(project, server, tmp_path):
    with closing(Project(tmp_path / "theirs", server.url())) as shop:
        port = free_port()
        command = [find_program("redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", ""]
        redis = Process(command, shop.folder / "redis.log", cwd=shop.folder)
        shop.processes.append(redis)
        redis.listens(port)
        shop.environment["REDIS"] = f"redis://127.0.0.1:{port}"
        theirs = observe(shop, "-m celery --app app worker -c1 -lINFO --without-mingle", r" ready\.")
    with closing(Project(tmp_path / "ours", server.url())) as shop:
        ours = observe(shop, "-m django run_queues --slots=1 --format=json", '"event": "start"')
    assert ours == theirs
    assert ours["loads"] == "loaded\n"
    assert ours["results"] == "old old"
    assert ours["shop.log"] == "first signing in with '***'\nsecond signing in with '***'\n"
    assert ours["audit.log"] == "first Login\nsecond Login\n"
    assert ours["mails"]["first refused '***'"] == 1
    assert ours["mails"]["Subject: [Django] ERROR: refused '***'"] == 2
