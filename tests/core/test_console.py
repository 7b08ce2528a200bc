"""The worker's console writes routine lines together, and loses none."""

from __future__ import annotations

import logging
import threading
from logging.handlers import BufferingHandler

import pytest

from django_durable.core.console import ATOMIC_WRITE, Console, writing_lines_together


class Writes(list):
    """A stream that keeps each write apart."""

    write = list.append


@pytest.fixture
def writes():
    return Writes()


@pytest.fixture
def logger(writes):
    logger = logging.Logger("shop")
    logger.addHandler(Console(writes))
    return logger


def test_lines_are_written_together_even_if_the_block_raises(logger, writes):
    with pytest.raises(LookupError), writing_lines_together():  # noqa: PT012
        logger.info("one")
        logger.info("two")
        raise LookupError
    logger.info("three")
    assert writes == ["one\ntwo\n", "three\n"]


def test_another_handler_gets_each_record_at_once(logger):
    logger.addHandler(other := BufferingHandler(10))
    with writing_lines_together():
        logger.info("one")
        assert [record.msg for record in other.buffer] == ["one"]


def test_a_warning_is_written_at_once_after_the_earlier_lines(logger, writes):
    with writing_lines_together():
        logger.info("one")
        logger.warning("two")
        assert writes == ["one\ntwo\n"]


def test_the_lines_of_another_thread_are_not_held_back(logger, writes):
    with writing_lines_together():
        thread = threading.Thread(target=logger.info, args=["one"])
        thread.start()
        thread.join()
        assert writes == ["one\n"]


def test_no_write_is_so_large_that_a_pipe_could_split_it(logger, writes):
    lines = [f"{number} {'ü' * 50}" for number in range(200)]
    with writing_lines_together():
        for line in lines:
            logger.info(line)
    assert "".join(writes).splitlines() == lines
    assert len(writes) < 10
    assert all(len(each.encode()) <= ATOMIC_WRITE and each.endswith("\n") for each in writes)


def test_a_record_that_cannot_be_formatted_does_not_affect_the_others(logger, writes, capsys):
    with writing_lines_together():
        logger.info("one")
        logger.info("%d", "two")
        logger.info("three")
    assert writes == ["one\nthree\n"]
    assert "Logging error" in capsys.readouterr().err
