"""The history of a draft, collected from all causes that concern it.

Its entries are under many keys: the comment that asked for it, each step and the report of its crew, a reaction or a
command, and the section's own. They are found by the facts that name the draft.
"""

from collections.abc import Iterator, Mapping

from bot.features.drafts.facts import (
    ASPECTS,
    DraftApproved,
    DraftAsked,
    DraftFact,
    SectionFact,
)
from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.why.cause_history import Event, life_of, took_hold
from bot.record import codec
from bot.record.action import ActionId, Refresh, action_id
from bot.record.entry import Entry
from bot.record.payload import Decided, Done
from bot.vocabulary import DraftId, Index, IssueId

_KINDS = frozenset((codec.kind_of(Decided), codec.kind_of(Done)))


@dataclass(frozen=True, slots=True)
class Moment:
    """``what`` was found about ``draft`` in ``cause``, or done for it; without a draft it concerns only the section."""

    entry: Entry
    cause: str
    item: IssueId
    draft: DraftId | None
    what: DraftFact | Done


def life_of_draft(draft: DraftId, history: Reading) -> tuple[Moment, ...]:
    """In the order of the log, with the request for the draft that replaced it; empty for an unknown name."""
    return tuple(one for one in _moments(history) if one.draft == draft or _follows(one, draft))


def drafts_of(item: IssueId, history: Reading) -> tuple[Moment, ...]:
    """Everything that happened to drafts of ``item`` and to its section, in the order of the log."""
    return tuple(one for one in _moments(history) if one.item == item)


def _follows(one: Moment, draft: DraftId) -> bool:
    """Whether ``one`` asks for an update of the section that ``draft`` became."""
    return (
        isinstance(one.what, DraftAsked)
        and one.what.anew
        and one.cause.startswith("section:")
        and draft in one.cause.split(":")
    )


def _moments(history: Reading) -> Iterator[Moment]:
    sections: dict[DraftId, Refresh] = {}
    approved: list[tuple[Index, Refresh, DraftId]] = []
    refreshes: dict[ActionId, Refresh] = {}
    for committed in history.read():
        entry = committed.entry
        payload = codec.decode(entry) if committed.first and entry.kind in _KINDS else None
        match payload:
            case Decided():
                for one in _found(Event(entry, payload), payload, sections, history):
                    if isinstance(one.what, DraftAsked):
                        sections[one.what.draft] = Refresh(one.item, ASPECTS[one.what.purpose])
                    if isinstance(one.what, DraftApproved):
                        approved.append((entry.index, sections[one.what.draft], one.what.draft))
                    yield one
                refreshes |= dict(_sections(payload))
            case Done() if payload.action in refreshes:
                write, as_of = refreshes[payload.action], payload.as_of or entry.index
                stood = [name for at, place, name in approved if place == write and at <= as_of]
                yield Moment(
                    entry, payload.cause, write.item, stood[-1] if stood else None, payload
                )


def _found(
    event: Event, decided: Decided, sections: Mapping[DraftId, Refresh], history: Reading
) -> Iterator[Moment]:
    facts = [fact for fact in decided.facts if isinstance(fact, DraftFact)]
    if not facts or not took_hold(event, life_of(decided.cause, history), history):
        return
    entry, cause = event.entry, decided.cause
    for fact in facts:
        if isinstance(fact, SectionFact):
            yield Moment(entry, cause, fact.item, None, fact)
        else:
            item = fact.item if isinstance(fact, DraftAsked) else sections[fact.draft].item
            yield Moment(entry, cause, item, fact.draft, fact)


def _sections(decided: Decided) -> Iterator[tuple[ActionId, Refresh]]:
    for place, action in enumerate(decided.actions):
        if isinstance(action, Refresh) and action.aspect in ASPECTS.values():
            yield action_id(decided.cause, place), action
