"""The internals that the apps in `contrib/` may use. They are not public, and any release may change them."""

# Everything that is imported here is exported.
# mypy: implicit-reexport
# ruff: noqa: F401

from django_durable.core.adapters import Dependents, PlainCall, adapters
from django_durable.core.compat import call_despite_loop, get_running_loop
from django_durable.core.conf import settings
from django_durable.core.cron_lines import CELERY_FIELDS, list_celery_fields
from django_durable.core.headers import BEGUN_BY_HEADER, DELIVERED_HEADER
from django_durable.core.prefork import Prefork, Recycling, prefork_sources
from django_durable.core.retry import Backoff
from django_durable.database import clock
from django_durable.database.connections import discard_connection, discard_if_lost
from django_durable.database.errors import is_refused_write
from django_durable.database.locks import retry_while_locked
from django_durable.database.retry import OUTAGE_BACKOFF, is_in_transaction, is_transient, transaction
from django_durable.database.reuse import (
    close_spare_connections,
    discard_unusable_transactions,
    expire_set_up,
    reset_connections,
)
from django_durable.database.statements import fetch, text_array
from django_durable.database.tenants import bind_request_tenants
from django_durable.declarations.discovery import task_modules
from django_durable.declarations.registry import Isolation, get_signature
from django_durable.inspection.arguments import redact_arguments
from django_durable.payloads.errors import summary
from django_durable.payloads.lazy_instances import seal_here
from django_durable.payloads.redaction import HIDDEN, redacted, redacts
from django_durable.payloads.serializer import decode_call, encode_error
from django_durable.runs.caller_context import omitting_locale
from django_durable.workflows.calls.base import add_headers
from django_durable.workflows.current_run import (
    default_locale,
    fetch_outside_transaction,
    get_run_context,
    insert_run,
    is_owned,
    is_repeated,
    read_error,
    release_if_locked_out,
)
from django_durable.workflows.processes.fork_server import is_supported as can_fork
from django_durable.workflows.processes.process import (
    create_task_slot,
    is_task_process,
    is_terminated,
    pausing_timeouts,
    wait_for_termination,
)
from django_durable.workflows.processes.process_pool import pool as process_pool
from django_durable.workflows.runtime.hosting import call_on_thread, call_package_code
from django_durable.workflows.state.host import is_draining
from django_durable.workflows.steps.at_most_once import build_mark, has_begun, mark_as_begun
from django_durable.workflows.steps.self_recording import (
    RETRIED_ERROR,
    OwnCheckpoint,
    call_self_recording,
    retry_later,
)
