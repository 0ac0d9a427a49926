"""Converts the state to canonical bytes and back.

Equal states give equal bytes on every machine, in whatever order they were built. A snapshot only saves
folding the log again, and the log is authoritative. A snapshot of another fold version is not read.
"""

from collections.abc import Mapping
from hashlib import sha256
from types import GenericAlias
from typing import Any

from msgspec import field
from msgspec.structs import asdict

from bot.basics.errors import BrokenInvariant
from bot.basics.persistent_map import Map
from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Index, InstallationId, Instant, IssueId, RepoId, RepoName, StateHash, Term
from bot.record import codec
from bot.record.action import ActionId, Aspect, Restore
from bot.record.codec import KindTaggedJson
from bot.record.draft import ModelUsage
from bot.record.fact import ItemBodyTextSeen
from bot.record.inbound import ItemSnapshot
from bot.record.link import Link, Origin
from bot.record.observed import AppIdentitySeen
from bot.record.payload import DeliveryMissed
from bot.record.policy import ConfigFile, ConfigFileLocation, Policy
from bot.record.text import Place
from bot.state.fold.evolve import FOLD_VERSION
from bot.state.model import STATE_FIELD_NAMES, STATE_TABLE_NAMES, Account, LinkRecord, Repository, State, Statement
from bot.state.pending import (
    ActionRefusal,
    DueErasure,
    MistakenCommands,
    PendingAction,
    PostedReply,
    WaitingCause,
    WrittenAspect,
)
from bot.state.tables import FEATURE_TABLES, FeatureTable

type Pairs[Key, Value] = tuple[tuple[Key, Value], ...]
"""The form of a map in a snapshot: its key-value pairs, sorted by key."""


class _StoredPendingAction(Record):
    """The form of a :class:`PendingAction` in a snapshot. It has the same fields, but its action is tagged
    with its kind.
    """

    cause: str
    action: KindTaggedJson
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


class _StoredState(Record):
    """The form of a :class:`State` in a snapshot. It has the same fields, with each map as sorted pairs."""

    applied_index: Index = field(name="applied")
    recorded_at: Instant
    term: Term
    policy: Policy
    policy_hash: str
    config_files: Pairs[ConfigFileLocation, ConfigFile] = field(name="files")
    app: AppIdentitySeen | None
    first_owner: str | None
    saved_edit_count: int = field(name="saved")
    reconciled_until: Instant = field(name="reconciled")
    installations: Pairs[InstallationId, Account]
    repositories: Pairs[RepoId, Repository]
    removed_repos: Pairs[RepoId, Index] = field(name="left")
    deleted_installations: Pairs[InstallationId, Index] = field(name="uninstalled")
    imports: Pairs[RepoId, Index]
    import_changes_since: Pairs[RepoId, Instant] = field(name="changed")
    repos_by_name: Pairs[RepoName, RepoId] = field(name="names")
    repos_by_former_name: Pairs[RepoName, RepoId] = field(name="former")
    items: Pairs[IssueId, ItemSnapshot]
    transferred_to: Pairs[IssueId, IssueId] = field(name="moved")
    in_state_since: Pairs[IssueId, Instant] = field(name="since")
    state_changed_at: Pairs[IssueId, Instant] = field(name="turned")
    head_commits: Pairs[IssueId, str] = field(name="heads")
    head_reported_at: Pairs[IssueId, Instant] = field(name="headed")
    statements: Pairs[Origin, Statement]
    origins_of: Pairs[IssueId, tuple[Origin, ...]]
    links: Pairs[Link, LinkRecord]
    links_of: Pairs[IssueId, tuple[Link, ...]]
    retained_links: Pairs[Link, LinkRecord] = field(name="away")
    reply_times: Pairs[IssueId, tuple[Instant, ...]] = field(name="replies")
    reply_limit_noticed_at: Pairs[IssueId, Instant] = field(name="limited")
    posted_replies: Pairs[IssueId, tuple[PostedReply, ...]] = field(name="spoken")
    mistaken_commands: Pairs[IssueId, tuple[MistakenCommands, ...]] = field(name="mistaken")
    refused_actions: Pairs[IssueId, tuple[ActionRefusal, ...]] = field(name="refused")
    written_aspects: Pairs[tuple[IssueId, Aspect], WrittenAspect] = field(name="own")
    restored_edits: Pairs[IssueId, tuple[Restore, ...]] = field(name="restores")
    body_edits: Pairs[IssueId, tuple[ItemBodyTextSeen, ...]] = field(name="bodies")
    waiting_causes: Pairs[str, WaitingCause] = field(name="waiting")
    missed_deliveries: Pairs[str, DeliveryMissed] = field(name="missed")
    outbox: Pairs[ActionId, _StoredPendingAction]
    unstarted_updates: Pairs[tuple[IssueId, str], ActionId] = field(name="desired")
    due_erasures: Pairs[Place, DueErasure] = field(name="erasing")
    briefed_items: Pairs[IssueId, tuple[IssueId, ...]] = field(name="briefed")
    daily_model_usage: tuple[int, ModelUsage] = field(name="spent")
    write_times: Pairs[InstallationId, tuple[Instant, ...]] = field(name="written")
    tables: tuple[KindTaggedJson, ...]
    versions: Pairs[str, Index]


class _VersionedState(Record):
    """A stored state, with the version of the fold that built it."""

    fold_version: int
    state: _StoredState


def serialize_state(state: State) -> bytes:
    """Return the canonical bytes of ``state``."""
    values: dict[str, Any] = {name: _to_sorted_pairs(getattr(state, name)) for name in STATE_FIELD_NAMES}
    values["outbox"] = tuple((key, _encode_pending_action(pending)) for key, pending in values["outbox"])
    values["tables"] = tuple(
        codec.tag_document(name, _to_sorted_pairs(table)) for name, table in sorted(state.tables.items()) if table
    )
    return codec.encode_document(_VersionedState(FOLD_VERSION, _StoredState(**values)))


def deserialize_state(data: bytes) -> State:
    """Return the state that :func:`serialize_state` wrote.

    Raises BrokenInvariant for a snapshot of another fold version.
    """
    snapshot = codec.decode_document(_VersionedState, data)
    if snapshot.fold_version != FOLD_VERSION:
        raise BrokenInvariant(f"a snapshot of fold version {snapshot.fold_version} where {FOLD_VERSION} is needed")
    values: dict[str, Any] = {name: getattr(snapshot.state, name) for name in STATE_FIELD_NAMES}
    values["outbox"] = tuple((key, _decode_pending_action(stored)) for key, stored in values["outbox"])
    values |= {name: Map(values[name]) for name in STATE_TABLE_NAMES}
    values["tables"] = _decode_feature_tables({table.kind: table for table in snapshot.state.tables})
    return State(**values)


def compute_state_hash(state: State) -> StateHash:
    """Return a hash that identifies the state. Replicas at the same log index and fold version have the same hash."""
    return StateHash(sha256(serialize_state(state)).hexdigest())


def _to_sorted_pairs(value: object) -> Any:
    """Return a ``Map`` as its key-value pairs, sorted by key. Any other value is returned unchanged."""
    return tuple(sorted(value.items(), key=_get_pair_key)) if isinstance(value, Map) else value


def _decode_feature_tables(saved: Mapping[str, KindTaggedJson]) -> Map[str, Map[Any, Any]]:
    """Decode the tables of features from a snapshot.

    A table that was empty, or did not exist yet, is not in the snapshot, and is returned empty.
    """
    return Map(
        {
            table.name: Map(_decode_table_rows(table, saved[table.name])) if table.name in saved else Map()
            for table in FEATURE_TABLES.rows
        }
    )


def _decode_table_rows[Key, Value](table: FeatureTable[Key, Value], saved: KindTaggedJson) -> Any:
    """Decode the saved rows of a feature's table as key-value pairs."""
    pair_type = GenericAlias(tuple, (table.key, table.value))
    rows_type: Any = GenericAlias(tuple, (pair_type, ...))
    return codec.decode_document(rows_type, saved.data)


def _get_pair_key[Key, Value](pair: tuple[Key, Value]) -> Key:
    return pair[0]


def _encode_pending_action(pending: PendingAction) -> _StoredPendingAction:
    values = asdict(pending)
    values["action"] = codec.tag_record(pending.action)
    return _StoredPendingAction(**values)


def _decode_pending_action(stored: _StoredPendingAction) -> PendingAction:
    values = asdict(stored)
    return PendingAction(**values | {"action": codec.untag_record(stored.action)})
