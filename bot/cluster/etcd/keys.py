"""Parts of etcd's transactions, as the JSON of its gateway: bytes are base64, and zeros are left out of answers."""

from base64 import b64decode, b64encode
from collections.abc import Sequence
from typing import Any

from bot.frozen import dataclass

Json = dict[str, Any]


@dataclass(frozen=True, slots=True)
class Stored:
    """``revision``: of the last write to the key. ``version``: how often it was written."""

    key: str = ""
    value: bytes = b""
    revision: int = 0
    version: int = 0
    lease: int = 0


ABSENT = Stored()


class Keys:
    """Names are relative to ``prefix``. One that ends with a slash means all keys below it."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix

    def span(self, name: str, end: str | None = None) -> Json:
        if name.endswith("/"):
            end = name[:-1] + chr(ord("/") + 1)
        return {"key": self._key(name)} | ({"range_end": self._key(end)} if end else {})

    def get(self, name: str, end: str | None = None, **options: object) -> Json:
        return {"request_range": self.span(name, end) | options}

    def put(self, name: str, value: bytes = b"", lease: int = 0) -> Json:
        stored = {"value": b64encode(value).decode(), "lease": str(lease)}
        return {"request_put": self.span(name) | stored}

    def delete(self, name: str) -> Json:
        return {"request_delete_range": self.span(name)}

    def written_at(self, name: str, revision: int) -> Json:
        """A condition. Revision 0 means that the key does not exist."""
        return self.span(name) | {"target": "MOD", "mod_revision": str(revision)}

    def version_below(self, name: str, version: int) -> Json:
        return self.span(name) | {"target": "VERSION", "result": "LESS", "version": str(version)}

    def found(self, answer: Json) -> list[list[Stored]]:
        """What each ``get`` of a transaction returned."""
        ranges = (one.get("response_range") for one in answer.get("responses", ()))
        return [list(map(self.stored, one.get("kvs", ()))) for one in ranges if one is not None]

    def stored(self, pair: Json) -> Stored:
        return Stored(
            b64decode(pair["key"]).decode().removeprefix(self._prefix),
            b64decode(pair.get("value", "")),
            *(int(pair.get(name, 0)) for name in ("mod_revision", "version", "lease")),
        )

    def _key(self, name: str) -> str:
        return b64encode((self._prefix + name).encode()).decode()


def transaction(
    then: Sequence[Json], when: Sequence[Json] = (), otherwise: Sequence[Json] = ()
) -> Json:
    return {"compare": when, "success": then, "failure": otherwise}


def revision_of(answer: Json) -> int:
    return int(answer["header"]["revision"])


def only(found: Sequence[Stored]) -> Stored:
    return found[0] if found else ABSENT
