"""The package's own threads, which begin with an empty context.

With `-X thread_inherit_context=1`, a plain thread would stay in the run or request that happened to start it.
`start()` and `submit()` are still called in the caller's context, from which Sentry passes on its tags.
"""

import threading

from django_durable.core import compat


class OwnThread(threading.Thread):
    def start(self) -> None:
        compat.default_to_empty_context(self)
        super().start()


class OwnTimer(OwnThread, threading.Timer):
    pass


class OwnThreadPool(compat.EmptyContextExecutor):
    pass
