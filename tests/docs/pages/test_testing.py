from __future__ import annotations

import unittest


def test_the_tests_of_the_page_pass(load_page):
    load_page("guides/testing.md")
    from shop import tests

    # The cases run one by one, in this test's transaction: their class-level teardown closes the connection.
    cases = [case for suite in unittest.defaultTestLoader.loadTestsFromModule(tests) for case in suite]
    result = unittest.TestResult()
    for case in cases:
        case(result)
    assert (result.errors, result.failures, result.testsRun) == ([], [], 7)
