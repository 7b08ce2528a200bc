"""What the code of the runs did, recorded where no rollback or crash can erase it."""

import fcntl
import json
import os
import time
from contextlib import contextmanager
from pathlib import Path

from django.db import connection

FOLDER = Path(os.environ["SCENARIO_FOLDER"])
GATE = FOLDER / "gate"  # The work of each run waits until this file exists.
FAILING = FOLDER / "failing"  # The work fails while this file exists.
WRAPPING = FOLDER / "wrapping"  # The work wraps database errors in its own.
RECONNECTING = FOLDER / "reconnecting"  # The work needs a new connection after its effect.
CREATE_TABLE = "CREATE TABLE effect (run text, item text)"


def note(run, what, item=""):
    with open(FOLDER / "ledger", "a") as ledger:
        ledger.write(json.dumps([run, what, item]) + "\n")


def note_in_transaction(run, item):
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO effect VALUES (%s, %s)", [run, item])


def read():
    """Return (run, what, item) for each entry of the file in order, and then for the committed effects."""
    file = FOLDER / "ledger"
    lines = file.read_text().splitlines(keepends=True) if file.exists() else []
    # A worker may still be writing the last line.
    entries = [tuple(json.loads(line)) for line in lines if line.endswith("\n")]
    with connection.cursor() as cursor:
        cursor.execute("SELECT run, 'effect', item FROM effect")
        return entries + cursor.fetchall()


def find(what):
    """Return (run, item) for each entry of this kind."""
    return [(run, item) for run, kind, item in read() if kind == what]


@contextmanager
def exclusively(run, key):
    """Note an overlap if other code is using this key. The lock ends with its process, however that dies."""
    with open(FOLDER / f"lock {key}", "a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            note(run, "overlap", key)
        yield


def wait_at_gate():
    while not GATE.exists():
        time.sleep(0.05)
