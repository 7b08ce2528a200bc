"""Makes claims count the runs in flight in one particular way, even in a small queue."""

from django_durable.claims import in_flight

# The length of the first scan, and how far each lookup continues it.
# The first scan has to read a run, which tells where the next count can start.
WAYS = {"scan": (in_flight.FIRST_SCAN, in_flight.RUNS_PER_LOOKUP), "lookups": (1, 0), "both": (1, 1)}


def count_by(way: str, set_attribute=setattr) -> None:
    first_scan, runs_per_lookup = WAYS[way]
    set_attribute(in_flight, "FIRST_SCAN", first_scan)
    set_attribute(in_flight, "RUNS_PER_LOOKUP", runs_per_lookup)
    set_attribute(in_flight, "KEEP_FOR", 0)  # The costs of earlier claims don't change the way.
