"""Format versions, which keep a worker from claiming runs that its release cannot execute.

Every worker registers the format of its release. A run that requires a certain format stores it in its
`min_format` header, and a trigger keeps older workers from claiming the run. See docs/adr/0010-formats.md.
"""

from __future__ import annotations

import logging

from django_durable.core.header_keys import FORMAT_HEADER

RELEASES = {1: "0.1.0", 2: "0.2.0", 3: "0.3.0", 4: "0.4.0", 5: "0.5.0", 6: "0.6.0", 7: "0.7.0", 8: "0.8.0"}
OLDEST_COMPATIBLE = 2  # Older workers misread ordinary records, so they cannot run alongside this release.
ASYNCIO_HEADERS = {FORMAT_HEADER: 7}  # Older workers would misread such records as those of timers.
INCOMPATIBLE = (
    "Worker %r runs django_durable %s, which misreads what later releases record, so it may repeat atomic "
    "steps or fail runs. Stop it before you start workers of a later release."
)

logger = logging.getLogger("django_durable.worker")


def current() -> int:
    """Return the version number of the format in which this release stores runs."""
    return max(RELEASES)


def warn_incompatible(worker: str, format: int) -> None:
    logger.warning(INCOMPATIBLE, worker, RELEASES[format], extra={"event": "incompatible_worker"})
