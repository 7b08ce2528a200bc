"""The time that a view spends on one enqueue, beside an ORM insert and the other queues.

The sides take turns in a random order, and each ratio is taken within one turn. The situations are:

loop      calls in a tight loop on one connection, where this package drops most of its notifications
spaced    under ten calls a second on one connection, so that each call notifies
new       the first call on a new connection that has made one query, as with CONN_MAX_AGE = 0
request   the same, including the connecting and that query
"""

import random
import time
from collections import Counter, defaultdict
from statistics import median

from django.db import connection

from tests.benchmarks.report import Report

TURNS = 200
CALLS_IN_A_LOOP = 30
SPACING = 0.11  # seconds between two turns


def run(quick, only):
    from tests.benchmarks.enqueue.sides import SIDES, Ticket  # This needs the settings beside it.

    if unknown := set(only) - SIDES.keys():
        raise SystemExit(f"Unknown or not installed: {', '.join(unknown)}. Choose from {', '.join(SIDES)}.")
    sides = {name: SIDES[name] for name in ("insert", *(only or SIDES))}
    with connection.schema_editor() as editor:
        editor.create_model(Ticket)

    report = Report("enqueue")
    samples = take_samples(sides, Ticket, turns=TURNS // 10 if quick else TURNS)
    for situation, times in samples.items():
        for side in sides:
            ratios = [insert / own for insert, own in zip(times["insert"], times[side], strict=True)]
            report.add("time", median(times[side]), "ms", situation=situation, side=side)
            report.add("rate", median(ratios), "of an insert's", situation=situation, side=side)
    return report


def take_samples(sides, model, turns):
    """Return the milliseconds for each call, by situation and side."""
    samples = defaultdict(lambda: defaultdict(list))
    rows = Counter()
    for situation in ("loop", "spaced", "new"):
        calls = CALLS_IN_A_LOOP if situation == "loop" else 1
        for _ in range(turns):
            for side in random.sample(list(sides), len(sides)):
                enqueue, table = sides[side]
                if situation == "new":
                    connection.close()
                    time.sleep(0.005)  # Let the old server process exit.
                    connecting = measure(lambda _: model.objects.get(pk=1))
                spent = measure(enqueue, calls)
                samples[situation][side].append(spent)
                if situation == "new":
                    samples["request"][side].append(connecting + spent)
                rows[table] += calls
            if situation != "loop":
                time.sleep(SPACING)
    check_rows(rows)
    return samples


def measure(function, calls=1):
    began = time.perf_counter()
    for number in range(calls):
        function(number)
    return (time.perf_counter() - began) * 1000 / calls


def check_rows(expected):
    with connection.cursor() as cursor:
        for table, count in expected.items():
            cursor.execute(f"SELECT count(*) FROM {table}")
            assert cursor.fetchone() == (count,), f"{table} should have one row for each call."
