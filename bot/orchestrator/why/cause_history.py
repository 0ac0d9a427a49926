"""The history of one cause in the log, found by its id, its delivery, or one of its actions."""

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import fields, is_dataclass
from typing import Any

from bot.frozen import dataclass
from bot.log.history import Reading
from bot.log.port import TERM_STARTED
from bot.orchestrator.runtime.recovery import recover
from bot.record import codec
from bot.record.action import make_action_id
from bot.record.entry import CommittedEntry, Entry
from bot.record.payload import Decided, DeliveryMissed, Payload, Received
from bot.state.fold import evolve
from bot.vocabulary import Index, IssueId, Term

_DECIDED = codec.get_kind_name(Decided)
_RECEIVED = codec.get_kind_name(Received)
_MISSED = codec.get_kind_name(DeliveryMissed)


@dataclass(frozen=True, slots=True)
class Event:
    """One entry of a cause. ``payload`` absent: a duplicate, which had no effect."""

    entry: Entry
    payload: Payload | None


def life_of(cause: str, history: Reading) -> tuple[Event, ...]:
    return tuple(_event(committed) for committed in history.by_key(cause))


def find_cause(subject: str, history: Reading) -> str | None:
    """The cause with this id, with this delivery GUID, or with an action of this id."""
    if history.by_key(subject):
        return subject
    for committed in history.read():
        entry = committed.entry
        if entry.kind in (_RECEIVED, _MISSED) and entry.key.partition(":")[2] == subject:
            return entry.key
        if entry.kind == _DECIDED and subject in _actions(committed):
            return entry.key
    return None


def touching(item: IssueId, history: Reading) -> Iterator[tuple[str, Received | None, Decided]]:
    """The decisions with a fact or an action about ``item``, each with its cause and inbound."""
    for committed in history.read():
        if committed.entry.kind == _DECIDED:
            decided = codec.decode(committed.entry)
            assert isinstance(decided, Decided)
            if names(decided.facts, item) or names(decided.actions, item):
                yield decided.cause, _received(decided.cause, history), decided


def names(value: Any, item: IssueId) -> bool:
    """Whether ``item`` occurs anywhere in ``value``."""
    match value:
        case IssueId():
            return value == item
        case tuple():
            return any(names(each, item) for each in value)
        case _ if is_dataclass(value):
            return any(names(getattr(value, field.name), item) for field in fields(value))
        case _:
            return False


def took_hold(event: Event, life: tuple[Event, ...], history: Reading) -> bool:
    """Whether a decision had an effect: what it had read was unchanged, and its cause was not decided before."""
    assert isinstance(event.payload, Decided)
    if sum(isinstance(other.payload, Decided) for other in life) == 1:
        return True
    before = recover(history, Index(event.entry.index - 1))
    return event.payload.cause in before.waiting and evolve.is_decision_current(
        before, event.payload
    )


def leader_of(term: Term, history: Reading) -> str | None:
    """The replica that led ``term``. A binary search, since terms never fall along the log."""
    before = bisect_left(
        range(history.head().index), term, key=lambda at: history.page(Index(at), 1)[0].entry.term
    )
    first = (one.entry for one in history.page(Index(before), 8))
    return next((one.key for one in first if (one.kind, one.term) == (TERM_STARTED, term)), None)


def _received(cause: str, history: Reading) -> Received | None:
    for event in life_of(cause, history):
        if isinstance(event.payload, Received):
            return event.payload
    return None


def _event(committed: CommittedEntry) -> Event:
    return Event(committed.entry, codec.decode(committed.entry) if committed.first else None)


def _actions(committed: CommittedEntry) -> tuple[str, ...]:
    decided = codec.decode(committed.entry)
    assert isinstance(decided, Decided)
    return tuple(make_action_id(decided.cause, place) for place in range(len(decided.actions)))
