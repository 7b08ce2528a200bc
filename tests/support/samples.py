"""Values that are awkward to store or to restore."""

STRANGE = [
    "it's",
    'say "x"',
    "50%",
    "%s",
    "%(keys)s",
    "back\\slash",
    "{a,b}",
    "NULL",
    "ä漢",
    "p:x",
    "k:",
    ";--",
]


class DeclaredFault(Exception):
    def __init__(self, code, detail):
        super().__init__(f"{code}: {detail}")
        self.code = code
        self.detail = detail
