"""The server fixtures work as intended. For example, a simulated failover really loses commits."""

import pytest


def test_promoting_a_replica_loses_the_commits_made_after_its_replication_was_stopped(
    postgres, replica, start_pgbouncer
):
    pooler = start_pgbouncer()
    pooler.query("CREATE TABLE numbers AS SELECT 1 AS n")
    replica.hold_back()
    pooler.query("INSERT INTO numbers VALUES (2)")

    postgres.crash()
    replica.promote()
    pooler.point_to(replica)

    pooler.query("INSERT INTO numbers VALUES (3)")
    assert pooler.query("SELECT n FROM numbers ORDER BY n") == [(1,), (3,)]


@pytest.mark.parametrize("migrated", [False])
def test_a_replica_takes_over_the_address_of_a_frozen_primary(postgres, replica, project):
    project.manage("migrate")
    replica.hold_back()
    postgres.freeze()

    replica.take_over()

    assert replica.url() == project.environment["DATABASE_URL"]
    project.manage("migrate", "--check")
