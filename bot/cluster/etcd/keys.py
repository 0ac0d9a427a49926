"""Builds and parses the parts of etcd's transactions, in the JSON of its gateway.

In that JSON, bytes are base64, and zeros are left out of answers.
"""

from base64 import b64decode, b64encode
from collections.abc import Sequence
from typing import Any

from bot.basics.record import Record

Json = dict[str, Any]


class Stored(Record):
    """A key in etcd with its value and metadata."""

    key: str = ""
    value: bytes = b""
    revision: int = 0
    """The revision of the last write to the key."""
    version: int = 0
    """How often the key was written."""
    lease: int = 0


ABSENT_KEY = Stored()
"""Stands for a key that does not exist."""


class KeySpace:
    """Builds the operations and conditions of etcd transactions for the keys under one prefix, and parses
    their answers.

    Names are relative to ``prefix``. A name that ends with a slash means all keys below it.
    """

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix

    def build_range(self, name: str, end: str | None = None) -> Json:
        """Return the key range for ``name``: one key, all keys below it, or the keys from it up to ``end``."""
        if name.endswith("/"):
            end = name[:-1] + chr(ord("/") + 1)
        return {"key": self._encode_key(name)} | ({"range_end": self._encode_key(end)} if end else {})

    def build_get(self, name: str, end: str | None = None, **options: object) -> Json:
        return {"request_range": self.build_range(name, end) | options}

    def build_put(self, name: str, value: bytes = b"", lease: int = 0) -> Json:
        fields = {"value": b64encode(value).decode(), "lease": str(lease)}
        return {"request_put": self.build_range(name) | fields}

    def build_delete(self, name: str) -> Json:
        return {"request_delete_range": self.build_range(name)}

    def require_revision(self, name: str, revision: int) -> Json:
        """Return the condition that ``name`` was last written at ``revision``. Revision 0 means that the key
        does not exist.
        """
        return self.build_range(name) | {"target": "MOD", "mod_revision": str(revision)}

    def require_version_below(self, name: str, version: int) -> Json:
        """Return the condition that ``name`` has been written fewer than ``version`` times."""
        return self.build_range(name) | {"target": "VERSION", "result": "LESS", "version": str(version)}

    def parse_get_results(self, answer: Json) -> list[list[Stored]]:
        """Return the keys that each read of a transaction found, as one list for each read."""
        ranges = (response.get("response_range") for response in answer.get("responses", ()))
        return [
            list(map(self.parse_key_value, key_range.get("kvs", ()))) for key_range in ranges if key_range is not None
        ]

    def parse_key_value(self, pair: Json) -> Stored:
        return Stored(
            b64decode(pair["key"]).decode().removeprefix(self._prefix),
            b64decode(pair.get("value", "")),
            *(int(pair.get(name, 0)) for name in ("mod_revision", "version", "lease")),
        )

    def _encode_key(self, name: str) -> str:
        return b64encode((self._prefix + name).encode()).decode()


def build_transaction(then: Sequence[Json], when: Sequence[Json] = (), otherwise: Sequence[Json] = ()) -> Json:
    """Return an etcd transaction that runs ``then`` if all conditions in ``when`` hold, and ``otherwise`` if not."""
    return {"compare": when, "success": then, "failure": otherwise}


def get_revision(answer: Json) -> int:
    """Return the revision at which etcd gave ``answer``."""
    return int(answer["header"]["revision"])


def get_first_or_absent(key_values: Sequence[Stored]) -> Stored:
    """Return the first key that a read found, or ``ABSENT_KEY`` if it found none."""
    return key_values[0] if key_values else ABSENT_KEY
