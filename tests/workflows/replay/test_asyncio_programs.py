"""Random programs of plain asyncio take the same path in each replay. See `asyncio_trials.py` for options."""

import logging
import time
from functools import partial

import pytest

from django_durable.models import Queue
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.sizes import draw_seeds
from tests.workflows.replay.asyncio_trials import Trials, choose_programs

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
GLANCE = 0.02


def list_warnings(caplog):
    records = [record for record in caplog.records if record.levelno >= logging.WARNING]
    return [f"{vars(each).get('event')}: {each.getMessage()} {each.exc_text or ''}" for each in records]


@pytest.fixture
def in_worker(tmp_path, caplog):
    Queue.objects.get_or_create(name="default")
    worker = BackgroundWorker(poll_interval=0.05, no_scheduler=True)
    worker.start()
    yield Trials(tmp_path, partial(time.sleep, GLANCE), partial(list_warnings, caplog))
    worker.stop()


@pytest.fixture
def drained(tmp_path, caplog):
    return Trials(tmp_path, lambda: drain() or time.sleep(GLANCE), partial(list_warnings, caplog))


def test_a_few_programs_replay_exactly_in_a_worker(in_worker):
    in_worker.check(choose_programs(range(20, 30)))


def test_a_few_programs_replay_exactly_when_drained(drained):
    drained.check(choose_programs(range(12, 16)))


@pytest.mark.timeout(1800)
def test_many_programs_replay_exactly_in_a_worker(in_worker):
    in_worker.check(choose_programs(draw_seeds(range(100, 135), thorough=250)))


def test_many_programs_replay_exactly_when_drained(drained):
    drained.check(choose_programs(draw_seeds(range(3000, 3010), thorough=50)))
