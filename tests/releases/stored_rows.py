"""The runs about rows that are in the dumps from 0.4.0 on. Leave them as they are."""

from uuid import UUID

from django_durable import recv, workflow
from tests.releases.stored_features import charge
from tests.testapp.models import Customer, Order, Place, Restaurant

QUEUE = "rows"


def create_rows():
    """Create the rows that the runs are about. The dump doesn't include them."""
    customer = Customer.objects.create(pk=UUID(int=1))
    Order.objects.bulk_create(Order(pk=pk, customer=customer) for pk in (1, 2))
    Place.objects.create(pk=1)
    Restaurant.objects.create(pk=2)


@workflow(name="stored.visit", about="row")
def visit(row, name):
    charge(name)
    recv()
    return row
