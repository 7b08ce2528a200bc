"""Plays an event, and prints the problems of each feature as JSON.

    python -m tests.system.features_under_events EVENT

The workers' log goes to standard error. Without an event, this lists the cells of the table.
"""

import json
import os
import signal
import sys
import tempfile
from pathlib import Path

import django
from cryptography.fernet import Fernet

from tests.system.stress.soak.server import SoakServer

# In the other events, Celery tasks run as threads. Set WORKER_POOL to play any event with either pool.
PREFORK_EVENTS = ("recycling", "shortage of connections", "killed task process", "wrapped outage")


def play(name, server):
    from django.core.management import call_command
    from django.db import connection

    from tests.system.features_under_events import ledger
    from tests.system.features_under_events.checks import check_cell
    from tests.system.features_under_events.events import EVENTS
    from tests.system.features_under_events.features import FEATURES
    from tests.system.features_under_events.world import World, manage

    event, world = EVENTS[name], World(server)
    call_command("migrate", run_syncdb=True, verbosity=0)
    with connection.cursor() as cursor:
        cursor.execute(ledger.CREATE_TABLE)
    try:
        event.start_worker(world)
        event.happen(world, world.start_features(event.options))
        world.settle()
        health = manage("durable_health", "--deep")
        return {feature.name: check_cell(world, feature, event, health) for feature in FEATURES}
    finally:
        world.stop_workers(signal.SIGKILL, with_children=True)


def list_cells():
    from tests.system.features_under_events.events import EVENTS
    from tests.system.features_under_events.features import FEATURES

    return [
        (name, each.name, event.skips.get(each.name)) for name, event in EVENTS.items() for each in FEATURES
    ]


def main(name=None):
    server = name and SoakServer()
    with tempfile.TemporaryDirectory() as folder:
        os.environ.pop("SERVER_MADE_FOR", None)
        os.environ |= {
            "APP_VERSION": "1" if name == "two versions" else "",
            "DATABASE_URL": server.address if server else "postgresql:///unused",
            "DJANGO_SETTINGS_MODULE": "tests.system.features_under_events.settings",
            "PAYLOAD_KEYS": Fernet.generate_key().decode() if name == "key rotation" else "",
            "SCENARIO_FOLDER": folder,
        }
        os.environ.setdefault("WORKER_POOL", "prefork" if name in PREFORK_EVENTS else "threads")
        django.setup()
        try:
            print(json.dumps(play(name, server) if server else list_cells(), indent=2))
        finally:
            if (log := Path(folder) / "log").exists():
                print(log.read_text(), file=sys.stderr)


if __name__ == "__main__":
    main(*sys.argv[1:])
