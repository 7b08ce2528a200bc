"""Migration operations that start a backfill, and that require it to be finished.

Both do nothing if no row needs the backfill, so new installations and test databases need no worker.
Retention keeps the run of a backfill unless it has succeeded. If the run is missing, it has therefore
succeeded, was never needed, or was deleted on purpose.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import Any

from django.core.management.base import CommandError
from django.db import transaction
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.operations.base import Operation, OperationCategory
from django.db.migrations.recorder import MigrationRecorder
from django.db.models import Q

from django_durable.core.states import LABELS, PARKED, Status
from django_durable.core.validators import check_identifier
from django_durable.database import routing, tenants
from django_durable.exceptions import TransitionRefused
from django_durable.models import WorkflowStatus
from django_durable.registry import workflows
from django_durable.runs import commands, enqueue

__all__ = ["RequireBackfill", "StartBackfill"]

HEADERS = {"is_backfill": True, "min_format": 3}
ADVICE = {
    Status.ERROR: "Fix the cause, run `manage.py durable_runs retry {id}`, and wait for it to finish.",
    Status.CANCELLED: "Run `manage.py durable_runs resume {id}`, and wait for it to finish.",
    PARKED: "Find out why it crashed, run `manage.py durable_runs resume {id}`, and wait for it to finish.",
}
WAIT = "Make sure that a worker is running (`manage.py run_queues`), and wait for the run to finish."


class BackfillOperation(Operation):
    """An operation on the run of `workflow` that fills in the rows of a model of the migration's app.

    `condition` matches the rows that still need the backfill. Without it, any row may need it.
    """

    category = OperationCategory.PYTHON
    reduces_to_sql = False

    def __init__(self, model_name: str, workflow: str, *, condition: Q | None = None) -> None:
        self.model_name, self.condition = model_name, condition
        self.workflow = check_identifier("workflow name", workflow)

    def state_forwards(self, app_label: str, state: Any) -> None:
        pass

    def database_backwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        pass

    def _has_rows(self, app_label: str, state: Any, using: str) -> bool:
        model = state.apps.get_model(app_label, self.model_name)
        rows = model._base_manager.using(using).filter(self.condition or Q())
        return self.allow_migrate_model(using, model) and bool(rows.exists())

    def _get_run_id(self, connection: Any) -> str:
        schema = f":{connection.schema_name}" if tenants.has_tenants(connection) else ""
        return f"backfill:{self.workflow}{schema}"


class StartBackfill(BackfillOperation):
    """Enqueue a workflow without arguments in the migration's transaction. Reversing deletes the run."""

    def describe(self) -> str:
        return f"Start the backfill {self.workflow}"

    def database_forwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        connection, name = schema_editor.connection, self.workflow
        if not self._has_rows(app_label, from_state, connection.alias):
            return
        declaration = workflows.get(name)
        declaration.check_call((), {})
        options = declaration.fill_options(declaration.options, (), {})
        self._check_database(connection, options.queue)
        if _read_status(run_id := self._get_run_id(connection), connection) is not None:
            raise CommandError(
                f"The backfill {name!r} has been started before. To start it again, wait for its run to end, "
                f"and delete it with `manage.py durable_runs delete {run_id}`."
            )
        enqueue.enqueue_one(
            name,
            options.changed(id=run_id, on_conflict="reject"),
            enqueue.encoded(name, ((), {})),
            headers=HEADERS,
            makes_queue=True,
            using=connection.alias,
        )

    def database_backwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        run_id, using = self._get_run_id(schema_editor.connection), schema_editor.connection.alias
        if _read_status(run_id, schema_editor.connection) is not None:
            # A batch locks the table and then the run, so locking the run first could cause a deadlock.
            transaction.on_commit(partial(_remove_run, run_id, using), using)

    def _check_database(self, connection: Any, queue: str | None) -> None:
        """Raise CommandError unless the database of the rows can store the run."""
        using = connection.alias
        if using not in routing.aliases() or not routing.holds_queue(using, queue):
            raise CommandError(
                f"The rows of the backfill {self.workflow!r} are in the database {using!r}, but its queue is "
                "not. Route the queue to that database, or enqueue the workflow without a migration."
            )
        executor = MigrationExecutor(connection)
        if executor.migration_plan(executor.loader.graph.leaf_nodes("durable")):
            raise CommandError(
                f"The backfill {self.workflow!r} needs the current tables of django_durable. Run "
                f"`manage.py migrate durable --database {using}` first."
            )


class RequireBackfill(BackfillOperation):
    """Stop the migration with CommandError while the run that `StartBackfill` enqueued has not succeeded."""

    needs_worker = True  # A worker that starts must not wait for this migration.

    def describe(self) -> str:
        return f"Require the backfill {self.workflow} to be finished"

    def database_forwards(self, app_label: str, schema_editor: Any, from_state: Any, to_state: Any) -> None:
        connection, run_id = schema_editor.connection, self._get_run_id(schema_editor.connection)
        if not self._has_rows(app_label, from_state, connection.alias):
            return
        self._check_start()
        if (status := _read_status(run_id, connection)) not in (None, Status.SUCCESS):
            raise CommandError(
                f"The backfill {self.workflow!r} is incomplete (run {run_id}: {LABELS[status].lower()}). "
                f"{ADVICE.get(status, WAIT).format(id=run_id)} Then run migrate again."
            )
        if self.condition:
            raise CommandError(
                f"Some rows of {self.model_name!r} still match {self.condition}, but run {run_id} has "
                f"finished or is missing. Run `manage.py durable_enqueue {self.workflow}`, and wait for it "
                "to finish. Then run migrate again."
            )

    def _check_start(self) -> None:
        """Raise CommandError if no other migration starts the backfill, as with a misspelled name."""
        for migration in MigrationLoader(None).disk_migrations.values():
            own = [each for each in migration.operations if getattr(each, "workflow", None) == self.workflow]
            if own and all(isinstance(each, StartBackfill) for each in own):
                return
        raise CommandError(
            f"RequireBackfill needs a StartBackfill for {self.workflow!r} in an earlier migration, "
            "because a worker sees the run only after that migration has committed."
        )


def _remove_run(run_id: str, using: str) -> None:
    with suppress(TransitionRefused):  # It has already ended.
        commands.cancel([run_id], reason="its migration was reversed", using=using)
    commands.delete([run_id], using=using)


def _read_status(run_id: str, connection: Any) -> Any:
    """Return the status of a run, or None if the database lacks the run or even its table."""
    using, applied = connection.alias, MigrationRecorder(connection).applied_migrations()
    if using not in routing.aliases() or ("durable", "0001_initial") not in applied:
        return None
    return WorkflowStatus.objects.using(using).filter(pk=run_id).values_list("status", flat=True).first()
