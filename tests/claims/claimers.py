"""A claimer for the tests that compare claims with the reference implementation."""

from django_durable.claims.claimer import Claimer
from tests.support.queue_world import QueueWorld


def claimer_of(world: QueueWorld) -> Claimer:
    claimer = Claimer(world.identity.executor, "default")
    claimer.identity = world.identity
    return claimer
