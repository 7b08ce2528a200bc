from unittest.mock import patch

from django.core.management.base import CommandError
from django.test import SimpleTestCase

from shop.demo.watchdog import Watchdog


class WatchdogTests(SimpleTestCase):
    def test_the_timeout_counts_from_the_last_progress(self) -> None:
        with patch("shop.demo.watchdog.monotonic", return_value=0) as clock:
            watchdog = Watchdog(10)
            for rows in range(100):
                for _ in range(2):
                    clock.return_value += 9
                    watchdog.check(rows)
            clock.return_value += 2
            with self.assertRaisesMessage(CommandError, "without progress"):
                watchdog.check(99)
