"""Reads the configuration file of one member of a PBFT group.

The file lists all members, and nothing in it ever changes except for addresses.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path

from bot.basics.vocabulary import Index
from bot.config.document import Entry, read_document
from bot.config.group import GroupFile, parse_address_entry, parse_mapping_with_keys, read_group_file, require_pattern
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.ed25519 import derive_public_key
from bot.consensus.quorum import NodeId

EXECUTOR_NAME = "executor"
PBFT_GROUP_PREFIX = "pbft-"
"""The prefix of the name of every PBFT group."""
FIXED_MEMBERS_MESSAGE = (
    "a PBFT group has fixed members: to change them, make a new group from a backup (docs/reference/machines.md#pbft)"
)
_HEX_32_BYTES = "[0-9a-f]{64}"
_REQUIRED_KEYS = ("group", "name", "certificate", "signing_key", "listen", "founded", "founded_hash", "members")


@dataclass(frozen=True, slots=True)
class PbftMember:
    """The name, address and public key of one member of a PBFT group."""

    name: str
    address: str
    public_key: bytes


@dataclass(frozen=True, slots=True)
class PbftFile:
    """The contents of the configuration file of one member of a PBFT group."""

    group: str
    me: NodeId
    certificate: Path
    key: bytes = field(repr=False)
    """This member's private key for signatures."""
    listen: tuple[str, int]
    founded: Index
    """The number of entries in the log with which all members start."""
    founded_hash: bytes
    """The hash of the last entry of the log with which all members start."""
    members: tuple[PbftMember, ...]
    """All members in the order of their ids, so the executor is first."""

    @property
    def name(self) -> str:
        return self.members[self.me].name

    @property
    def is_executor(self) -> bool:
        return self.me == EXECUTOR


def compute_group_name(members: Sequence[PbftMember], founded: int, founded_hash: bytes) -> str:
    """Compute the name of a PBFT group as a hash of its members' names and keys and of its initial log.

    Every signature covers this name, so members whose files differ in any of these cannot work together.
    """
    lines = (f"{member.name} {member.public_key.hex()}" for member in members)
    text = "\n".join((*lines, f"{founded} {founded_hash.hex()}"))
    return PBFT_GROUP_PREFIX + sha256(text.encode()).hexdigest()[:32]


def extract_pbft_member_name(owner: object) -> str | None:
    """Return the member's name if the ``owner`` of a ledger is in a PBFT group, and None otherwise."""
    name, separator, _ = str(owner).partition(f" of {PBFT_GROUP_PREFIX}")
    return name if separator else None


def read_member_file(path: Path) -> GroupFile | PbftFile:
    """Read the configuration file of a member of any kind of group, PBFT or not. Raises Misconfigured."""
    document = read_document(path)
    if not isinstance(document.value, dict) or not {"members", "signing_key"} & document.value.keys():
        return read_group_file(path)
    entries = parse_mapping_with_keys(document, _REQUIRED_KEYS, ())
    members = tuple(map(_parse_member, entries["members"].iter_list("[{name: a, address: …, public_key: …}]")))
    founded = Index(int(require_pattern(entries["founded"], "[0-9]{1,18}")))
    founded_hash = bytes.fromhex(require_pattern(entries["founded_hash"], _HEX_32_BYTES))
    if entries["group"].value != compute_group_name(members, founded, founded_hash):
        raise entries["group"].build_mistake(
            "does not fit the rest of this file: undo the edit; only addresses may be changed"
        )
    key = bytes.fromhex(require_pattern(entries["signing_key"], _HEX_32_BYTES))
    own_identity = (entries["name"].value, derive_public_key(key))
    own_id = next(
        (member_id for member_id, member in enumerate(members) if (member.name, member.public_key) == own_identity),
        None,
    )
    if own_id is None:
        raise entries["signing_key"].build_mistake("is not that of this member: use its own file")
    certificate = path.parent / entries["certificate"].parse_name()
    listen = parse_address_entry(entries["listen"])
    group = entries["group"].parse_name()
    return PbftFile(
        group=group,
        me=NodeId(own_id),
        certificate=certificate,
        key=key,
        listen=listen,
        founded=founded,
        founded_hash=founded_hash,
        members=members,
    )


def _parse_member(entry: Entry) -> PbftMember:
    entries = parse_mapping_with_keys(entry, ("name", "address", "public_key"), ())
    parse_address_entry(entries["address"])
    key = bytes.fromhex(require_pattern(entries["public_key"], _HEX_32_BYTES))
    return PbftMember(entries["name"].parse_name(), str(entries["address"].value).strip(), key)
