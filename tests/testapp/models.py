"""Models that workflows write to, so that tests can count their effects."""

import os
from contextlib import closing
from uuid import uuid4

from django.db import connections, models
from django.utils.functional import cached_property

from django_durable import Runs
from django_durable.database.statements import ClockTimestamp


class Probe(models.Model):
    """One moment of a body's execution: it stays even where the body's own transaction rolls back."""

    run_id = models.TextField(db_index=True)
    step = models.TextField()
    pid = models.IntegerField()
    ev = models.TextField()
    at = models.DateTimeField(db_default=ClockTimestamp())

    def __str__(self) -> str:
        return f"{self.run_id} {self.step} {self.ev}"

    @classmethod
    def note(cls, run_id: str, step: str, ev: str = "hit") -> None:
        """Write a row on a connection of its own, committed at once."""
        with closing(connections.create_connection("default")) as own:
            insert = f"INSERT INTO {cls._meta.db_table} (run_id, step, pid, ev) VALUES (%s, %s, %s, %s)"
            with own.cursor() as cursor:
                cursor.execute(insert, (run_id, step, os.getpid(), ev))

    @classmethod
    def hits(cls, run_id: str, step: str, ev: str = "hit") -> int:
        return cls.objects.filter(run_id=run_id, step=step, ev=ev).count()


class Ledger(models.Model):
    """One row that an atomic step wrote: exactly one a step, whatever happens to its worker."""

    run_id = models.TextField(db_index=True)
    step = models.TextField()
    amount = models.IntegerField(default=1)
    at = models.DateTimeField(db_default=ClockTimestamp())

    def __str__(self) -> str:
        return f"{self.run_id} {self.step} {self.amount}"


class Customer(models.Model):
    id = models.UUIDField(primary_key=True, default=uuid4)
    runs = Runs()

    def __str__(self) -> str:
        return f"Customer {self.pk}"


class Order(models.Model):
    customer = models.ForeignKey(Customer, models.CASCADE)
    runs = Runs(on_delete="cancel")

    def __str__(self) -> str:
        return f"Order {self.pk}"


class RushOrder(Order):
    class Meta:
        proxy = True


class Place(models.Model):
    runs = Runs(on_delete="cancel")

    def __str__(self) -> str:
        return f"Place {self.pk}"


class Restaurant(Place):
    """Inherits from a model that has a table of its own."""


class Wallet(models.Model):
    """The fields of rows that are passed to steps, which read and change them."""

    run_id = models.TextField(db_index=True, default="")
    name = models.TextField(default="")
    balance = models.IntegerField(default=0)
    visits = models.IntegerField(default=0)
    notes = models.JSONField(default=list)

    class Meta:
        abstract = True

    def __str__(self) -> str:
        return f"{self.name}: balance={self.balance} visits={self.visits} notes={self.notes}"

    @cached_property
    def double(self) -> int:
        return self.balance * 2


class Owner(Wallet):
    pass


class Account(Wallet):
    owner = models.ForeignKey(Owner, models.CASCADE)
