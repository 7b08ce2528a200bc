"""Writes the manual's table of the options that operations drop."""

from tests.system.options_under_operations.exceptions import MANUAL, update_manual

MANUAL.write_text(update_manual(MANUAL.read_text()))
