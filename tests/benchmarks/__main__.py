"""Measure: python -m tests.benchmarks NAME [--quick] [--rows N] [--json FILE] [--postgres embedded|system]"""

import argparse
import os
import sys
from importlib import import_module
from pathlib import Path

BENCHMARKS = (
    "admin",
    "agents",
    "backfill",
    "breadth",
    "celery",
    "children",
    "claim",
    "cost",
    "enqueue",
    "enqueue_many",
    "fleet",
    "growth",
    "isolation",
    "load",
    "ordinary",
    "paused",
    "pinned",
    "schedules",
    "servers",
    "shapes",
    "sleepers",
    "workflows",
)
# These measure tables that they have put in a certain state.
WITHOUT_AUTOVACUUM = ("claim", "cost", "growth", "ordinary", "pinned")
ACCEPT_AGAINST = ("breadth", "celery", "ordinary", "shapes")
ACCEPT_ROUND_TRIP = ("celery", "enqueue", "ordinary", "shapes")
ROOT = Path(__file__).resolve().parents[2]


def main() -> None:
    given = arguments()
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)  # A worker would compile modules while it is timed.
    sys.path.insert(0, str(ROOT / "example_project"))
    from tests.benchmarks import distance, server

    url = server.start(given.postgres, autovacuum=given.benchmark not in WITHOUT_AUTOVACUUM)
    with distance.distant_database(url, given.round_trip) as url:
        os.environ["DATABASE_URL"] = url
        if given.benchmark in ACCEPT_ROUND_TRIP:
            print(f"SELECT 1 takes {distance.measure_round_trip(url):.2f} ms.")
        run(given)


def run(given: argparse.Namespace) -> None:
    from tests.benchmarks import server, shapes

    if given.benchmark == "shapes":
        shapes.run(given.only, against=given.against, scale=given.scale, rounds=given.rounds).write(
            given.json
        )
        return
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    if given.benchmark == "servers":
        os.environ["SECOND_DATABASE_URL"] = server.start(given.postgres)
        os.environ["DJANGO_SETTINGS_MODULE"] = "tests.benchmarks.servers_settings"
    if given.benchmark in ("cost", "enqueue"):
        os.environ["DJANGO_SETTINGS_MODULE"] = f"tests.benchmarks.{given.benchmark}.settings"
    set_up()
    benchmark = import_module(f"tests.benchmarks.{given.benchmark}")
    sizes: dict[str, object] = {"sizes": (given.rows,)} if given.rows else {}
    if given.seconds:
        sizes["seconds"] = given.seconds
    if given.runs:
        sizes["runs"] = given.runs
    if given.scripted:
        sizes["scripted"] = True
    if given.benchmark == "ordinary":
        sizes = {name: getattr(given, name) for name in ("rounds", "scale", "one_core", "against")}
    if given.benchmark == "breadth":
        sizes = {"rounds": given.rounds, "scale": given.scale, "against": given.against}
    if given.benchmark == "celery":
        sizes = {"round_trip": given.round_trip, "rounds": given.rounds, "against": given.against}
    benchmark.run(given.quick, tuple(given.only), **sizes).write(given.json)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.benchmarks", description=__doc__)
    parser.add_argument("benchmark", choices=BENCHMARKS)
    parser.add_argument(
        "only", nargs="*", help="names of data sets, features, loads or sides; all of them if none is given"
    )
    parser.add_argument("--quick", action="store_true", help="small sizes, few rounds: minutes, not an hour")
    parser.add_argument(
        "--rows",
        type=int,
        help="backfill, children, claim, enqueue_many, fleet and schedules only: use only this size",
    )
    parser.add_argument("--seconds", type=int, help="fleet and schedules only: run this long, not a minute")
    parser.add_argument("--runs", type=int, help="admin only: beside this many runs")
    parser.add_argument("--scripted", action="store_true", help="agents only: agents of pydantic-ai")
    parser.add_argument(
        "--against",
        action="append",
        default=[],
        metavar="BASELINE",
        help=f"{', '.join(ACCEPT_AGAINST)} only: a commit; for shapes also dbos or pgqueuer",
    )
    parser.add_argument(
        "--scale",
        type=float,
        default=1.0,
        help="breadth, ordinary and shapes only: multiply the sizes of the loads",
    )
    parser.add_argument(
        "--rounds",
        type=int,
        default=5,
        help="breadth, celery, ordinary and shapes only: report the median of this many",
    )
    parser.add_argument(
        "--one-core", action="store_true", help="ordinary only: confine each worker to one core (Linux)"
    )
    parser.add_argument(
        "--round-trip",
        type=float,
        default=0.0,
        metavar="MS",
        help=f"{', '.join(ACCEPT_ROUND_TRIP)} only: simulate a network with this round trip",
    )
    parser.add_argument("--json", metavar="FILE")
    parser.add_argument("--postgres", choices=("embedded", "system"), default="embedded")
    given = parser.parse_intermixed_args()
    if given.scale <= 0 or given.rounds < 1:
        parser.error("--scale and --rounds must be positive")
    if given.against and given.benchmark not in ACCEPT_AGAINST:
        parser.error(f"only these take --against: {', '.join(ACCEPT_AGAINST)}")
    if len(given.against) > 1 and given.benchmark != "shapes":
        parser.error("only shapes takes --against more than once")
    if not 0 <= given.round_trip <= 1000:
        parser.error("--round-trip must be between 0 and 1000 milliseconds")
    if given.round_trip and given.benchmark not in ACCEPT_ROUND_TRIP:
        parser.error(f"only these take --round-trip: {', '.join(ACCEPT_ROUND_TRIP)}")
    return given


def set_up() -> None:
    import django
    from django.core.management import call_command

    django.setup()
    call_command("migrate", verbosity=0)


if __name__ == "__main__":
    main()
