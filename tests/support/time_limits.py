"""pytest hooks that fail a test which reaches its time limit, even if something catches the exception.

pytest-timeout raises it wherever the test happens to be. A workflow, for example, records it as its error.
"""

import signal
import traceback
from collections.abc import Generator
from types import FrameType

import pytest
from pytest_timeout import Settings

STACK_AT_LIMIT = pytest.StashKey[str]()


@pytest.hookimpl(wrapper=True)
def pytest_timeout_set_timer(item: pytest.Item, settings: Settings) -> Generator[None, object, object]:
    result = yield
    interrupt = signal.getsignal(signal.SIGALRM)

    def on_alarm(number: int, frame: FrameType | None) -> None:
        try:
            interrupt(number, frame)  # This returns if a debugger is active.
        except pytest.fail.Exception:
            item.stash.setdefault(STACK_AT_LIMIT, "".join(traceback.format_stack(frame)))
            signal.setitimer(signal.ITIMER_REAL, settings.timeout)  # The test may go on, and hang again.
            raise

    if callable(interrupt) and settings.method == "signal":
        signal.signal(signal.SIGALRM, on_alarm)
    return result


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if stack := item.stash.get(STACK_AT_LIMIT, ""):
        del item.stash[STACK_AT_LIMIT]
        report.sections.append(("Stack at the time limit", stack))
        if not report.failed:
            report.outcome = "failed"
            report.longrepr = "The test reached its time limit, but the exception was caught."
            vars(report).pop("wasxfail", None)  # Otherwise the failure wouldn't affect the exit status.
    return report
