"""Source code to add to the temporary projects of tests/system/production_stack."""

SETTINGS = """
INSTALLED_APPS += ["django_durable.contrib.celery"]
CELERY_BROKER_URL = "memory://"
if not os.environ.get("IS_OFF"):
    CELERY_BROKER_TRANSPORT = "django_durable.contrib.celery.transport:Transport"
    CELERY_RESULT_BACKEND = "django_durable.contrib.celery.results:Backend"
    CELERY_WORKER_POOL = "prefork"
"""
APP = """
from celery import Celery

app = Celery("shop")
app.config_from_object("django.conf:settings", namespace="CELERY")
app.autodiscover_tasks()
"""
TASKS = """
from celery import shared_task

@shared_task(name="say")
def say(text):
    print("said", text)
    return text
"""
WORKFLOWS = """
    from django_durable import workflow

    @workflow(name="app.nothing")
    def nothing():
        pass
"""


def add_celery(project):
    project.write("settings.py", SETTINGS)
    project.write("app/__init__.py", APP)
    project.write("app/tasks.py", TASKS)
    return project
