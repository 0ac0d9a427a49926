"""The fold, which takes one committed log entry and returns the next state. Every replica and every replay uses it.

A decision has no effect if something that it is based on changed meanwhile, and it is then made again. A
second decision for the same cause has no effect either. Only this fold may stop a replica: an entry that it
cannot read is a broken invariant.
"""

from collections.abc import Iterable
from itertools import islice
from sys import maxsize
from typing import Any, assert_never

from bot.basics.errors import BrokenInvariant
from bot.basics.persistent_map import Map
from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, RepoId
from bot.record import codec
from bot.record.clients import ApiTokenAddedOrRevoked, InboxMarkedRead
from bot.record.entry import CommittedEntry, Entry, EntryRow
from bot.record.group import ReplicaGroupChanged
from bot.record.inbound import (
    BackgroundWorkFailed,
    FeatureInbound,
    ImportEnded,
    Inbound,
    ItemRefreshSweepDue,
    TerminalCommandSubmitted,
)
from bot.record.partial import PartialDecision, decode_comment_place, decode_partial_decision
from bot.record.payload import (
    Attempting,
    ConfigFilesRead,
    Decided,
    DeliveryMissed,
    Done,
    Failed,
    MembershipChanged,
    Parked,
    Payload,
    PolicyAdopted,
    Read,
    Received,
    RepeatedWriteChecked,
    TermStarted,
    TextsErased,
    UnparkChoice,
    Unparked,
    WebhookDeliveriesReconciled,
)
from bot.state import deliveries, graph, keys
from bot.state.fold import erasing, facts, outbox, repository_history
from bot.state.model import State
from bot.state.pending import WaitingCause

FOLD_VERSION = 15
"""The version of the fold's rules. Snapshots of another version are not used.

Raise it whenever the same log would fold to a different state than before.
"""

_RECEIVED_KIND = codec.get_kind_name(Received)
_DECIDED_KIND = codec.get_kind_name(Decided)


def fold_entry(state: State, committed: CommittedEntry) -> State:
    """Return the state that results from applying the log entry ``committed`` to ``state``.

    Invariant: entries come in index order without gaps.
    """
    return fold_decoded_entry(state, committed, codec.decode(committed.entry) if committed.first else None)


def fold_decoded_entry(state: State, committed: CommittedEntry, payload: Payload | None) -> State:
    """Return the state after the log entry ``committed``, whose ``payload`` is already decoded.

    ``payload`` is None for a repeated entry, whose contents change nothing.
    """
    branch = state.create_branch()
    entry = committed.entry
    _advance_log_position(branch, entry.index, entry.kind, entry.key, entry.recorded_at)
    if payload is not None:
        apply_payload(branch, payload, entry.key, entry.index)
    return branch


def fold_entries_up_to(
    rows: Iterable[EntryRow], upto: Index, start: State | None = None, unconverted_tables: tuple[str, ...] = ()
) -> State:
    """Return the state after the log entry ``upto``, by folding ``rows``, which follow ``start`` or begin the log.

    For a sound log, the result is the same as with :func:`fold_entry`. Intermediate states are not needed, so
    one state is changed in place. Of the most frequent entries, only what the fold needs is decoded.

    ``unconverted_tables`` names the tables that stay dictionaries, which saves time. Such a result is only
    for reading.
    """
    state = (State() if start is None else start).to_transient()
    rows_to_fold = islice(rows, max(0, min(upto - state.applied_index, maxsize)))
    for index, term, kind, key, payload, recorded_at, is_first_occurrence in rows_to_fold:
        _advance_log_position(state, index, kind, key, recorded_at)
        if not is_first_occurrence:
            continue
        if kind == _DECIDED_KIND and (effect := decode_partial_decision(payload)) is not None:
            _apply_decision(state, effect, index)
        elif kind == _RECEIVED_KIND and (place := decode_comment_place(payload)) is not None:
            erasing.schedule_erasure_if_comment_deleted(state, place.origin, key, index)
            _add_waiting_cause(state, key, index, place.repo)
        else:
            entry = Entry(index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=recorded_at)
            apply_payload(state, codec.decode(entry), key, index)
    return state.to_persistent(unconverted_tables)


def _advance_log_position(branch: State, index: Index, kind: str, key: str, recorded_at: Instant) -> None:
    """Apply the changes that every log entry makes, even a duplicate: set the index and time, and note an arrival.

    Raises BrokenInvariant if the entry does not directly follow the last one.
    """
    if index != branch.applied_index + 1:
        raise BrokenInvariant(f"entry {index} after {branch.applied_index}: the log has a gap")
    branch.applied_index = index
    branch.recorded_at = recorded_at
    if branch.missed_deliveries and kind == _RECEIVED_KIND:
        deliveries.record_delivery_arrival(branch, key)


def apply_payload(branch: State, payload: Payload, key: str, index: Index) -> None:
    """Apply the payload of one log entry to ``branch``, whose ``recorded_at`` must already be that of the entry."""
    match payload:
        case Decided():
            _apply_decision(branch, payload, index)
        case Received(BackgroundWorkFailed(reason, _, repo)):
            branch.waiting_causes = branch.waiting_causes.set(key, WaitingCause(index, reason, 0, repo))
        case Received():
            erasing.schedule_erasure_for_late_texts(branch, payload.inbound, key, index)
            _add_waiting_cause(branch, key, index, _get_inbound_repo(payload.inbound))
        case Attempting():
            outbox.begin_attempt(branch, payload, payload.at or branch.recorded_at)
        case Done():
            outbox.finish_action(branch, payload, index, payload.at or branch.recorded_at)
        case RepeatedWriteChecked():
            outbox.settle_action(branch, payload, index)
        case Failed():
            outbox.record_failure(branch, payload, index, payload.at or branch.recorded_at)
        case DeliveryMissed():
            deliveries.record_missed_delivery(branch, key, payload)
        case WebhookDeliveriesReconciled():
            deliveries.apply_reconciliation(branch, payload, key, index)
        case Parked(cause, reason):
            if cause in branch.waiting_causes:
                parked = replace(branch.waiting_causes[cause], parked=reason, superseded=0)
                branch.waiting_causes = branch.waiting_causes.set(cause, parked)
        case Unparked(cause, choice):
            _resolve_parked_cause(branch, cause, choice)
        case PolicyAdopted(hash_, policy):
            repository_history.apply_policy(branch, policy)
            branch.policy_hash = hash_
            graph.bump_version(branch, keys.POLICY, index)
        case ConfigFilesRead(files):
            for place, file in files:
                if file is not None and place.repo in branch.repositories:
                    branch.config_files = branch.config_files.set(place, file)
                elif place in branch.config_files:
                    branch.config_files = branch.config_files.delete(place)
            graph.bump_version(branch, keys.POLICY, index)
        case TermStarted(term):
            branch.term = term
            deliveries.start_tracking_deliveries(branch)
        case MembershipChanged() | ReplicaGroupChanged() | ApiTokenAddedOrRevoked() | InboxMarkedRead():
            pass  # these are not part of the state
        case TextsErased():
            erasing.complete_erasure(branch, payload, key)
        case _:
            assert_never(payload)


def _add_waiting_cause(branch: State, cause: str, index: Index, repo: RepoId | None) -> None:
    """Add ``cause``, which came from ``repo``, to those that wait for a decision."""
    branch.waiting_causes = branch.waiting_causes.set(cause, WaitingCause(index, None, 0, repo))


def is_decision_current(state: State, decided: Decided) -> bool:
    """Return whether nothing that the decision ``decided`` was based on has changed since it was made."""
    return are_reads_current(decided.based_on, state)


def are_reads_current(reads: Iterable[Read], state: State) -> bool:
    """Return whether each key in ``reads`` still has the version that was read."""
    versions = state.versions
    for read in reads:  # noqa: SIM110 twice as fast as all(), and every decision needs it
        if versions.get(read.key, 0) != read.version:
            return False
    return True


def predict_written_keys(state: State, payload: Decided | Done | Failed | RepeatedWriteChecked) -> frozenset[str]:
    """Return the keys that ``payload`` would change if it were the next log entry and took effect.

    It raises whatever the fold would raise.
    """
    if isinstance(payload, Decided) and not (payload.facts or payload.actions):
        return frozenset()
    scratch_branch = state.create_branch()
    scratch_branch.versions = Map()  # afterwards it contains only what this entry wrote
    index = Index(state.applied_index + 1)
    match payload:
        case Decided():
            _apply_facts_and_actions(scratch_branch, payload, index)
        case Done():
            outbox.finish_action(scratch_branch, payload, index, payload.at or scratch_branch.recorded_at)
        case Failed():
            outbox.record_failure(scratch_branch, payload, index, payload.at or scratch_branch.recorded_at)
        case RepeatedWriteChecked():
            outbox.settle_action(scratch_branch, payload, index)
        case _:
            assert_never(payload)
    return frozenset(scratch_branch.versions)


def _apply_decision(branch: State, decided: Decided | PartialDecision[Any], index: Index) -> None:
    """Apply a decision if its cause is still waiting and all that it read is unchanged.

    If something that it read has changed, the decision is superseded, and its cause goes on waiting.
    """
    waiting = branch.waiting_causes.get(decided.cause)
    if waiting is None:
        return
    if not are_reads_current(decided.based_on, branch):
        requeued = replace(waiting, parked=None, superseded=waiting.superseded + 1)
        branch.waiting_causes = branch.waiting_causes.set(decided.cause, requeued)
        return
    if not decided.facts and waiting.repo in branch.removed_repos:
        erasing.schedule_erasure_for_ignored_webhook(branch, waiting, decided.cause)
    _apply_facts_and_actions(branch, decided, index)
    branch.waiting_causes = branch.waiting_causes.delete(decided.cause)


def _apply_facts_and_actions(branch: State, decided: Decided | PartialDecision[Any], index: Index) -> None:
    """Apply the facts of a decision that takes effect, and add its actions to the outbox. It checks no version.

    It uses the time of the decision rather than that of the log, which never goes back, even after a clock
    that was ahead is corrected.
    """
    now = decided.observed.at
    branch.app = decided.observed.app
    for fact in decided.facts:
        erasing.schedule_erasure_for_fact(branch, fact, decided.cause, index)
        facts.apply_fact(fact, branch, index, now)
    if decided.actions:
        outbox.enqueue(branch, decided.cause, decided.actions, index, now)


def _get_inbound_repo(inbound: Inbound) -> RepoId | None:
    """Return the repository that ``inbound`` comes from, or None if it comes from none."""
    match inbound:
        case TerminalCommandSubmitted() | ItemRefreshSweepDue() | BackgroundWorkFailed():
            return None
        case ImportEnded(repo):
            return repo
        case FeatureInbound():
            return inbound.item.repo
        case _:
            return inbound.source.repository.id if inbound.source.repository else None


def _resolve_parked_cause(branch: State, cause: str, choice: UnparkChoice) -> None:
    """Apply a person's ``choice`` on a parked cause: let it be decided again, or drop it."""
    waiting = branch.waiting_causes.get(cause)
    if waiting is None or waiting.parked is None:
        return
    match choice:
        case UnparkChoice.RETRY:
            requeued = replace(waiting, parked=None, superseded=0)
            branch.waiting_causes = branch.waiting_causes.set(cause, requeued)
        case UnparkChoice.DROP:
            branch.waiting_causes = branch.waiting_causes.delete(cause)
