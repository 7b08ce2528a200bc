"""The settings and tasks of the Celery benchmark. With BENCH_REDIS, Redis is the broker and the backend."""

import json
import os
import time
from pathlib import Path

from celery import Celery
from django.apps import apps
from django.core.mail import send_mail
from django.template.loader import render_to_string

ADAPTER = "django_durable.contrib.celery"
LOAD, REDIS = os.environ["BENCH_LOAD"], os.environ["BENCH_REDIS"]
IS_NATIVE = LOAD.startswith("native") and not REDIS
LOG = Path(os.environ["BENCH_FOLDER"], "log")  # has a line for each task that has run
LINE_LENGTH = 32
RECEIPT = """
<p>Dear {{ customer.name|title }}, here is your order of {% now "DATE_FORMAT" %}.</p>
<ul>{% for price in prices %}<li>Item {{ forloop.counter }}: {{ price|floatformat:2 }}</li>{% endfor %}</ul>
"""
LOADER = ("django.template.loaders.locmem.Loader", {"receipt.html": RECEIPT})

DATABASES = {"default": json.loads(os.environ["BENCH_DATABASE"]) | {"CONN_MAX_AGE": 600}}
EMAIL_BACKEND = "django.core.mail.backends.dummy.EmailBackend"
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes"]
SECRET_KEY = "for benchmarks only"
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "OPTIONS": {"loaders": [("django.template.loaders.cached.Loader", [LOADER])]},
    }
]
TIME_ZONE = "UTC"

CELERY_WORKER_POOL = "threads" if LOAD == "threads" else "prefork"
if REDIS:
    CELERY_BROKER_URL = REDIS
elif IS_NATIVE:
    INSTALLED_APPS += ["django_durable", "tests.benchmarks.native_tasks"]
    TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
else:
    INSTALLED_APPS += ["django_durable", ADAPTER]
    CELERY_BROKER_TRANSPORT = f"{ADAPTER}.transport:Transport"
if LOAD in ("results", "chain", "chord", "get"):
    CELERY_RESULT_BACKEND = REDIS or f"{ADAPTER}.results:Backend"
if LOAD in ("limit", "mail"):
    CELERY_TASK_TIME_LIMIT = 300

app = Celery("benchmark")
app.config_from_object("django.conf:settings", namespace="CELERY")
app.conf["CELERY_DB_REUSE_MAX"] = 1_000_000  # Otherwise Celery opens a database connection for each task.


def log(number, path=LOG):
    """Record that this task has run, and return the number of the next."""
    with open(path, "ab", buffering=0) as file:
        file.write(f"{number} {time.monotonic():.6f}\n".rjust(LINE_LENGTH).encode())
    return number + 1


def get_customers():
    return apps.get_model("auth.Group").objects


def wait_at(gate):
    log(0, gate)
    while os.path.exists(gate):
        time.sleep(0.01)


def load_customer(number):
    get_customers().get(pk=1)
    return log(number)


@app.task(ignore_result=True)
def block(gate):
    wait_at(gate)


@app.task
def query(number):
    return load_customer(number)


@app.task
def mail(number):
    html = render_to_string("receipt.html", {"customer": get_customers().get(pk=1), "prices": range(5)})
    send_mail("Your order", "Thank you.", "shop@example.com", ["customer@example.com"], html_message=html)
    return log(number)


@app.task
def cpu(number):
    sum(each * each % 7 for each in range(170_000))
    return log(number)


@app.task
def collect(values, first, number):
    assert values == list(range(first + 1, number + 1)), values
    return log(number)
