"""Runs that the example project of an earlier release has left unfinished must finish under this code."""

import os
import signal
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import pytest

from tests.example_project.project import Shop
from tests.releases.old_code import extract, install_libraries
from tests.stages import only_if_thorough

pytestmark = [pytest.mark.slow, only_if_thorough]

# The list ends at 0.7.0, because `leave_runs.py` imports modules that 0.8.0 renamed.
RELEASES = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"]

ORDERS = """
    SELECT number, split_part(email, '@', 1), state,
        (SELECT coalesce(sum(amount), 0) / total FROM shop_payment WHERE order_number = number),
        (SELECT coalesce(-sum(quantity), 0) FROM shop_stockmovement WHERE order_id = o.id),
        (SELECT count(*) FROM shop_shipment WHERE order_id = o.id)
    FROM shop_order o, concat('W-', lpad(o.id::text, 5, '0')) number
"""
# The state, and how many times the order is paid for, taken from stock and shipped.
OUTCOMES = {
    "shipped": ["shipped", 1, 1, 1],
    "refunded": ["shipped", 0, 1, 1],
    "declined": ["declined", 0, 0, 0],
}
IMPORTS = """
    SELECT output, rows_done, finished_at IS NOT NULL,
        array(SELECT line FROM shop_importedrow WHERE catalogue_import_id = i.id ORDER BY line)
    FROM shop_catalogueimport i JOIN durable_workflow_status w ON w.id = 'import-' || i.id
    WHERE version <> 'outdated'
"""
EXPECTED_ERRORS = ("CardDeclined", "OutOfStock", "CatalogueChanged", "out of service")


def leave_runs(shop: Shop, release: str) -> None:
    old = extract(release, "example_project")
    environ = {
        "PYTHONPATH": os.pathsep.join(map(str, [old, old / "example_project", install_libraries()])),
        "DJANGO_SETTINGS_MODULE": "example_project.settings",
        "SHOP_GATEWAY_SECONDS": "0",
    }
    command = [sys.executable, Path(__file__).with_name("leave_runs.py")]
    process = subprocess.run(command, env=shop.environ(environ), capture_output=True, text=True, timeout=150)
    assert process.returncode == -signal.SIGKILL, process.stderr
    shop.query("UPDATE durable_executor SET lease_expires_at = now() RETURNING id")


@pytest.mark.parametrize("release", RELEASES)
def test_the_runs_of_an_earlier_demo_finish(shop: Shop, release: str) -> None:
    leave_runs(shop, release)
    code, output = shop.run("migrate")
    assert code == 0, output
    if release != "0.1.0":
        shop.shell("from django_durable import send; send('question', True, 'approval refund')")

    assert shop.finish_runs() == []

    for name, error in shop.query(
        "SELECT name, error FROM durable_workflow_status WHERE status <> 'SUCCESS'"
    ):
        assert name in ("shop.fulfil", "shop.import_catalogue"), error
        assert any(expected in error for expected in EXPECTED_ERRORS), error
    emails = "".join(path.read_text() for path in (shop.files / ".mail").iterdir())
    for number, outcome, *found in shop.query(ORDERS):
        assert found == OUTCOMES[outcome], number
        assert f"X-Order: {number}" in emails
    assert shop.query("SELECT sum(100 - on_hand) FROM shop_stock") == [(shop.count("shop_shipment"),)]
    assert shop.query(IMPORTS) == [("25", 25, True, list(range(25)))] * 5
    if release != "0.1.0":
        assert "W-00001-again" in emails
        assert "<report-" in emails
    if release not in ("0.1.0", "0.2.0"):
        assert shop.query("SELECT price FROM shop_product WHERE iata = 'JFK'") == [(Decimal("37.40"),)]
