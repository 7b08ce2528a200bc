"""All of the package's exceptions. Import them from this module.

`DurableError` is the base class of the errors that a caller may catch. `ControlFlow` is the base class of the
exceptions that unwind a workflow body.
"""

from __future__ import annotations

from django_durable.exceptions.control_flow import *  # noqa: F403
from django_durable.exceptions.errors import *  # noqa: F403

for _error in list(globals().values()):
    if isinstance(_error, type) and issubclass(_error, BaseException):
        _error.__module__ = __name__  # the path that tracebacks and recorded errors use
