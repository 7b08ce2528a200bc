"""Claims that use cursors match the reference implementation, in random histories.

The interval between full passes is an hour here, so that a full pass can't hide a missed run.
"""

import pytest

from django_durable.claims.claimer import Claimer
from django_durable.models import Limit, Queue
from tests.claims.histories import (
    History,
    differences,
)
from tests.support.sizes import size

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


class PlainHistory(History):
    """Nothing reorders the line or holds it back: claims are one statement each, where they may be."""

    def __init__(self, seed: int) -> None:
        super().__init__(seed)
        Queue.objects.update(fair=False)
        Limit.objects.all().delete()
        self.queue.fair, self.limits = False, {}

    def claimer_at_work(self) -> Claimer:
        """It asked which queues have work, and knows that nobody woke."""
        claimer = super().claimer_at_work()
        claimer.queues_with_work([self.queue.name])
        return claimer

    def claim_behind_a_look(self) -> None:
        """A claim that goes along with writes leaves what came since the last one to the next."""
        super().claim_behind_a_look()
        claimer = self.claimer_at_work()
        self.dice.choice([self.enqueue, self.enqueue_openly, self.end_a_peer, self.requeue, self.hold])()
        if claimer.can_share(self.queue.name):
            claimer.claim(self.queue.name, self.dice.randint(1, 6), batch=[("select_time", {})])

    def edit_limits(self) -> None:
        """The first limit of any key ends this kind of claim, and the last one that goes begins it again."""
        if self.limits or self.dice.random() < 0.8:
            self.limits = {}
        else:
            self.limits = {"a": self.dice.randint(1, 3)}
        Limit.objects.all().delete()
        Limit.objects.bulk_create(Limit(key=key, max_running=most) for key, most in self.limits.items())


@pytest.mark.parametrize("kind", [History, PlainHistory])
def test_claims_with_cursors_match_the_reference_implementation(kind: type[History]) -> None:
    assert differences(range(size(6, thorough=20, nightly=100)), kind=kind) == []
