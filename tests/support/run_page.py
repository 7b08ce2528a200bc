"""Reads what the admin shows on the page of a run."""

import re

from django.urls import reverse


def page(run, **query):
    return reverse("admin:durable_workflowstatus_change", args=[run.id], query=query or None)


def shown(client, run, **query):
    response = client.get(page(run, **query))
    assert response.status_code == 200
    return response.context["durable"]


def rows(client, run, **query):
    return shown(client, run, **query)["steps"].rows


def times(client, run):
    """Return the run's times in whole minutes. The test itself takes less than one."""
    pattern = re.compile(r"(?:(\d+) d)? ?(?:(\d+) h)? ?(?:(\d+) min)?")
    found = {label: pattern.match(text).groups(0) for label, text in shown(client, run)["times"]}
    return {label: int(d) * 1440 + int(h) * 60 + int(m) for label, (d, h, m) in found.items() if d or h or m}
