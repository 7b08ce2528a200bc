"""Fails if a test ran in none of the given JUnit reports, unless it was skipped for an accepted reason.

Usage, in the root of the repository: python -m tests.meta.check_skips REPORT...

A skip's reason is free text, and a missing library can be described in any words. So the reasons that are
accepted are listed here, and all others fail.
"""

import ast
import re
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

# What installing a library or a program would not change. Each pattern is searched for in a skip's reason.
ACCEPTED = (
    r"THOROUGH",
    r"(version of|needs) PostgreSQL|no PostgreSQL of its own",
    r"\b(Linux|macOS|Windows|platform)\b",
    r"only root\b",
    r"^does not apply: ",
)

Name = tuple[str, ...]  # the folders, the module, the classes, the function and the parameters


def read_reports(reports: list[str]) -> tuple[set[Name], dict[Name, set[str]]]:
    """Return the tests that ran, and the reasons for each test, module or folder that was skipped."""
    executed, skipped = set(), defaultdict(set)
    for report in reports:
        for case in ElementTree.parse(report).iter("testcase"):
            function, bracket, parameters = case.attrib["name"].partition("[")
            parts = (*case.attrib["classname"].split("."), *function.split("."), bracket + parameters)
            name = tuple(filter(None, parts))
            skip = case.find("skipped")
            if skip is None or skip.get("type") == "pytest.xfail":
                executed.add(name)
            elif skip.attrib["message"] == "collection skipped":
                _file, _line, reason = ast.literal_eval(skip.text)
                skipped[name].add(reason.removeprefix("Skipped: "))
            else:
                skipped[name].add(skip.attrib["message"])
    return executed, dict(skipped)


def find_definitions(node: ast.AST, parent: Name) -> Iterator[Name]:
    """Yield the test classes and functions in the source, including those under an `if` or a `try`."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef):
            if child.name.startswith("test_"):
                yield (*parent, child.name)
        elif isinstance(child, ast.ClassDef):
            if child.name.startswith("Test"):
                yield (*parent, child.name)
                yield from find_definitions(child, (*parent, child.name))
        elif not isinstance(child, ast.expr):
            yield from find_definitions(child, parent)


def list_parents(name: Name) -> list[Name]:
    return [name[:length] for length in range(1, len(name))]


def find_unexecuted(reports: list[str]) -> dict[Name, set[str]]:
    """Return the tests that never ran, each with the reasons for its skips. One never collected has none."""
    executed, skipped = read_reports(reports)
    # A module that one stage skipped and another collected is judged by its tests.
    collected = {parent for name in (*executed, *skipped) for parent in list_parents(name)}
    unexecuted = {name: skipped[name] for name in skipped.keys() - executed - collected}
    reported = executed | collected | skipped.keys()
    # No report mentions the tests of a skipped module, nor those that `collect_ignore` or an `if` leaves out.
    for path in Path("tests").rglob("test_*.py"):
        for name in find_definitions(ast.parse(path.read_bytes()), path.with_suffix("").parts):
            if name not in reported:
                unexecuted[name] = {each for parent in list_parents(name) for each in skipped.get(parent, ())}
    return unexecuted


def main(reports: list[str]) -> int:
    accepted, faults = Counter(), []
    for name, reasons in sorted(find_unexecuted(reports).items()):
        text = "; ".join(sorted(reasons)) or "no stage collected it"
        if any(re.search(pattern, reason) for pattern in ACCEPTED for reason in reasons):
            accepted[text] += 1
        else:
            faults.append(f"{'.'.join(name).replace('.[', '[', 1)}: {text}")
    for text, count in sorted(accepted.items()):
        print(f"{count} skipped for an accepted reason: {text}")
    if not faults:
        return 0
    print("These tests ran in no stage:", *faults, sep="\n  ")
    print(
        "Install what they need in a stage of .ci/run, and run them there. If nothing is missing, "
        "give a reason that ACCEPTED in tests/meta/check_skips.py lists, or add yours."
    )
    return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
