"""Workers with different declarations start in any order, and only `migrate` changes a declared limit."""

import json
import os
import signal

import pytest
from django.core.management.sql import emit_post_migrate_signal

from django_durable.models import Executor, Limit, Queue
from tests.admin.rendered_forms import RenderedForm, list_messages
from tests.support.waiting import until

pytestmark = pytest.mark.slow


def declare(concurrency):
    return {"QUEUES": {"mail": {"concurrency": concurrency}}, "LIMITS": {"api": {"concurrency": concurrency}}}


def read_limits():
    return Queue.objects.get(name="mail").concurrency, Limit.objects.get(key="api").max_running


@pytest.fixture
def migrate(settings):
    def migrate(declarations):
        before, settings.DURABLE = getattr(settings, "DURABLE", {}), declarations
        emit_post_migrate_signal(verbosity=0, interactive=False, db="default", plan=[])
        settings.DURABLE = before

    return migrate


def test_the_worker_of_another_service_leaves_a_declared_limit_read_only(start, admin_client):
    start(DURABLE_DECLARATIONS=json.dumps(declare(4))).says("Created the declared limit 'api'").executor()
    start().executor()
    for page, field in (("queue/mail", "concurrency"), ("limit/api", "max_running")):
        form = RenderedForm(admin_client, f"/admin/durable/{page}/change/")
        assert field not in form.values
        form.save(**{field: 1})
        assert "Nothing was changed. These limits are declared" in list_messages(form.response)[0][1]
    assert read_limits() == (4, 4)


@pytest.mark.parametrize("newer", [1, 9])
def test_the_replacement_of_a_preloaded_process_does_not_restore_its_limits(start, migrate, newer):
    migrate(declare(4))
    worker = start("--processes=2", "--preload", DURABLE_DECLARATIONS=json.dumps(declare(4)))
    until(lambda: Executor.objects.count() == 2)
    first = list(Executor.objects.values_list("pid", flat=True))
    migrate(declare(newer))
    os.kill(first[0], signal.SIGKILL)
    until(Executor.objects.exclude(pid__in=first).exists)
    assert read_limits() == (newer, newer)
    worker.says(f"run `manage.py migrate` to change concurrency from {newer} to 4")
    assert worker.stop() == 0
