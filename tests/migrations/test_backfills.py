"""StartBackfill and RequireBackfill, in migrations of the test app that `migrate` finds on disk."""

import sys
from io import StringIO

import pytest
from django.core.management import CommandError, call_command
from django.core.management.sql import emit_post_migrate_signal
from django.db.migrations.recorder import MigrationRecorder
from django.db.models import F

from django_durable import Status, in_batches, retrieve, step, workflow
from django_durable.exceptions import UnknownWorkflow
from django_durable.worker.maintenance.retention import Pruner
from django_durable.models import WorkflowStatus
from django_durable.testing import drain, fail_step, shift
from django_durable.worker.startup import find_unapplied_migrations
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

RUN = "backfill:test.fill"
START, REQUIRE = 'StartBackfill("ledger", "test.fill")', 'RequireBackfill("ledger", "test.fill")'
SOURCE = """
from django.db import migrations
from django.db.models import Q
from django_durable.operations import RequireBackfill, StartBackfill

class Migration(migrations.Migration):
    dependencies = [("testapp", "{}")]
    operations = [{}]
"""


@step(atomic=True)
def increment(rows):
    rows.update(amount=F("amount") + 1)


@pytest.fixture(autouse=True)
def write_migrations(tmp_path, monkeypatch):
    from tests.testapp import migrations

    @workflow(name="test.fill", priority=3)
    def fill():
        return in_batches(Ledger.objects.all(), increment)

    def write(start=START, require=REQUIRE):
        (tmp_path / "0002_start.py").write_text(SOURCE.format("0001_initial", start))
        (tmp_path / "0003_require.py").write_text(SOURCE.format("0002_start", require))

    monkeypatch.setattr(migrations, "__path__", [*migrations.__path__, str(tmp_path)])
    monkeypatch.setattr("django.db.migrations.loader.reload", lambda module: module)
    monkeypatch.setattr(
        "django.core.management.commands.migrate.emit_post_migrate_signal", lambda *a, **k: None
    )
    write()
    yield write
    for name in ("0002_start", "0002_both", "0003_require"):
        sys.modules.pop(f"{migrations.__name__}.{name}", None)


@pytest.fixture
def row(db):
    return Ledger.objects.create(amount=0)


def migrate(*target):
    call_command("migrate", "testapp", *target, verbosity=0)


def test_require_backfill_passes_if_the_backfill_was_skipped_because_the_table_was_empty():
    migrate("0002")
    Ledger.objects.create()
    migrate()
    assert not WorkflowStatus.objects.exists()


def test_require_backfill_fails_with_instructions_until_the_backfill_has_succeeded(row):
    with pytest.raises(CommandError, match=f"{RUN}: queued.*run_queues"):
        migrate()
    assert WorkflowStatus.objects.get(pk=RUN).priority == 3
    with fail_step(increment, ValueError):
        drain()
    shift(60)
    Pruner("default", {"ERROR": 1, "SUCCESS": 1}).run_once()
    with pytest.raises(CommandError, match=f"durable_runs retry {RUN}"):
        migrate()
    call_command("durable_runs", "retry", RUN, stdout=StringIO())
    drain()
    migrate()
    assert Ledger.objects.get().amount == 1


def test_require_backfill_passes_after_the_successful_backfill_run_was_pruned(row):
    migrate("0002")
    drain()
    shift(60)
    assert Pruner("default", {"SUCCESS": 1}).run_once().total == 1
    migrate()


def test_a_failed_migration_starts_no_backfill(row, write_migrations):
    write_migrations(start=f"{START}, migrations.RunPython(lambda *_: 1 / 0)")
    with pytest.raises(ZeroDivisionError):
        migrate()
    assert not WorkflowStatus.objects.exists()


def test_reversing_start_backfill_deletes_its_run_so_that_the_migration_can_be_reapplied(
    row, django_capture_on_commit_callbacks
):
    for _ in range(2):
        migrate("0002")
        assert retrieve(RUN).status == Status.ENQUEUED
        with django_capture_on_commit_callbacks(execute=True):
            migrate("0001")
            assert retrieve(RUN).status == Status.ENQUEUED  # Locking it now could deadlock with a batch.
        assert not WorkflowStatus.objects.exists()


def test_starting_a_backfill_twice_says_how_to_delete_the_first_run(row, write_migrations):
    write_migrations(require=START)
    with pytest.raises(CommandError, match=f"durable_runs delete {RUN}"):
        migrate()


def test_a_worker_ignores_an_unapplied_migration_that_requires_an_unfinished_backfill(row):
    assert len(find_unapplied_migrations("default")) == 2
    migrate("0002")
    assert find_unapplied_migrations("default") == []
    drain()
    assert find_unapplied_migrations("default") == ["testapp.0003_require"]


def test_a_backfill_is_skipped_if_no_rows_match_its_condition(row, write_migrations):
    write_migrations(*(each.replace(")", ", condition=Q(amount=None))") for each in (START, REQUIRE)))
    migrate()
    assert not WorkflowStatus.objects.exists()


def test_require_backfill_fails_if_the_backfill_run_was_deleted_before_it_filled_the_rows(
    row, write_migrations
):
    write_migrations(require=REQUIRE.replace(")", ", condition=Q(amount=0))"))
    migrate("0002")
    retrieve(RUN).cancel()
    retrieve(RUN).delete()
    with pytest.raises(CommandError, match=r"durable_enqueue test\.fill"):
        migrate()
    call_command("durable_enqueue", "test.fill", stdout=StringIO())
    drain()
    migrate()


@pytest.mark.parametrize(
    "operations",
    [{"require": REQUIRE.replace(".fill", ".fil")}, {"start": f"{START}, {REQUIRE}", "require": ""}],
    ids=["misspelled", "same migration"],
)
def test_require_backfill_needs_a_start_backfill_in_an_earlier_migration(row, write_migrations, operations):
    write_migrations(**operations)
    with pytest.raises(CommandError, match="needs a StartBackfill"):
        migrate()


def test_start_backfill_raises_for_an_unknown_workflow(row, write_migrations):
    write_migrations(start=START.replace(".fill", ".fil"))
    with pytest.raises(UnknownWorkflow):
        migrate()


@pytest.fixture
def migrate_package():
    """Make the last migration of the package look unapplied, until the returned function is called."""
    last = MigrationRecorder.Migration.objects.filter(app="durable").latest("name")
    last.delete()

    def migrate_package():
        last.save()
        emit_post_migrate_signal(0, False, "default")

    return migrate_package


def test_a_backfill_is_postponed_until_the_durable_tables_exist(row, migrate_package):
    for _ in range(2):
        with pytest.raises(CommandError, match="migrate durable"):
            migrate()
    assert not WorkflowStatus.objects.exists()
    migrate_package()
    migrate_package()
    assert drain() == 1
    migrate()
    assert Ledger.objects.get().amount == 1


def test_reversing_a_migration_discards_its_postponed_backfill(row, migrate_package):
    migrate("0002")
    migrate("0001")
    migrate_package()
    assert not WorkflowStatus.objects.exists()


def test_start_backfill_and_require_backfill_cannot_be_squashed_together():
    with pytest.raises(CommandError, match="cannot be squashed"):
        call_command("squashmigrations", "testapp", "0002", "0003", interactive=False, verbosity=0)


def test_a_squashed_migration_that_both_starts_and_requires_a_backfill_fails_with_instructions(row, tmp_path):
    replaces = '    replaces = [("testapp", "0002_start"), ("testapp", "0003_require")]'
    (tmp_path / "0002_both.py").write_text(SOURCE.format("0001_initial", f"{START}, {REQUIRE}") + replaces)
    with pytest.raises(CommandError, match="migrate testapp 0002_start"):
        migrate()
    (tmp_path / "0002_both.py").rename(tmp_path / "away")
    migrate("0002_start")
    (tmp_path / "away").rename(tmp_path / "0002_both.py")
    drain()
    migrate()
    assert Ledger.objects.get().amount == 1


def test_sqlmigrate_starts_no_backfill(row):
    for name in ("0002", "0003"):
        assert "backfill test.fill" in call_command("sqlmigrate", "testapp", name, stdout=StringIO())
    assert not WorkflowStatus.objects.exists()


def test_a_backfill_is_skipped_on_a_database_that_a_router_excludes(row, settings):
    class Elsewhere:
        def allow_migrate(self, db, app_label, **hints):
            return app_label != "testapp"

    settings.DATABASE_ROUTERS = [Elsewhere()]
    migrate()
    assert not WorkflowStatus.objects.exists()
