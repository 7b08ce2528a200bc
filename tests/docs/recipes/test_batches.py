from __future__ import annotations

from django.contrib.auth.models import User

from django_durable.testing import drain

WORKFLOWS = """
# shop/workflows.py
from django.contrib.auth.models import User
from django.db.models.functions import Lower

from django_durable import in_batches, step, workflow


@step(atomic=True)
def lower_emails(users):
    users.update(email=Lower("email"))


@workflow
def normalize_emails():
    return in_batches(User.objects.exclude(email=""), lower_emails, size=100)
"""


def test_the_history_of_a_backfill_does_not_grow_with_the_table(load_code):
    shop = load_code(WORKFLOWS)
    User.objects.create(username="ada", email="Ada@Example.com")
    small = shop.normalize_emails.enqueue()
    drain()
    assert (small.result(), User.objects.get().email) == (1, "ada@example.com")

    User.objects.bulk_create(User(username=str(number), email="A@example.com") for number in range(200))
    large = shop.normalize_emails.enqueue()
    drain()
    assert (large.result(), len(large.steps())) == (201, len(small.steps()))
