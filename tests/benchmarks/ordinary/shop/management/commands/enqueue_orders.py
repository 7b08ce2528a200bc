"""Creates the tables and the orders, enqueues a job for each order, and prints the enqueues per second."""

import time

from django.conf import settings
from django.core.management import BaseCommand, CommandParser, call_command

from tests.benchmarks.ordinary.shop import tasks
from tests.benchmarks.ordinary.shop.models import Order
from tests.benchmarks.ordinary.sides import SIDES


class Command(BaseCommand):
    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("count", type=int)

    def handle(self, count: int, **options: object) -> str:
        call_command("migrate", run_syncdb=True, verbosity=0)
        first, *orders = Order.objects.bulk_create(Order() for _ in range(count))
        if SIDES[settings.SIDE].computes:
            tasks.enqueue_computation()
        tasks.enqueue(order_id=first.pk)  # The first call imports modules.
        started_at = time.perf_counter()
        for order in orders:
            tasks.enqueue(order_id=order.pk)
        return str(len(orders) / (time.perf_counter() - started_at))
