"""The serializer of the event "key rotation"."""

import os

from cryptography.fernet import Fernet, MultiFernet

from django_durable.payloads.serializer import json_serializer


class Encrypted:
    tag = "fernet"
    covers_errors = True

    @property
    def cipher(self):
        return MultiFernet(map(Fernet, os.environ["PAYLOAD_KEYS"].split(",")))

    def dumps(self, value, where):
        return self.cipher.encrypt(json_serializer.dumps(value, where).encode()).decode()

    def loads(self, text):
        return json_serializer.loads(self.cipher.decrypt(text).decode())


encrypted = Encrypted()
