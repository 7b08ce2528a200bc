"""Restoring a run's context validates the stored language, and hooks see only the job's queries."""

import re
from typing import ClassVar

import pytest
from django.contrib.auth.models import Group, User
from django.db import connection
from django.utils import translation

from django_durable import recv, step, workflow
from django_durable.models import WorkflowStatus
from django_durable.testing import drain


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("stored", "active"), [("pt-br", "pt-br"), ("../../elsewhere", "en-us"), (["de"], "en-us")]
)
def test_a_stored_language_is_used_only_if_it_is_a_language_code(stored, active):
    @workflow(name="language")
    def language():
        return translation.get_language()

    run = language.enqueue()
    WorkflowStatus.objects.filter(pk=run.id).update(headers={"language": stored})
    drain()

    assert run.result() == active


class WatchQueries:
    seen: ClassVar[list[str]] = []

    def capture(self):
        return True

    def restored(self, value):
        User.objects.exists()
        return connection.execute_wrapper(self.watch)

    def watch(self, execute, sql, *rest):
        self.seen.append(sql)
        return execute(sql, *rest)


@pytest.mark.django_db
def test_a_query_wrapper_installed_by_a_context_hook_sees_user_queries_but_not_internal_ones(
    settings, caplog
):
    settings.DURABLE = {"CONTEXT": [f"{__name__}.WatchQueries"]}

    @step(atomic=True)
    def greet(user):
        return user.username, Group.objects.count()

    @workflow
    def welcome(user):
        return greet(user), recv(timeout=0)

    run = welcome.enqueue(User.objects.create(username="ada"))
    drain()
    assert run.status == "SUCCESS"
    # The first query checks that the user exists. A wrapper may have to direct it to the right tenant.
    tables = [re.findall(r'FROM "(\w+)"', sql) for sql in WatchQueries.seen]
    assert tables == [["auth_user"], ["auth_user"], ["auth_group"]]
    assert "outside of a step" not in caplog.text
