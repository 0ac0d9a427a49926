"""Reads the file of one member of a PBFT group. It lists all members, and never changes but for addresses."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path

from bot.config.document import Entry, read_document
from bot.config.group import GroupFile, address_in, like, read_group_file, rows_of
from bot.consensus.quorum import NodeId
from bot.vocabulary import Index

EXECUTOR_NAME = "executor"
PREFIX = "pbft-"
"""Begins the name of each such group."""
FIXED = "a PBFT group has fixed members: to change them, make a new group from a backup (docs/machines.md#pbft)"
_KEY = "[0-9a-f]{64}"
_KEYS = (
    "group",
    "name",
    "certificate",
    "signing_key",
    "listen",
    "founded",
    "founded_hash",
    "members",
)


@dataclass(frozen=True, slots=True)
class Party:
    name: str
    address: str
    public_key: bytes


@dataclass(frozen=True, slots=True)
class PbftFile:
    """``members``: by id, so the executor is first. ``key``: this member's, for signatures.

    All start with the same log of ``founded`` entries, of which the last has the hash ``founded_hash``.
    """

    group: str
    me: NodeId
    certificate: Path
    key: bytes = field(repr=False)
    listen: tuple[str, int]
    founded: Index
    founded_hash: bytes
    members: tuple[Party, ...]

    @property
    def name(self) -> str:
        return self.members[self.me].name

    @property
    def executes(self) -> bool:
        from bot.consensus.pbft.committee import EXECUTOR  # noqa: PLC0415 only a PBFT member loads it

        return self.me == EXECUTOR


def group_name(members: Sequence[Party], founded: int, founded_hash: bytes) -> str:
    """Each signature covers it. So members whose files differ in one of these cannot work together."""
    lines = (f"{one.name} {one.public_key.hex()}" for one in members)
    text = "\n".join((*lines, f"{founded} {founded_hash.hex()}"))
    return PREFIX + sha256(text.encode()).hexdigest()[:32]


def pbft_name(owner: object) -> str | None:
    """The member's name, if the ``owner`` of a ledger is in a PBFT group."""
    name, found, _ = str(owner).partition(f" of {PREFIX}")
    return name if found else None


def read_member_file(path: Path) -> GroupFile | PbftFile:
    """Of any kind of group. Raises Misconfigured."""
    document = read_document(path)
    if (
        not isinstance(document.value, dict)
        or not {"members", "signing_key"} & document.value.keys()
    ):
        return read_group_file(path)
    rows = rows_of(document, _KEYS, ())
    members = tuple(map(_party, rows["members"].rows("[{name: a, address: …, public_key: …}]")))
    founded = Index(int(like(rows["founded"], "[0-9]{1,18}")))
    founded_hash = bytes.fromhex(like(rows["founded_hash"], _KEY))
    if rows["group"].value != group_name(members, founded, founded_hash):
        raise rows["group"].mistake(
            "does not fit the rest of this file: undo the edit; only addresses may be changed"
        )
    key = bytes.fromhex(like(rows["signing_key"], _KEY))
    from bot.consensus.pbft.ed25519 import public_key  # noqa: PLC0415 only a PBFT member loads it

    own = (rows["name"].value, public_key(key))
    me = next((nth for nth, one in enumerate(members) if (one.name, one.public_key) == own), None)
    if me is None:
        raise rows["signing_key"].mistake("is not that of this member: use its own file")
    certificate = path.parent / rows["certificate"].text()
    listen = address_in(rows["listen"])
    group = rows["group"].text()
    return PbftFile(
        group=group,
        me=NodeId(me),
        certificate=certificate,
        key=key,
        listen=listen,
        founded=founded,
        founded_hash=founded_hash,
        members=members,
    )


def _party(entry: Entry) -> Party:
    rows = rows_of(entry, ("name", "address", "public_key"), ())
    address_in(rows["address"])
    key = bytes.fromhex(like(rows["public_key"], _KEY))
    return Party(rows["name"].text(), str(rows["address"].value).strip(), key)
