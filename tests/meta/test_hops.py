"""A call passes few files between its public function and its statement, and no file twice."""

from __future__ import annotations

import sys
from itertools import groupby
from types import FrameType
from typing import Any

import pytest

from django_durable import control
from tests.meta.tree import ROOT
from tests.testapp.workflows import echo

PACKAGE = f"{ROOT}/django_durable/"


def files_to(statement: str, call: Any) -> list[str]:
    """The files of the package that the call goes through until the statement is sent."""
    found: list[str] = []

    def record_stack(frame: FrameType | None, event: str, _: object) -> None:
        if not found and event == "call" and frame.f_locals.get("name") == statement:
            while frame is not None:
                found.append(frame.f_code.co_filename)
                frame = frame.f_back

    sys.setprofile(record_stack)
    try:
        call()
    finally:
        sys.setprofile(None)
    return [file.removeprefix(PACKAGE) for file, _ in groupby(reversed(found)) if file.startswith(PACKAGE)]


@pytest.mark.django_db
def test_an_enqueue_reaches_its_insert_through_few_files_and_returns_to_none():
    files = files_to("insert_run", lambda: echo.enqueue(1))
    assert 2 < len(files) <= 8
    assert len(files) == len(set(files)), files


@pytest.mark.django_db
def test_a_cancel_reaches_its_update_through_few_files_and_returns_to_none():
    run = echo.enqueue(1)
    files = files_to("update_cancelled", lambda: control.cancel(run))
    assert 2 < len(files) <= 6, files
    assert len(files) == len(set(files)), files
