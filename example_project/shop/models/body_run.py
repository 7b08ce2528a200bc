"""The table of the demo's probe. See `shop.demo.probe`."""

from django.db import models
from django.db.models.expressions import Func


class ClockTimestamp(Func):
    """The database's current time, which advances even within a statement or a transaction."""

    template = "clock_timestamp()"
    output_field = models.DateTimeField()


class BodyRun(models.Model):
    """An execution of a step's body, whether or not it finished.

    It is written through a separate connection, so it remains if the step is rolled back.
    """

    workflow_id = models.CharField(max_length=255)
    step = models.CharField(max_length=100)
    part = models.PositiveIntegerField("step number", default=0)
    pid = models.PositiveIntegerField("process")
    began_at = models.DateTimeField(db_default=ClockTimestamp())

    class Meta:
        indexes = [models.Index(fields=["workflow_id", "step", "part"], name="shop_bodyrun_step")]

    def __str__(self) -> str:
        return f"{self.workflow_id} {self.step} {self.part}"
