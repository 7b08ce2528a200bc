"""As on Celery, a task's connection is set up after `task_prerun`, where a project may choose its tenant."""

from contextlib import closing

import pytest

from tests.system.beside_celery.conftest import SETTINGS
from tests.system.production_stack.processes import Project

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

CODE = """
import threading

from celery.signals import task_prerun
from django.db import connection
from django.db.backends.signals import connection_created

from tests.system.beside_celery.tasks import app

current = threading.local()

@task_prerun.connect
def choose_tenant(args, **kwargs):
    current.tenant = args[0]

def select_schema(connection, **kwargs):
    if hasattr(current, "tenant"):
        connection.cursor().execute(f"SET search_path TO {current.tenant}, public")

connection_created.connect(select_schema)

@app.task
def show(tenant):
    with connection.cursor() as cursor:
        cursor.execute("SHOW search_path")
        print(tenant, "uses", cursor.fetchone()[0])
"""


@pytest.mark.parametrize(
    ("pool", "options"), [("prefork", {}), ("threads", {}), ("threads", {"pool": {"max_size": 20}})]
)
def test_a_task_uses_the_tenant_schema_selected_by_its_task_prerun_receivers(
    project, server, tmp_path, pool, options
):
    with closing(Project(tmp_path, server.url())) as shop:
        shop.write("settings.py", SETTINGS)
        shop.write("settings.py", f"CELERY_WORKER_POOL = {pool!r}")
        shop.write("settings.py", f"DATABASES['default']['OPTIONS'] = {options}")
        shop.write("app/__init__.py", CODE)
        shop.environment["NOTES"] = str(tmp_path)
        shop.python("import app; app.show.delay('north'); app.show.delay('south')")
        output = shop.manage("run_queues", "--burst", "--slots=1")
    assert "north uses north, public" in output
    assert "south uses south, public" in output
