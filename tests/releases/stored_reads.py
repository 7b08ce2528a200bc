"""The workflows whose functions use rows, in the dumps from 0.11.0 on. Leave them as they are."""

from django_durable import recv, step, workflow
from tests.releases.stored_features import record
from tests.testapp.models import Owner

QUEUE = "reads"


def create_rows():
    """Create the rows that the runs use. The dump doesn't include them."""
    Owner.objects.bulk_create(Owner(pk=pk, name=name) for pk, name in enumerate(["Ada", "Bo", "Cy"], 1))


@step
def credit(owner):
    owner.balance += 5
    owner.save()


@step
def save(owner):
    owner.save()


@workflow(name="stored.top_up")
def top_up(owner):
    """Read fields of the argument, before and after a step changes them."""
    record(f"greet {owner.name}")
    recv()
    credit(owner)
    return record(f"{owner.name} has {owner.balance}")


@workflow(name="stored.rename")
def rename(owner, name):
    """Assign a field, and let a later step save it."""
    record(f"ask {name}")
    owner.name = name
    recv()
    save(owner)


@workflow(name="stored.survey")
def survey():
    """Loop over a query, and wait after the first row."""
    answers = []
    for owner in Owner.objects.filter(pk__in=[1, 3]).order_by("pk"):
        answers.append(record(f"survey {owner.name}"))
        recv()
    return answers
