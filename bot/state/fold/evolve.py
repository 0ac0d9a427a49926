"""The fold: takes one committed entry and returns the next state. Every replica and every replay uses it.

A decision has no effect if something that it is based on changed meanwhile; it is then made again. A second decision
for the same cause has no effect either. Only this fold may stop a replica: an entry that it cannot read is a broken
invariant.
"""

from collections.abc import Iterable
from itertools import islice
from sys import maxsize
from typing import Any, assert_never

from immutables import Map

from bot.errors import BrokenInvariant
from bot.frozen import replace
from bot.record import codec
from bot.record.clients import InboxRead, TokenChanged
from bot.record.entry import Committed, Entry, EntryRow
from bot.record.group import GroupChanged
from bot.record.inbound import (
    FeatureInbound,
    ImportEnded,
    Inbound,
    OperatorSpoke,
    SweepDue,
    WorkFailed,
)
from bot.record.partial import Effect, effect_in, place_in
from bot.record.payload import (
    Attempting,
    Decided,
    DeliveryMissed,
    Done,
    Erased,
    Failed,
    FilesRead,
    MembershipChanged,
    Parked,
    ParkedChoice,
    Payload,
    PolicyAdopted,
    Read,
    Received,
    Reconciled,
    Settled,
    TermStarted,
    Unparked,
)
from bot.state import deliveries, graph, keys
from bot.state.fold import away, erasing, facts, outbox
from bot.state.model import State
from bot.state.pending import Waiting
from bot.vocabulary import Index, Instant, RepoId

FOLD_VERSION = 9
"""Raise it when the same log folds to another state than before; snapshots of another version are not used."""

_RECEIVED = codec.kind_of(Received)
_DECIDED = codec.kind_of(Decided)


def evolve(state: State, committed: Committed) -> State:
    """The state after ``committed``. Invariant: entries come in index order without gaps."""
    return fold(state, committed, codec.decode(committed.entry) if committed.first else None)


def fold(state: State, committed: Committed, payload: Payload | None) -> State:
    """:func:`evolve` for a payload that is decoded already; ``None`` for a repeated entry, which changes nothing."""
    branch = state.branch()
    entry = committed.entry
    _pass(branch, entry.index, entry.kind, entry.key, entry.recorded_at)
    if payload is not None:
        apply(branch, payload, entry.key, entry.index)
    return branch


def fold_to(
    rows: Iterable[EntryRow], upto: Index, start: State | None = None, plain: tuple[str, ...] = ()
) -> State:
    """The state after entry ``upto``, from ``rows`` that follow ``start`` or begin the log.

    For a sound log, the result is that of :func:`evolve`. Intermediate states are not needed, so one state is changed
    in place. Of the most frequent entries, only what the fold needs is decoded. ``plain``: the tables that stay
    dictionaries, which saves time. Such a result is only for reading.
    """
    state = (State() if start is None else start).transient()
    wanted = islice(rows, max(0, min(upto - state.applied, maxsize)))
    for index, term, kind, key, payload, at, first in wanted:
        _pass(state, index, kind, key, at)
        if not first:
            continue
        if kind == _DECIDED and (effect := effect_in(payload)) is not None:
            _decide(state, effect, index)
        elif kind == _RECEIVED and (place := place_in(payload)) is not None:
            erasing.schedule_words(state, place.origin, key, index)
            _await(state, key, index, place.repo)
        else:
            entry = Entry(
                index=index, term=term, kind=kind, key=key, payload=payload, recorded_at=at
            )
            apply(state, codec.decode(entry), key, index)
    return state.persistent(plain)


def _pass(branch: State, index: Index, kind: str, key: str, recorded_at: Instant) -> None:
    """Apply the changes that every entry makes, even a duplicate."""
    if index != branch.applied + 1:
        raise BrokenInvariant(f"entry {index} after {branch.applied}: the log has a gap")
    branch.applied = index
    branch.recorded_at = recorded_at
    if branch.missed and kind == _RECEIVED:
        deliveries.come(branch, key)


def apply(branch: State, payload: Payload, key: str, index: Index) -> None:
    """Apply one payload to ``branch``, whose ``recorded_at`` is already that of the entry."""
    match payload:
        case Decided():
            _decide(branch, payload, index)
        case Received(WorkFailed(reason, _, repo)):
            branch.waiting = branch.waiting.set(key, Waiting(index, reason, 0, repo))
        case Received():
            erasing.schedule_late(branch, payload.inbound, key, index)
            _await(branch, key, index, _repo(payload.inbound))
        case Attempting():
            outbox.begin(branch, payload, payload.at or branch.recorded_at)
        case Done():
            outbox.finish(branch, payload, index, payload.at or branch.recorded_at)
        case Settled():
            outbox.settle(branch, payload, index)
        case Failed():
            outbox.fail(branch, payload, index, payload.at or branch.recorded_at)
        case DeliveryMissed():
            deliveries.miss(branch, key, payload)
        case Reconciled():
            deliveries.reconcile(branch, payload, key, index)
        case Parked(cause, reason):
            if cause in branch.waiting:
                parked = replace(branch.waiting[cause], parked=reason, superseded=0)
                branch.waiting = branch.waiting.set(cause, parked)
        case Unparked(cause, verdict):
            _unpark(branch, cause, verdict)
        case PolicyAdopted(hash_, policy):
            away.entrust(branch, policy)
            branch.policy_hash = hash_
            graph.bump(branch, keys.POLICY, index)
        case FilesRead(files):
            for place, file in files:
                if file is not None and place.repo in branch.repositories:
                    branch.files = branch.files.set(place, file)
                elif place in branch.files:
                    branch.files = branch.files.delete(place)
            graph.bump(branch, keys.POLICY, index)
        case TermStarted(term):
            branch.term = term
            deliveries.begin(branch)
        case MembershipChanged() | GroupChanged() | TokenChanged() | InboxRead():
            pass  # these are not part of the state
        case Erased():
            erasing.settle(branch, payload, key)
        case _:
            assert_never(payload)


def _await(branch: State, cause: str, index: Index, repo: RepoId | None) -> None:
    """Add ``cause``, which came from ``repo``, to those that wait for a decision."""
    branch.waiting = branch.waiting.set(cause, Waiting(index, None, 0, repo))


def holds(state: State, decided: Decided) -> bool:
    """Whether nothing that ``decided`` was based on has changed since."""
    return stand(decided.based_on, state)


def stand(reads: Iterable[Read], state: State) -> bool:
    """Whether each key still has the version that was read."""
    versions = state.versions
    for read in reads:  # noqa: SIM110 twice as fast as all(), and every decision needs it
        if versions.get(read.key, 0) != read.version:
            return False
    return True


def writes(state: State, payload: Decided | Done | Failed | Settled) -> frozenset[str]:
    """The keys that ``payload`` would change if it were the next entry and took effect. Raises what the fold raises."""
    if isinstance(payload, Decided) and not (payload.facts or payload.actions):
        return frozenset()
    trial = state.branch()
    trial.versions = Map()  # afterwards it contains only what this entry wrote
    index = Index(state.applied + 1)
    match payload:
        case Decided():
            _carry_out(trial, payload, index)
        case Done():
            outbox.finish(trial, payload, index, payload.at or trial.recorded_at)
        case Failed():
            outbox.fail(trial, payload, index, payload.at or trial.recorded_at)
        case Settled():
            outbox.settle(trial, payload, index)
        case _:
            assert_never(payload)
    return frozenset(trial.versions)


def _decide(branch: State, decided: Decided | Effect[Any], index: Index) -> None:
    waiting = branch.waiting.get(decided.cause)
    if waiting is None:
        return
    if not stand(decided.based_on, branch):
        again = replace(waiting, parked=None, superseded=waiting.superseded + 1)
        branch.waiting = branch.waiting.set(decided.cause, again)
        return
    if not decided.facts and waiting.repo in branch.left:
        erasing.schedule_ignored(branch, waiting, decided.cause)
    _carry_out(branch, decided, index)
    branch.waiting = branch.waiting.delete(decided.cause)


def _carry_out(branch: State, decided: Decided | Effect[Any], index: Index) -> None:
    """Apply the facts and the actions of a decision that takes effect. Reads no version.

    Uses the time of the decision: the log's time never falls, even after a clock that was ahead is corrected.
    """
    now = decided.observed.at
    folds = facts.folds()
    branch.app = decided.observed.app
    for fact in decided.facts:
        erasing.schedule(branch, fact, decided.cause, index)
        folds[type(fact)](branch, fact, index, now)
    if decided.actions:
        outbox.enqueue(branch, decided.cause, decided.actions, index, now)


def _repo(inbound: Inbound) -> RepoId | None:
    match inbound:
        case OperatorSpoke() | SweepDue() | WorkFailed():
            return None
        case ImportEnded(repo):
            return repo
        case FeatureInbound():
            return inbound.item.repo
        case _:
            return inbound.source.repository.id if inbound.source.repository else None


def _unpark(branch: State, cause: str, verdict: ParkedChoice) -> None:
    waiting = branch.waiting.get(cause)
    if waiting is None or waiting.parked is None:
        return
    match verdict:
        case ParkedChoice.RETRY:
            again = replace(waiting, parked=None, superseded=0)
            branch.waiting = branch.waiting.set(cause, again)
        case ParkedChoice.DROP:
            branch.waiting = branch.waiting.delete(cause)
