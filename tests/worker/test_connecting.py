"""A worker waits after a temporary connection error, and exits after a permanent one."""

import socket
import struct
import threading
from collections.abc import Iterator

import psycopg
import pytest
from django.db.utils import ConnectionHandler
from packaging.version import Version

from django_durable.worker import startup

NO_ENCRYPTION = {80877103, 80877104}  # what asks for TLS and GSS
LASTING = {
    "3D000": 'database "shop" does not exist',
    "28000": 'role "ada" does not exist',
    "28P01": 'password authentication failed for user "ada"',
    "42501": 'permission denied for database "shop"',
    "08P01": "no such database: shop",
}
PASSING = {
    "57P03": "the database system is starting up",
    "53300": "sorry, too many clients already",
    "55000": 'database "shop" is not currently accepting connections',
    "XX000": 'relation mapping file "global/pg_filenode.map" does not exist',
}
HBA = 'no pg_hba.conf entry for host "10.0.0.1", user "ada", database "shop", no encryption'


class Refuser:
    """Answers every start of a session with one error."""

    def __init__(self, code: str, message: str) -> None:
        self._answer = self._packet(code, message)
        self._socket = socket.create_server(("127.0.0.1", 0))
        self.port = self._socket.getsockname()[1]
        self._thread = threading.Thread(target=self._serve)
        self._thread.start()

    def close(self) -> None:
        self._socket.shutdown(socket.SHUT_RDWR)
        self._socket.close()
        self._thread.join()

    def _serve(self) -> None:
        while True:
            try:
                session, _ = self._socket.accept()
            except OSError:
                return
            with session:
                self._refuse(session)

    def _refuse(self, session: socket.socket) -> None:
        while head := session.recv(8, socket.MSG_WAITALL):
            length, what = struct.unpack("!II", head)
            session.recv(length - 8, socket.MSG_WAITALL) if length > 8 else None
            if what not in NO_ENCRYPTION:
                session.sendall(self._answer)
                return
            session.sendall(b"N")

    def _packet(self, code: str, message: str) -> bytes:
        fields = b"".join(
            mark + text.encode() + b"\0" for mark, text in ((b"S", "FATAL"), (b"C", code), (b"M", message))
        )
        return b"E" + struct.pack("!I", len(fields) + 5) + fields + b"\0"


@pytest.fixture
def refusers() -> Iterator[list[Refuser]]:
    running: list[Refuser] = []
    yield running
    for refuser in running:
        refuser.close()


@pytest.fixture
def connect(monkeypatch):
    """Configure the only database, and try it."""

    def connect(**settings: object) -> str | None:
        base = {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": "shop",
            "USER": "ada",
            "PASSWORD": "secret",
        }
        monkeypatch.setattr(
            "django_durable.database.connections.connections",
            ConnectionHandler({"default": {**base, **settings}}),
        )
        return startup.find_permanent_error("default")

    return connect


@pytest.mark.parametrize(("code", "message"), [*LASTING.items(), ("28000", HBA)])
def test_a_permanent_connection_error_is_reported_in_one_line(refusers, connect, code, message):
    refusers.append(Refuser(code, message))
    told = connect(HOST="127.0.0.1", PORT=refusers[0].port)
    assert message in told
    assert "\n" not in told
    assert "secret" not in told


@pytest.mark.parametrize(("code", "message"), PASSING.items())
def test_a_temporary_connection_error_is_not_treated_as_permanent(refusers, connect, code, message):
    refusers.append(Refuser(code, message))
    assert connect(HOST="127.0.0.1", PORT=refusers[0].port) is None


def test_a_localized_connection_error_is_not_treated_as_permanent(refusers, connect):
    refusers.append(Refuser("3D000", "Datenbank »shop« existiert nicht"))
    assert connect(HOST="127.0.0.1", PORT=refusers[0].port) is None


@pytest.mark.xfail(
    Version(psycopg.__version__) < Version("3.2.8"), reason="psycopg reports only the last host's error"
)
def test_a_connection_error_is_permanent_only_if_it_is_permanent_for_all_hosts(refusers, connect):
    refusers += [Refuser("28P01", LASTING["28P01"]), Refuser("57P03", PASSING["57P03"])]
    here, there = (str(refuser.port) for refuser in refusers)
    hosts = "127.0.0.1,127.0.0.1"
    assert connect(HOST=hosts, PORT=f"{here},{here}") is not None
    assert connect(HOST=hosts, PORT=f"{here},{there}") is None
    assert connect(HOST=hosts, PORT=f"{there},{here}") is None


@pytest.mark.parametrize(
    "settings",
    [
        {"PORT": "abc"},
        {"NAME": "", "OPTIONS": {}},
        {"OPTIONS": {"sslmode": "perhaps"}},
        {"OPTIONS": {"no_such_option": 1}},
        {"OPTIONS": {"service": "nowhere"}, "NAME": ""},
    ],
    ids=str,
)
def test_invalid_connection_settings_are_reported_as_permanent(connect, settings):
    assert connect(HOST="127.0.0.1", **settings)


def test_a_permanent_connection_error_is_also_reported_with_a_connection_pool(refusers, connect):
    refusers.append(Refuser("3D000", LASTING["3D000"]))
    assert connect(HOST="127.0.0.1", PORT=refusers[0].port, OPTIONS={"pool": True})


def test_an_unreachable_server_is_not_treated_as_a_permanent_connection_error(connect):
    with socket.create_server(("127.0.0.1", 0)) as closed:
        port = closed.getsockname()[1]
    assert connect(HOST="127.0.0.1", PORT=port) is None
    assert connect(HOST="nowhere.invalid") is None
