"""Says which failed tests failed again when they were repeated.

Usage: python -m tests.meta.report_repeats SEED FIRST_REPORT SECOND_REPORT
"""

import sys
from pathlib import Path
from xml.etree import ElementTree


def read_tracebacks(report: str) -> dict[str, list[str]]:
    """Return the tracebacks of each test that ran. A test that passed has none."""
    tracebacks: dict[str, list[str]] = {}
    for case in ElementTree.parse(report).iter("testcase"):
        faults = [fault.text or "" for fault in case if fault.tag in ("failure", "error")]
        if faults or case.find("skipped") is None:
            # A test whose teardown fails too has a second entry.
            tracebacks.setdefault(f"{case.get('classname')}.{case.get('name')}", []).extend(faults)
    return tracebacks


def main(seed: str, first_report: str, second_report: str) -> None:
    # A test that kills its process leaves no report.
    repeats = read_tracebacks(second_report) if Path(second_report).exists() else {}
    for name, tracebacks in read_tracebacks(first_report).items():
        if not tracebacks:
            continue
        if name not in repeats:
            print(f"not repeated (SEED={seed}): {name}")
        elif repeats[name]:
            print(f"failed again (SEED={seed}): {name}")
        else:
            print(f"passed only on repeat (SEED={seed}): {name}", *tracebacks, sep="\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
