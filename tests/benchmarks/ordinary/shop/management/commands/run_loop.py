"""Runs the jobs without a queue."""

from django.core.management import BaseCommand

from tests.benchmarks.ordinary.shop.models import Ticket
from tests.benchmarks.ordinary.shop.tasks import save_order


class Command(BaseCommand):
    def handle(self, **options: object) -> None:
        for order_id in Ticket.objects.values_list("order_id", flat=True):
            save_order(order_id)
