"""Every workflow holds a row of this model. With RENAMED in the environment, it has a new name."""

import os

from django.db import models

from django_durable import Runs

if "RENAMED" in os.environ:

    class Purchase(models.Model):  # noqa: DJ008
        runs = Runs(on_delete="cancel")

    Order = Purchase
else:

    class Order(models.Model):  # noqa: DJ008
        runs = Runs(on_delete="cancel")
