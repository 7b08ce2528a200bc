from django.db import models


class Entry(models.Model):
    """What an atomic step wrote. No constraint prevents duplicates."""

    order = models.TextField()
    action = models.TextField()

    def __str__(self):
        return f"{self.action} {self.order}"
