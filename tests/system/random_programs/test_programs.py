"""Random programs neither repeat nor lose work, and one retry heals them. See `__init__.py` for options."""

import logging

import pytest

from django_durable.models import Queue
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.shrinking import choose_programs
from tests.support.sizes import draw_seeds
from tests.system.random_programs.grammar import generate
from tests.system.random_programs.trials import Trials
from tests.system.random_programs.workflows import TASKS

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

ONCE_FAILED = (1045, 2228, 2937, 3061)  # seeds
MANY = draw_seeds([*range(15, 50), *ONCE_FAILED], thorough=300)
PER_TEST = 100  # programs


@pytest.fixture
def trials(tmp_path, settings, caplog):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 1000}
    settings.TASKS = TASKS
    for logger in ("django_durable", "django.tasks", "asyncio"):
        caplog.set_level(logging.CRITICAL, logger)  # The programs fail on purpose, thousands of times.
    Queue.objects.get_or_create(name="default")
    worker = BackgroundWorker(poll_interval=0.05, no_scheduler=True)
    worker.start()
    yield Trials(tmp_path)
    worker.stop()


def check(trials, seeds):
    trials.check(choose_programs(generate, seeds, "PROGRAM_SEEDS", trials.variable))
    retries = [count for count in trials.retries if count]
    print(f"{len(retries)} programs were retried, {len(retries) - retries.count(1)} of them more than once.")


def test_a_few_programs_end_as_predicted(trials):
    check(trials, range(15))


@pytest.mark.timeout(900)
@pytest.mark.parametrize("first", range(0, len(MANY), PER_TEST))
def test_many_programs_end_as_predicted(trials, first):
    check(trials, MANY[first : first + PER_TEST])
