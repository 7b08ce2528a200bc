"""Connects through the simulated network while a seed runs, and directly otherwise."""

from django.db.backends.postgresql import base
from psycopg import IsolationLevel

from tests.system.simulation.network import Connection, Network


class Cursor(base.Cursor):
    def execute(self, query, params=None, **options):
        return self.connection.send(query, lambda: base.Cursor.execute(self, query, params, **options))


class DatabaseWrapper(base.DatabaseWrapper):
    def get_new_connection(self, conn_params):
        if Network.active is None:
            return super().get_new_connection(conn_params)
        self.isolation_level = IsolationLevel.READ_COMMITTED
        return Network.active.connect(conn_params)

    def create_cursor(self, name=None):
        return (
            Cursor(self.connection)
            if isinstance(self.connection, Connection)
            else super().create_cursor(name)
        )

    def is_usable(self) -> bool:
        return self.connection is not None and not self.connection.closed and not self.connection.is_cut
