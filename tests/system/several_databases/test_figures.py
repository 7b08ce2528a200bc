"""The overview, the tabs and Trends count the runs of one database, and link to those."""

import re
from html import unescape

import pytest

from django_durable.testing import drain
from tests.system.several_databases.project import double

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"])]
ADMIN = "/admin/durable/"
RUNS = f"{ADMIN}workflowstatus/"


@pytest.mark.parametrize(("database", "queue", "count"), [("default", "mail", 2), ("second", "bulk", 3)])
def test_each_count_covers_the_selected_database_and_opens_its_runs(admin_client, database, queue, count):
    for name, times in (("mail", 2), ("bulk", 3)):
        for argument in [1, None] * times:  # Doubling None fails.
            double.using(queue=name).enqueue(argument)
    drain()
    double.using(queue=queue).enqueue(1)

    def count_listed(link):
        return admin_client.get(link, headers={"referer": address}).context["cl"].result_count

    address = f"http://testserver{ADMIN}?database={database}"
    page = admin_client.get(address).context["durable"]
    tiles = {tab.label: tab for tab in page["tabs"]}
    (row,) = [each for each in page["queues"] if each.name == queue]
    (failures,), (problem, *_others) = page["failures"], page["problems"]
    found = [(tiles[label].runs.number, tiles[label].url) for label in ("Succeeded", "Failed")]
    found += [(each.number, each.url) for each in (failures.count, row.failed, row.finished, problem.runs)]
    assert [number for number, _link in found] == [count, count, count, count, 2 * count, 1]
    assert all(number == count_listed(link) for number, link in found)
    assert [chart.total.number for chart in page["charts"]] == [2 * count, count]

    tabs = admin_client.get(RUNS, {"database": database}).context["cl"].tabs
    assert {str(tab.label): str(tab.runs) for tab in tabs}["Succeeded"] == str(count)
    address = f"http://testserver{RUNS}trends/?database={database}"
    links = re.findall(r'href="([^"]*name=several.double[^"]*)">([^<]*)', admin_client.get(address).text)
    assert [(text, count_listed(unescape(link))) for link, text in links] == [
        (str(2 * count), 2 * count),
        ("50%", count),
    ]
