import sys
from typing import Any

from django.core.management.base import BaseCommand, CommandError, CommandParser
from django.db import OperationalError

from django_durable.management.output import exit_on_broken_pipe
from shop.demo import runner
from shop.demo.options import QUICK, Options


class Command(BaseCommand):
    help = "Place orders, import the catalogue, kill a worker, and check the results."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("--quick", action="store_true", help="use fewer orders and rows")
        parser.add_argument("--orders", type=int, metavar="N", help="how many orders to place")
        parser.add_argument("--rows", type=int, metavar="N", help="how many rows of the catalogue to import")
        parser.add_argument(
            "--slots", type=int, metavar="N", help="how many workflows each worker runs at once"
        )
        parser.add_argument(
            "--patience", type=float, metavar="S", help="give up after this many seconds without progress"
        )

    def handle(self, *args: Any, **options: Any) -> None:
        overrides = {
            name: options[name]
            for name in ("orders", "rows", "slots", "patience")
            if options[name] is not None
        }
        if any(value <= 0 for value in overrides.values()):
            raise CommandError("--orders, --rows, --slots and --patience must be greater than 0.")
        demo_options = Options(**{**(QUICK if options["quick"] else {}), **overrides})
        try:
            with exit_on_broken_pipe():
                runner.run(demo_options, self.stdout)
        except KeyboardInterrupt:
            self.stderr.write("\nStopped. The next worker will continue the unfinished runs.")
            sys.exit(130)
        except OperationalError as error:
            raise CommandError(f"Could not reach the database. Is DATABASE_URL correct? {error}") from error
