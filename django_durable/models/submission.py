"""The table that lets a form of the admin take effect only once."""

from django.db import models
from django.db.models.functions import Now

from django_durable.models.base import OnPostgreSQL


class Submission(models.Model):
    """A form that has taken effect, and the response to it. See `admin.submissions`."""

    digest = models.TextField(primary_key=True, db_comment="Identifies the rendered form and its values")
    submitted_at = models.DateTimeField(db_default=Now())
    location = models.TextField(db_comment="The URL to which the user was sent")
    messages = models.JSONField(default=list, db_comment="The level and the HTML of each message")

    class Meta(OnPostgreSQL):
        db_table = "durable_submission"
        default_permissions = ()

    def __str__(self) -> str:
        return self.digest
