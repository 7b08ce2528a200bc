"""Repairs what a copy from another server, a renamed schema or a host's default grants have left wrong.

Logical replication and fixtures don't copy sequences, so new rows could collide with old ones or jump the
queue. Copied transaction ids may lie in this server's future, so every poll would treat their runs as new.
select_catalog_repairs.sql explains the rest.
"""

import logging

from django.apps import apps
from django.core.exceptions import ImproperlyConfigured
from django.db import ProgrammingError, connections, models, router

from django_durable.database import sql, statements
from django_durable.database.errors import get_sqlstate
from django_durable.database.notifications import ANYTHING, notify_workers
from django_durable.database.retry import transaction
from django_durable.database.statements import ROWS_PER_STATEMENT, plain_array, text_array
from django_durable.exceptions.messages import first_line
from django_durable.models.queue import Turn
from django_durable.models.workflow import WorkflowStatus

SAMPLE_SIZE = 100  # how many rows of each kind are read from a database that shows no sign of a restore
# Other sessions may draw numbers between the check of a sequence and setval(). Locking them out would block
# every enqueue behind the longest open transaction, so the sequence skips more numbers than they could draw.
HEADROOM = 1_000_000_000
RUN_COLUMNS = [(WorkflowStatus._meta.db_table, "seq"), (WorkflowStatus._meta.db_table, "claim_seq")]
INSUFFICIENT_PRIVILEGE = "42501"
ADVANCED = "Advanced the sequence %s in database %r, because it was behind its rows, as after a restore."
NOT_PERMITTED = (
    "The sequence {sequence} in database {using!r} is behind its rows, as after a restore, and this role may "
    "not repair it ({error}). Run `manage.py migrate` as the owner of the tables."
)
NOT_THE_OWNER = (
    "Database {using!r} needs a repair that this role may not make: {statement}. Run `manage.py migrate` as "
    "the owner of the tables."
)

logger = logging.getLogger("django_durable.maintenance")


def repair_database(using: str) -> None:
    """Fix the package's grants, functions, sequences and transaction ids, if they are wrong.

    This is safe while workers and the application use the database.

    Raise ImproperlyConfigured if the role may not make a repair.
    """
    if connections[using].vendor != "postgresql":
        return
    _repair_catalog(using)
    had_foreign_xids = False
    if _has_tables(using):
        had_foreign_xids = _replace_foreign_xids(using)
    if had_foreign_xids or find_lagging_sequences(using, most=SAMPLE_SIZE):
        for sequence, highest in find_lagging_sequences(using).items():
            _advance(sequence, highest, using)
        notify_workers(using, ANYTHING)


def repair_worker_databases(using: str) -> None:
    for alias in list_worker_databases(using):
        repair_database(alias)


def list_worker_databases(using: str) -> list[str]:
    """Return `using`, and any other database to which a router sends the models of a `contrib` app."""
    optional = [model for model in _list_models() if model._meta.app_label != WorkflowStatus._meta.app_label]
    aliases = dict.fromkeys([using, *map(router.db_for_write, optional)])
    return [alias for alias in aliases if connections[alias].vendor == "postgresql"]


def find_lagging_sequences(using: str, most: int | None = None) -> dict[str, int]:
    """Return {name: highest value in use} for sequences that lag behind their columns, as after a restore.

    This scans the unfinished runs that aren't queued. Pass `most` to sample only the latest ones.
    """
    # Read the rows first. Otherwise a number that is drawn in between would look like a lag.
    highest = _read_highest_numbers(using, most)
    params = {"sequences": text_array(highest), "highest": plain_array(highest.values())}
    return dict(statements.fetch("select_lagging_sequences", params, using))


def _read_highest_numbers(using: str, most: int | None) -> dict[str, int | None]:
    """Map each of the package's sequences to the highest value found in the column that it fills."""
    numbered = [model for model in _list_models() if isinstance(model._meta.pk, models.AutoField)]
    primary_keys = {(model._meta.db_table, "id"): model for model in numbered}
    run_numbers = {}
    if _has_tables(using):
        (row,) = statements.fetch("select_highest_numbers", {"newest": SAMPLE_SIZE, "most": most}, using)
        run_numbers = dict(zip(RUN_COLUMNS, row, strict=True))
    tables, columns = zip(*primary_keys, *run_numbers, strict=True)
    params = {"tables": text_array(tables), "columns": text_array(columns)}
    highest = {}
    for table, column, sequence in statements.fetch("select_sequences", params, using):
        if (table, column) in run_numbers:
            highest[sequence] = run_numbers[table, column]
        else:
            rows = primary_keys[table, column]._base_manager.using(using)
            highest[sequence] = rows.order_by("pk").values_list("pk", flat=True).last()
    return highest


def _list_models() -> list[type[models.Model]]:
    return [model for model in apps.get_models() if model.__module__.startswith("django_durable.")]


def _repair_catalog(using: str) -> None:
    """Keep the tables out of Supabase's public API, and let the functions find them."""
    tables = text_array(model._meta.db_table for model in _list_models())
    params = {"tables": tables, "functions": text_array(sql.load_functions())}
    with transaction(using), connections[using].cursor() as cursor:
        _, repairs = statements.fetch_all([("lock_repairs", {}), ("select_catalog_repairs", params)], using)
        for statement, is_owner in repairs:
            if not is_owner:
                raise ImproperlyConfigured(NOT_THE_OWNER.format(using=using, statement=statement))
            cursor.execute(statement)
    for statement, _ in repairs:
        extra = {"event": "catalog_repaired", "database": using}
        logger.warning("Repaired database %r: %s", using, statement, extra=extra)


def _has_tables(using: str) -> bool:
    """Return whether the migrations have created the tables for runs in this database."""
    # Of those tables, this one is created last.
    return Turn._meta.db_table in connections[using].introspection.table_names()


def _replace_foreign_xids(using: str) -> bool:
    """Replace transaction ids (`enqueued_xid`) that runs brought with them from another database server.

    Otherwise every poll could mistake those runs for newly queued ones. Return whether any run was changed.
    """
    found = False
    while True:
        with transaction(using):  # On a read-only replica, the error must not abort the caller's transaction.
            changed = statements.change("update_enqueued_xids", {"batch": ROWS_PER_STATEMENT}, using)
        if not changed:
            return found
        found = True


def _advance(sequence: str, highest: int, using: str) -> None:
    params = {"sequence": sequence, "highest": highest, "headroom": HEADROOM}
    try:
        _, [(value,)] = statements.fetch_all([("lock_repairs", {}), ("update_sequence", params)], using)
    except ProgrammingError as error:
        if get_sqlstate(error) != INSUFFICIENT_PRIVILEGE:
            raise
        message = NOT_PERMITTED.format(sequence=sequence, using=using, error=first_line(error))
        raise ImproperlyConfigured(message) from None
    if value is not None:
        logger.info(ADVANCED, sequence, using, extra={"event": "sequence_repaired", "database": using})
