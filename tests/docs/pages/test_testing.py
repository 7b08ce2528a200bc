from __future__ import annotations

import unittest

import pytest
from django.db import transaction
from django.test import TestCase

from django_durable import step, workflow
from django_durable.testing import drain


def test_the_tests_of_the_page_pass(load_page):
    load_page("guides/testing.md")
    from shop import tests

    # The cases run one by one, in this test's transaction: their class-level teardown closes the connection.
    cases = [case for suite in unittest.defaultTestLoader.loadTestsFromModule(tests) for case in suite]
    result = unittest.TestResult()
    for case in cases:
        case(result)
    assert (result.errors, result.failures, result.testsRun) == ([], [], 6)


@pytest.mark.django_db
def test_commit_callbacks_of_a_step_run_only_when_they_are_captured():
    called = []

    @step
    def register():
        transaction.on_commit(lambda: called.append(True))

    @workflow
    def job():
        register()

    job.enqueue()
    with TestCase.captureOnCommitCallbacks(execute=True):
        drain()
        assert called == []
    assert called == [True]
