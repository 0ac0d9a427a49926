"""Finds the log entries of one cause, by the cause's id, by its delivery or by one of its actions."""

from bisect import bisect_left
from collections.abc import Iterator
from typing import Any

from bot.basics.record import Record, get_field_values
from bot.basics.vocabulary import DraftId, Index, IssueId, Term
from bot.log.history import HistoryReader
from bot.log.port import TERM_STARTED
from bot.orchestrator.runtime.recovery import recover_state
from bot.record import codec
from bot.record.action import Action, make_action_id
from bot.record.entry import CommittedEntry, Entry
from bot.record.fact import Fact
from bot.record.payload import Decided, DeliveryMissed, Payload, Received
from bot.state.fold import evolve

_DECIDED_KIND = codec.get_kind_name(Decided)
_RECEIVED_KIND = codec.get_kind_name(Received)
_MISSED_KIND = codec.get_kind_name(DeliveryMissed)


class CauseEvent(Record):
    """One log entry of a cause, with its decoded payload."""

    entry: Entry
    payload: Payload | None
    """The decoded entry, or None if the entry is a duplicate, which had no effect."""


def read_cause_events(cause: str, history: HistoryReader) -> tuple[CauseEvent, ...]:
    """Return all log entries of ``cause`` with their payloads, oldest first."""
    return tuple(_decode_event(committed) for committed in history.find_entries_by_key(cause))


def find_cause(subject: str, history: HistoryReader) -> str | None:
    """Return the cause whose own id, delivery GUID or action id is ``subject``, or None if there is none."""
    if history.find_entries_by_key(subject):
        return subject
    for committed in history.read():
        entry = committed.entry
        if entry.kind in (_RECEIVED_KIND, _MISSED_KIND) and entry.key.partition(":")[2] == subject:
            return entry.key
        if entry.kind == _DECIDED_KIND and subject in _list_action_ids(committed):
            return entry.key
    return None


def find_decisions_about_item(item: IssueId, history: HistoryReader) -> Iterator[tuple[str, Received | None, Decided]]:
    """Yield the decisions that have a fact or an action about ``item``, each with its cause and its inbound."""
    for decided in search_decisions(item, history):
        records: tuple[Fact | Action, ...] = (*decided.facts, *decided.actions)
        if any(contains_item(record, item) for record in records):
            yield decided.cause, _find_received_payload(decided.cause, history), decided


def search_decisions(value: IssueId | DraftId, history: HistoryReader) -> Iterator[Decided]:
    """Yield the decisions in which ``value`` is stored, also if it is only among what they observed.

    Equal values have equal bytes in the log, so no other entry needs to be decoded.
    """
    stored_value = codec.encode_document(value)
    for row in history.read_rows():
        _, _, kind, _, payload, _, _ = row
        if kind == _DECIDED_KIND and stored_value in payload:
            decided = codec.decode(CommittedEntry.from_row(row).entry)
            assert isinstance(decided, Decided)
            yield decided


def contains_item(record: Fact | Action, item: IssueId) -> bool:
    """Return whether ``item`` occurs anywhere in ``record``, including nested tuples and records."""
    # One decision of an import has hundreds of facts, and their bytes rule out most far sooner.
    return codec.encode_document(item) in codec.to_bytes(record) and _occurs_in(record, item)


def _occurs_in(value: Any, item: IssueId) -> bool:
    match value:
        case IssueId():
            return value == item
        case tuple():
            return any(_occurs_in(element, item) for element in value)
        case _:
            return any(_occurs_in(element, item) for element in get_field_values(value).values())


def did_decision_take_effect(event: CauseEvent, cause_events: tuple[CauseEvent, ...], history: HistoryReader) -> bool:
    """Return whether the decision in ``event`` had an effect.

    It had one if the state that it had read was unchanged, and its cause was not decided before.
    """
    assert isinstance(event.payload, Decided)
    if sum(isinstance(other.payload, Decided) for other in cause_events) == 1:
        return True
    state_before = recover_state(history, Index(event.entry.index - 1))
    return event.payload.cause in state_before.waiting_causes and evolve.is_decision_current(
        state_before, event.payload
    )


def find_term_leader(term: Term, history: HistoryReader) -> str | None:
    """Return the replica that led ``term``, or None if the log does not say.

    This is a binary search, since terms never decrease along the log.
    """
    index_before_term = bisect_left(
        range(history.get_head().index), term, key=lambda index: history.read_page(Index(index), 1)[0].entry.term
    )
    first_entries = (committed.entry for committed in history.read_page(Index(index_before_term), 8))
    return next((entry.key for entry in first_entries if (entry.kind, entry.term) == (TERM_STARTED, term)), None)


def _find_received_payload(cause: str, history: HistoryReader) -> Received | None:
    for event in read_cause_events(cause, history):
        if isinstance(event.payload, Received):
            return event.payload
    return None


def _decode_event(committed: CommittedEntry) -> CauseEvent:
    return CauseEvent(committed.entry, codec.decode(committed.entry) if committed.first else None)


def _list_action_ids(committed: CommittedEntry) -> tuple[str, ...]:
    decided = codec.decode(committed.entry)
    assert isinstance(decided, Decided)
    return tuple(make_action_id(decided.cause, position) for position in range(len(decided.actions)))
