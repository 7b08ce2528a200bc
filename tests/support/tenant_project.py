"""The source code of a project with django-tenants, and a way to run scripts in it."""

import json

SETTINGS = """
TENANT_APPS = ["shop"]
DATABASES["default"]["ENGINE"] = "django_tenants.postgresql_backend"
DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
INSTALLED_APPS = ["django_tenants", "django.contrib.contenttypes", "django_durable", "app", "shop"]
TENANT_MODEL, TENANT_DOMAIN_MODEL = "app.Client", "app.Domain"
TENANT_LIMIT_SET_CALLS = "LIMIT_SET_CALLS" in os.environ
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
SHARED_APPS = INSTALLED_APPS  # With a table in the public schema too, a query in the wrong one succeeds.
DURABLE = {"CONTEXT": [*os.environ.get("HOOK", "").split(), "app.workflows.Counter"]}
"""
MODELS = """
from django.db import models
from django_tenants.models import DomainMixin, TenantMixin

class Client(TenantMixin): ...
class Domain(DomainMixin): ...
"""
NOTES = """
from django.db import models
from django_durable import Runs

class Note(models.Model):
    text = models.TextField()
    runs = Runs(on_delete="cancel")
"""
PRELUDE = """
import json
from django.core.management import call_command
from django_durable import control, retrieve
from django_durable.testing import drain
from app.workflows import *

def worker(*arguments):
    import subprocess, sys
    subprocess.run([sys.executable, "-m", "django", "run_queues", "--burst", *arguments], check=True)

def report(value):
    print(json.dumps(value))
"""


def run(project, source, **environment):
    """Run a script in the project and return what it reports."""
    return json.loads(project.python(PRELUDE + source, **environment).splitlines()[-1])
