"""The state as canonical bytes, and back: equal states give equal bytes on every machine, in whatever order they were
built.

A snapshot only saves folding the log again; the log is authoritative. A snapshot of another fold version is not read.
"""

from collections.abc import Mapping
from hashlib import sha256
from types import GenericAlias
from typing import Any, TypeAlias

from immutables import Map

from bot.errors import BrokenInvariant
from bot.frozen import dataclass
from bot.record import codec
from bot.record.action import ActionId, Aspect, Restore
from bot.record.codec import Tagged
from bot.record.draft import Spent
from bot.record.fact import BodySeen
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Origin
from bot.record.observed import AppSeen
from bot.record.payload import DeliveryMissed
from bot.record.policy import ConfigFile, FilePlace, Policy
from bot.record.text import Place
from bot.state.fold.evolve import FOLD_VERSION
from bot.state.model import FIELDS, TABLES, Account, LinkRecord, Repository, State, Statement
from bot.state.pending import DueErasure, Mistaken, Own, Pending, PostedReply, Refusal, Waiting
from bot.state.table import Key, Value
from bot.state.tables import FEATURE_TABLES, FeatureTable
from bot.vocabulary import (
    CommentId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    RepoId,
    RepoName,
    StateHash,
    Term,
)

Pairs: TypeAlias = tuple[tuple[Key, Value], ...]
"""A map in a snapshot: its pairs, sorted by key."""


@dataclass(frozen=True, slots=True)
class _Pending:
    """:class:`Pending`, field by field, with its action tagged."""

    cause: str
    action: Tagged
    place: tuple[Index, int]
    as_of: Index
    attempts: int
    attempting: bool
    first_attempt: Instant | None
    last_attempt: Instant | None
    uncertain: bool
    retry_at: Instant | None
    settle_at: Instant | None
    comment: CommentId | None
    postponed: int
    since: Instant | None
    names: tuple[RepoId, ...]
    titles: tuple[IssueId, ...]
    set_at: Instant


@dataclass(frozen=True, slots=True)
class _State:
    """:class:`State`, field by field."""

    applied: Index
    recorded_at: Instant
    term: Term
    policy: Policy
    policy_hash: str
    files: Pairs[FilePlace, ConfigFile]
    app: AppSeen | None
    first_owner: str | None
    saved: int
    reconciled: Instant
    installations: Pairs[InstallationId, Account]
    repositories: Pairs[RepoId, Repository]
    left: Pairs[RepoId, Index]
    uninstalled: Pairs[InstallationId, Index]
    imports: Pairs[RepoId, Index]
    changed: Pairs[RepoId, Instant]
    names: Pairs[RepoName, RepoId]
    former: Pairs[RepoName, RepoId]
    items: Pairs[IssueId, ItemSnapshot]
    moved: Pairs[IssueId, IssueId]
    since: Pairs[IssueId, Instant]
    turned: Pairs[IssueId, Instant]
    heads: Pairs[IssueId, str]
    headed: Pairs[IssueId, Instant]
    statements: Pairs[Origin, Statement]
    origins_of: Pairs[IssueId, tuple[Origin, ...]]
    links: Pairs[Link, LinkRecord]
    links_of: Pairs[IssueId, tuple[Link, ...]]
    away: Pairs[Link, LinkRecord]
    replies: Pairs[IssueId, tuple[Instant, ...]]
    limited: Pairs[IssueId, Instant]
    spoken: Pairs[IssueId, tuple[PostedReply, ...]]
    mistaken: Pairs[IssueId, tuple[Mistaken, ...]]
    refused: Pairs[IssueId, tuple[Refusal, ...]]
    own: Pairs[tuple[IssueId, Aspect], Own]
    restores: Pairs[IssueId, tuple[Restore, ...]]
    bodies: Pairs[IssueId, tuple[BodySeen, ...]]
    waiting: Pairs[str, Waiting]
    missed: Pairs[str, DeliveryMissed]
    outbox: Pairs[ActionId, _Pending]
    desired: Pairs[tuple[IssueId, str], ActionId]
    erasing: Pairs[Place, DueErasure]
    briefed: Pairs[IssueId, tuple[IssueId, ...]]
    spent: tuple[int, Spent]
    written: Pairs[InstallationId, tuple[Instant, ...]]
    tables: tuple[Tagged, ...]
    versions: Pairs[str, Index]


@dataclass(frozen=True, slots=True)
class _Snapshot:
    fold_version: int
    state: _State


def save(state: State) -> bytes:
    """The canonical bytes of ``state``."""
    values: dict[str, Any] = {name: _spelled(getattr(state, name)) for name in FIELDS}
    values["outbox"] = tuple((key, _wire(pending)) for key, pending in values["outbox"])
    values["tables"] = tuple(
        codec.part(name, _spelled(table)) for name, table in sorted(state.tables.items()) if table
    )
    return codec.dump(_Snapshot(FOLD_VERSION, _State(**values)))


def load(data: bytes) -> State:
    """The state that :func:`save` wrote. Raises BrokenInvariant for one of another fold version."""
    snapshot = codec.load(_Snapshot, data)
    if snapshot.fold_version != FOLD_VERSION:
        raise BrokenInvariant(
            f"a snapshot of fold version {snapshot.fold_version} where {FOLD_VERSION} is needed"
        )
    values: dict[str, Any] = {name: getattr(snapshot.state, name) for name in FIELDS}
    values["outbox"] = tuple((key, _pending(wire)) for key, wire in values["outbox"])
    values |= {name: Map(values[name]) for name in TABLES}
    values["tables"] = _tables({one.kind: one for one in snapshot.state.tables})
    return State(**values)


def state_hash(state: State) -> StateHash:
    """Identifies the state: replicas at the same index and fold version have the same hash."""
    return StateHash(sha256(save(state)).hexdigest())


def _spelled(value: object) -> Any:
    return tuple(sorted(value.items(), key=_key)) if isinstance(value, Map) else value


def _tables(saved: Mapping[str, Tagged]) -> Map[str, Map[Any, Any]]:
    """The tables of features. One that was empty, or did not exist yet, is not in the snapshot."""
    return Map(
        {
            table.name: Map(_pairs(table, saved[table.name])) if table.name in saved else Map()
            for table in FEATURE_TABLES.rows
        }
    )


def _pairs(table: FeatureTable[Key, Value], saved: Tagged) -> Any:
    pair = GenericAlias(tuple, (table.key, table.value))
    shape: Any = GenericAlias(tuple, (pair, ...))
    return codec.load(shape, saved.data)


def _key(pair: tuple[Key, Value]) -> Key:
    return pair[0]


def _wire(pending: Pending) -> _Pending:
    values = {name: getattr(pending, name) for name in Pending.__slots__}
    return _Pending(**values | {"action": codec.tag(pending.action)})


def _pending(wire: _Pending) -> Pending:
    values = {name: getattr(wire, name) for name in _Pending.__slots__}
    return Pending(**values | {"action": codec.untag(wire.action)})
