"""Creates the tables and the orders, and enqueues a job for each order."""

from django.conf import settings
from django.core.management import BaseCommand, CommandParser, call_command
from django.db import connection, transaction

from tests.benchmarks.ordinary.shop import tasks
from tests.benchmarks.ordinary.shop.models import Order
from tests.benchmarks.ordinary.sides import SIDES


class Command(BaseCommand):
    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("count", type=int)

    def handle(self, count: int, **options: object) -> None:
        call_command("migrate", run_syncdb=True, verbosity=0)
        orders = Order.objects.bulk_create(Order() for _ in range(count))
        if SIDES[settings.SIDE].computes:
            tasks.enqueue_computation()
        with transaction.atomic():
            for order in orders:
                tasks.enqueue(order_id=order.pk)
        with connection.cursor() as cursor:
            cursor.execute("VACUUM ANALYZE")
