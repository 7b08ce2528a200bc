"""The same scenarios have the same effects, results, hooks and signals on both workers."""

import json

import pytest

from tests.stages import only_if_thorough
from tests.system.beside_celery.differences import DIFFERENCES
from tests.system.production_stack.processes import REPOSITORY, Process, find_program, free_port

pytestmark = [pytest.mark.slow, only_if_thorough]


def observe(project):
    """Run the scenarios on both workers at once. Return what Celery's did, and what ours did."""
    port = free_port()
    command = [find_program("redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", ""]
    project.processes.append(redis := Process(command, project.folder / "redis.log", cwd=project.folder))
    redis.listens(port)
    clients = {}
    for side, environment in (("celery", {"REDIS": f"redis://127.0.0.1:{port}"}), ("adapter", {})):
        project.write(f"{side}_notes/notes", '["", ""]')
        folder = project.folder / f"{side}_notes"
        code = (
            "import django; django.setup(); from tests.system.beside_celery.client import compare; compare()"
        )
        clients[folder] = project.start("-c", code, NOTES=str(folder), **environment)
    codes = [client.wait(360) for client in clients.values()]
    assert codes == [0, 0], [client.output for client in clients.values()]
    return [json.loads((folder / "seen.json").read_text()) for folder in clients]


def test_the_adapter_differs_from_celery_only_in_the_documented_ways(project):
    expected, ours = observe(project)
    for difference in DIFFERENCES:
        before = json.dumps(expected)
        difference.apply(expected)
        assert json.dumps(expected) != before, f"{difference.topic} is no longer a difference"
    different = [
        f"{name}/{label}\n  expected {expected[name][label]}\n  got      {notes}"
        for name, case in ours.items()
        for label, notes in case.items()
        if notes != expected[name][label]
    ]
    assert not different, "\n".join(different)


def test_the_manual_lists_each_known_difference_from_celery():
    page = (REPOSITORY / "docs/reference/integrations.md").read_text()
    assert [each.topic for each in DIFFERENCES if f"\n* **{each.topic}.** " not in page] == []
