"""The run of the person who is being erased in the dumps from 0.5.0 on. Leave it as it is."""

from uuid import UUID

from django_durable import recv, step, workflow
from tests.releases.stored_features import perform
from tests.testapp.models import Customer

QUEUE = "erasures"
PAUSED_QUEUE = "members"  # holds the undo that the erasure waits for


def create_person():
    """Create the row that the undo needs. The dump doesn't include it."""
    return Customer.objects.create(pk=UUID(int=2))


@step
def unsubscribe(person):
    perform(f"unsubscribe {person.pk.int}")


@step(undo=unsubscribe)
def subscribe(person):
    perform(f"subscribe {person.pk.int}")


@workflow(name="stored.join", about="person")
def join(person):
    subscribe(person)
    recv()
