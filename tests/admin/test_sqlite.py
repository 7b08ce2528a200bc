"""On SQLite, tasks have the limits that the manual lists, and the admin explains why it has no runs."""

from contextlib import closing

import pytest

from tests.system.production_stack.processes import Project

pytestmark = [pytest.mark.slow, pytest.mark.rotating("sqlite")]

ENGINE = "django_durable.contrib.embedded"
SETTINGS = """
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}}
TASKS = {"default": {"BACKEND": os.environ.get("BACKEND", "django_durable.tasks.ImmediateBackend")}}
INSTALLED_APPS += [f"django.contrib.{app}" for app in "admin auth contenttypes messages sessions".split()]
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
]
TEMPLATES = [{
    "BACKEND": "django.template.backends.django.DjangoTemplates",
    "APP_DIRS": True,
    "OPTIONS": {"context_processors": [
        "django.template.context_processors.request",
        "django.contrib.auth.context_processors.auth",
        "django.contrib.messages.context_processors.messages",
    ]},
}]
ALLOWED_HOSTS = ["testserver"]
ROOT_URLCONF = "urls"
STATIC_URL = "/static/"
"""
MODELS = """
from django.db import models
from django_durable import Runs

class Order(models.Model):
    runs = Runs()
"""
CODE = """
from django_durable import workflow
from django_durable.tasks import task

@workflow(name="archive")
def archive(selection): ...

@task(max_attempts=3, unique=True, schedulable=True)
def greet():
    print("hello")
    raise LookupError
"""
URLS = """
from django.contrib import admin
from django.urls import path
from django_durable.admin import RunsPanel, batch_action
from app.models import Order
from app.workflows import archive

@admin.register(Order)
class OrderAdmin(RunsPanel, admin.ModelAdmin):
    actions = [batch_action(archive)]

urlpatterns = [path("admin/", admin.site.urls)]
"""
LOGGED_IN = """
from django.contrib.auth.models import User
from django.test import Client

client = Client()
client.force_login(User.objects.get_or_create(username="ann", is_staff=True, is_superuser=True)[0])
"""


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    with closing(Project(tmp_path_factory.mktemp("project"), "postgresql:///unused")) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/models.py", MODELS)
        project.write("app/workflows.py", CODE)
        project.write("urls.py", URLS)
        project.write("logged_in.py", LOGGED_IN)
        project.manage("migrate", "--run-syncdb")
        yield project


def test_every_page_recommends_the_embedded_server_but_only_to_staff(project):
    output = project.python(f"""
        import re
        from django.contrib import admin
        from logged_in import Client, client

        routes = ["durable/"] + [
            f"{{model.pattern}}{{page.pattern}}"
            for model in admin.site.get_urls() if str(model.pattern).startswith("durable")
            for page in model.url_patterns
        ]
        for route in routes:
            url = "/admin/" + re.sub("<.+?>", "1", route)
            for request in (client.get, client.post):
                assert {ENGINE!r} in request(url, follow=True).text, url
            assert "login" in Client().get(url).url
            print(url)
    """)
    assert "/admin/durable/workflowstatus/1/change/" in output


def test_the_projects_own_pages_work_and_their_helpers_explain(project):
    output = project.python(f"""
        from app.models import Order
        from logged_in import client

        Order.objects.create(pk=1)
        print({ENGINE!r} in client.get("/admin/app/order/1/change/").text)
        action = dict(action="archive", _selected_action=1)
        print({ENGINE!r} in client.post("/admin/app/order/", action, follow=True).text)
        client.post("/admin/app/order/1/delete/", dict(post="yes"))
        print(Order.objects.count())
    """)
    assert output.split() == ["True", "True", "0"]


def test_enqueueing_a_workflow_recommends_the_embedded_server_and_not_the_backend_in_use(project):
    process = project.start("-m", "django", "shell", "-c", "from app.workflows import *; archive.enqueue(1)")
    assert process.wait() == 1
    assert ENGINE in process.output
    assert "ImmediateBackend" not in process.output


def test_the_system_check_names_both_remedies(project):
    process = project.start("-m", "django", "check", BACKEND="django_durable.tasks.DurableBackend")
    assert process.wait() == 1
    assert all(text in process.output for text in ("durable.E001", ENGINE, "ImmediateBackend"))


def test_tasks_run_at_once_with_the_limits_that_the_manual_lists(project):
    output = project.python("""
        from django.core.exceptions import ImproperlyConfigured
        from django.db import transaction
        from django.utils.timezone import now
        from django_durable import schedules
        from pytest import raises
        from app.workflows import greet

        with transaction.atomic():
            greet.enqueue()
            result = greet.enqueue()
            assert result.status == "FAILED"
        raises(Exception, lambda: greet.using(run_after=now()).enqueue()).match("run_after")
        raises(NotImplementedError, greet.get_result, result.id)
        raises(NotImplementedError, result.refresh)
        raises(ImproperlyConfigured, schedules.set, "daily", greet, every=60)
        raises(ImproperlyConfigured, schedules.delete, "daily")
    """)
    assert output.splitlines().count("hello") == 2
    project.manage("dumpdata", "-e", "durable")
