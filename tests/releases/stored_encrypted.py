"""The encrypted runs that are in the dumps from 0.4.0 on. Leave them as they are."""

from base64 import urlsafe_b64encode

from cryptography.fernet import Fernet

from django_durable import recv, step, workflow
from django_durable.payloads.serializer import json_serializer
from tests.releases.stored_features import HOUR, perform

QUEUE = "encrypted"
DURABLE = {"SERIALIZER": "tests.releases.stored_encrypted.encrypted"}


class Encrypted:
    tag = "stored"
    covers_errors = True
    cipher = Fernet(urlsafe_b64encode(b"for tests only".ljust(32)))

    def dumps(self, value, where):
        return self.cipher.encrypt(json_serializer.dumps(value, where).encode()).decode()

    def loads(self, text):
        return json_serializer.loads(self.cipher.decrypt(text).decode())


encrypted = Encrypted()


@step
def refund(card, row):
    perform(f"refund {card}")


@step(undo=refund, max_attempts=2, interval=HOUR)
def charge(card, row):
    return perform(f"charge {card}")


@workflow(name="stored.pay")
def pay(card, row=None):
    charge(card, row)
    recv()
