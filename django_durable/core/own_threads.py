"""The package's own threads, which begin with an empty context.

With `-X thread_inherit_context=1`, a plain thread would stay in the run or request that happened to start it.
"""

import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import Context


class OwnThread(threading.Thread):
    def start(self) -> None:
        Context().run(super().start)


class OwnTimer(OwnThread, threading.Timer):
    pass


class OwnThreadPool(ThreadPoolExecutor):
    def submit[**P, R](self, function: Callable[P, R], /, *args: P.args, **kwargs: P.kwargs) -> Future[R]:
        return Context().run(super().submit, function, *args, **kwargs)
