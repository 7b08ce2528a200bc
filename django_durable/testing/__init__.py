"""Tools for testing a project's workflows. They work inside Django's plain TestCase.

Each tool is imported on first use, because pytest loads this package's plugin before the settings are
configured.
"""

lazy from django_durable.testing.assertions import (
    aassert_survives,
    assert_enqueued,
    assert_not_enqueued,
    assert_survives,
    enqueued,
)
lazy from django_durable.testing.clock import Clock, freeze, shift
lazy from django_durable.testing.draining import aadvance, adrain, advance, drain
lazy from django_durable.testing.eager_mode import eager
lazy from django_durable.testing.faults import crash_at, fail_step
lazy from django_durable.testing.saved_histories import assert_replays

__all__ = [
    "Clock",
    "aadvance",
    "aassert_survives",
    "adrain",
    "advance",
    "assert_enqueued",
    "assert_not_enqueued",
    "assert_replays",
    "assert_survives",
    "crash_at",
    "drain",
    "eager",
    "enqueued",
    "fail_step",
    "freeze",
    "shift",
]
