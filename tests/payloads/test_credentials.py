"""A stored error masks the known credentials wherever they occur, and leaves what its handler may need."""

import base64
import re
import socket
import subprocess
from dataclasses import dataclass
from types import SimpleNamespace
from typing import NamedTuple
from urllib.parse import quote
from uuid import UUID

import psycopg
import pytest
import requests
from django.utils.functional import SimpleLazyObject
from django.utils.safestring import mark_safe

from django_durable import sleep, step, workflow
from django_durable.exceptions import StepRetriesExhausted
from django_durable.payloads.error_state import MAX_ARGUMENT, TEXT
from django_durable.payloads.serializer import decode_error, encode_error
from django_durable.testing import advance
from tests.system.fuzzed_data.graphs import Registered, as_attribute

KEY = "dummy4Kq7/Zt1Vw8Xn3+Rb6Yc9Md2Lf5"
MASK = "********"


class Login(NamedTuple):
    user: str
    password: str


@dataclass
class Account:
    details: object


def is_stored(error, secret=KEY):
    """Return whether any eight characters of the secret are stored, also in bytes."""
    text = encode_error(error)
    encoded = re.findall(r'byte\w+\\+",\\+"v\\+":\\+"([\w+/=]+)', text)
    text += "".join(base64.b64decode(each).decode("latin-1") for each in encoded)
    return any(secret[start : start + 8] in text for start in range(len(secret) - 7))


def store(error):
    return decode_error(encode_error(error))


def with_note(text):
    error = RuntimeError("refused")
    error.add_note(text)
    return error


def caused_by(cause, message="failed"):
    error = RuntimeError(message)
    error.__cause__ = cause
    return error


def prepare(**options):
    return requests.Request("GET", "https://shop.example/", **options).prepare()


PLACES = {
    "message": lambda key: RuntimeError(f"mysqldump -p{key} failed"),
    "note": lambda key: with_note(f"with {key}"),
    "cause": lambda key: caused_by(OSError(f"with {key}")),
    "group": lambda key: ExceptionGroup(f"with {key}", [ValueError([key])]),
    "attempts": lambda key: StepRetriesExhausted("pay", [ValueError(f"with {key}")] * 2),
    "command": lambda key: subprocess.CalledProcessError(2, ["dump", key], stderr=f"bad {key}".encode()),
    "URL": lambda key: RuntimeError(prepare(params={"key": key}).url),
    "path": lambda key: RuntimeError(f"https://shop.example/bot{quote(key)}/send"),
    "dataclass": lambda key: as_attribute(Account([Login("shop", key), {key: {1: {key}}}, key.encode()])),
    "safe string": lambda key: as_attribute([mark_safe(f"<a href='?key={key}'>")]),
    "bytearray": lambda key: as_attribute(bytearray(key.encode())),
    "object": lambda key: as_attribute(SimpleNamespace(login=key)),
    "repr of an iterator": lambda key: as_attribute(
        [type("Rows", (), {"__repr__": lambda _: "." * 65 + key})()]
    ),
    "middle of a long message": lambda key: RuntimeError("." * (MAX_ARGUMENT // 2 - 16) + key + "." * TEXT),
    "end of long bytes": lambda key: as_attribute(b"." * (TEXT - len(key)) + key.encode()),
}


@pytest.mark.parametrize("place", PLACES)
def test_a_key_from_the_settings_is_masked_wherever_it_occurs(settings, place):
    error = PLACES[place](KEY)
    assert is_stored(error)
    settings.SERVICE_API_KEY = KEY
    assert not is_stored(error)
    assert type(store(error)) is type(error)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("SMTP_PASSWORD", KEY),
        ("AWS_SECRET_ACCESS_KEY", KEY),
        ("SECRET_KEY_FALLBACKS", [KEY]),
        ("FROM_A_FILE_TOKEN", f"{KEY}\n"),
        ("WEBHOOK_SECRET", KEY.encode()),
        ("API_KEYS", {"shop": KEY}),
        ("API_KEYS", f"other,{KEY}"),
        ("ANYMAIL", {"MAILGUN_API_KEY": KEY}),
        ("WAREHOUSES", [{"OPTIONS": {"passwd": KEY}}]),
        ("OPENAI_KEY", KEY),
        ("STRIPE_KEY_LIVE", KEY),
        ("TOKENS", {"warehouse": {"eu": KEY}}),
        ("SHOP_API_URL", f"https://shop.example/?token={KEY}"),
        ("WAREHOUSE", f"host=db.example password={KEY} user=shop"),
        ("WAREHOUSE", f"Driver={{SQL Server}};Pwd={{{KEY}}};Uid=shop"),
        ("SHARDS", {"default": {"LOCATION": [f"redis://shop:{quote(KEY, safe='')}@127.0.0.1/0"]}}),
    ],
)
def test_credentials_are_found_in_each_kind_of_setting(settings, name, value):
    setattr(settings, name, value)
    assert str(store(RuntimeError(f"refused {KEY}"))) == f"refused {MASK}"


@pytest.mark.parametrize(
    ("name", "url"),
    [
        ("SLACK_WEBHOOK_URL", "https://hooks.example/services/T01/B02/dummy4Zq81LmT0pXw73Rk"),
        ("SENTRY_DSN", "https://dummy4Zq81LmT0pXw73Rk@errors.example/7"),
    ],
)
def test_the_key_in_a_url_from_the_environment_is_masked_even_without_its_host(monkeypatch, name, url):
    monkeypatch.setenv(name, url)
    for error in (RuntimeError(url), RuntimeError(f"no response for {url.partition('.example')[2]}")):
        assert not is_stored(error, "dummy4Zq81LmT0pXw73Rk")


@pytest.mark.parametrize(
    ("dsn", "password"),
    [
        ("postgresql://shop:{}@db.example:5432/shop", "marzipan"),
        ("postgresql://shop:{}@db.example/shop", "marzi/p@n#1"),
        ("redis://:{}@db.example/0", "marzipan"),
        ("postgresql://db.example/shop?password={}&sslmode=require", "marzipan"),
        ("jdbc:mysql://db.example/shop?password={}", "marzipan"),
        ("host=db.example password={} dbname=shop", "marzi&p;an"),
        ("password = {} host = db.example", r"'marzi \' pan'"),
        ("Server=db.example;Uid=shop;Pwd={};", "marzi pan"),
        ("DSN=shop;PWD={}", "{marzi;}}pan}"),
        ("Data Source=db.example; Password={}; User ID=shop", '"marzi;pan"'),
    ],
)
def test_the_password_of_any_connection_string_is_masked(dsn, password):
    given = dsn.format(password)
    assert str(store(OSError(f"{given} is down"))) == f"{dsn.format(MASK)} is down"
    assert store(as_attribute([given])).details == [dsn.format(f"{MASK}~masked~")]
    assert "marzi" not in encode_error(StepRetriesExhausted("load", [OSError(given, {"dsn": given})]))


@pytest.mark.parametrize(
    "text",
    [
        "http://shop.example:8000/users/ann@example.org",
        "https://shop.example/?to=ann:sales@example.org",
        "password=None is not allowed",
        "connect(host=host, password=password)",
    ],
)
def test_a_text_that_only_resembles_a_connection_string_is_left(text):
    assert str(store(ValueError(text))) == text


def test_a_variable_that_is_set_after_the_first_error_is_masked(monkeypatch):
    assert is_stored(RuntimeError(f"refused {KEY}"))
    monkeypatch.setenv("VAULT_TOKEN", KEY)
    assert not is_stored(RuntimeError(f"refused {KEY}"))


def test_a_lazy_or_circular_setting_does_no_harm(settings):
    settings.LAZY_TOKEN = SimpleLazyObject(lambda: pytest.fail("it was evaluated"))
    settings.TREE = tree = {"TOKEN": KEY}
    tree["parent"] = tree
    assert not is_stored(RuntimeError(f"refused {KEY}"))


@pytest.mark.parametrize(
    "options",
    [
        {"headers": {"Authorization": f"Bearer {KEY}"}},
        {"headers": {"X-Api-Key": KEY.encode()}},
        {"auth": ("api", KEY)},
        {"auth": (KEY, "X")},
        {"headers": {"Proxy-Authorization": "Basic abcde", "Authorization": f'Token token="{KEY}"'}},
    ],
    ids=["bearer", "bytes", "password", "user", "parameter"],
)
def test_a_credential_that_a_request_has_sent_is_masked_in_the_other_errors_too(options):
    error = caused_by(requests.ConnectionError(request=prepare(**options)), f"{KEY} was refused")
    assert not is_stored(error)


def test_even_a_weak_password_of_a_refused_connection_is_masked():
    password = "marzipan"
    with socket.socket() as closed, pytest.raises(psycopg.OperationalError) as raised:  # noqa: PT012
        closed.bind(("127.0.0.1", 0))
        psycopg.connect(host="127.0.0.1", port=closed.getsockname()[1], user="reader", password=password)
    assert not is_stored(raised.value, password)
    assert store(raised.value).pgconn.host == b"127.0.0.1"


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("BROKER_PASSWORD", "shop1"),
        ("BROKER_PASSWORD", "postgres\n"),
        ("BROKER_PASSWORD", "inventory_service"),
        ("EXPIRED_TOKEN", "AUTH_TOKEN_EXPIRED"),
        ("INVALID_PASSWORD", "Use 12 characters or more."),
        ("TENANT", KEY),
        ("CACHE_KEY", "shop:orders:v2-latest"),
        ("EXPORT_KEY", "exports/2030/report.csv"),
        ("OPENAI_API_VERSION", "2024-08-01-preview"),
        ("OPENAI_API_MODEL", "gpt-4o-mini-2024-07-18"),
        ("SHOP_API_URL", "https://a1b2c3d4e5.example/v2/orders?format=json"),
        ("STRIPE_WEBHOOK_URL", "https://shop.example/webhooks/stripe-v2/"),
        ("HASHER_OF_PASSWORDS", "django.contrib.auth.hashers.PBKDF2PasswordHasher"),
        ("KEY_FILE", "/run/secrets/a1b2c3d4e5f6.pem"),
    ],
)
def test_ordinary_text_and_other_settings_are_left(settings, name, value):
    setattr(settings, name, value)
    assert str(store(RuntimeError(f"about {value}"))) == f"about {value}"


@pytest.mark.parametrize("error", [ValueError(KEY), ValueError(KEY.encode()), Registered(KEY)], ids=repr)
def test_a_credential_that_is_by_itself_an_argument_is_left(settings, error):
    settings.SERVICE_API_KEY = KEY
    assert store(error).args == store(as_attribute(error)).details.args == error.args


def test_a_value_of_another_type_stays_readable(settings):
    settings.SERVICE_API_KEY = key = "7d9f2c1e-4b6a-4f0e-9a3d-5c8b1e2f7a6d"
    assert store(as_attribute(Account([UUID(key), key]))).details == Account([UUID(key), f"{MASK}~masked~"])


@pytest.mark.django_db
def test_a_workflow_reads_a_credential_only_if_the_error_passes_it_by_itself(settings):
    settings.SERVICE_API_KEY, settings.REFRESH_TOKEN = KEY, KEY[::-1]

    @step(name="credentials.call")
    def call():
        raise PermissionError(f"key={KEY}", KEY[::-1])

    @workflow(name="credentials.read")
    def read():
        try:
            call()
        except PermissionError as error:
            sleep(60)
            return error.args

    run = read.enqueue()
    advance(100)
    assert run.result_now == (f"key={MASK}", KEY[::-1])
