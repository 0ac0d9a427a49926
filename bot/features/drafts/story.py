"""The history of a draft as sentences: who asked, what it depends on, what each step cost, and who approved it.

Its entries are under many keys: the request, each step and report of the crew, a reaction or command, and the section.
They are found by the facts that name the draft.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest

from bot.crews import strict_json
from bot.crews.brief import Brief
from bot.features.drafts.facts import (
    ASPECTS,
    CrewAnswered,
    DraftApproved,
    DraftAsked,
    Drafted,
    DraftFact,
    SectionEnded,
    SectionFact,
)
from bot.features.drafts.inbounds import BRIEF, LOOKUPS, VERIFIER
from bot.features.drafts.sentences import SECTION_ENDS
from bot.features.drafts.sentences import fact as spoken
from bot.features.drafts.writers.draft_runner import CostBooked
from bot.frozen import dataclass
from bot.log.history import Reading
from bot.orchestrator.say.log_text import (
    HistoryTracer,
    LogFormatter,
    TracedHistory,
    format_provenance,
    format_timestamp,
)
from bot.orchestrator.why.cause_history import (
    CauseEvent,
    did_decision_take_effect,
    read_cause_events,
)
from bot.record import codec
from bot.record.action import ActionId, Aspect, Refresh, make_action_id
from bot.record.draft import ModelUsage
from bot.record.entry import Entry
from bot.record.payload import Decided, Done
from bot.vocabulary import DraftId, Index, IssueId, TextId

_KINDS = frozenset((codec.get_kind_name(Decided), codec.get_kind_name(Done)))


@dataclass(frozen=True, slots=True)
class Moment:
    """A fact or receipt (``what``) about ``draft`` in ``cause``. Without a draft it concerns only the section."""

    entry: Entry
    cause: str
    item: IssueId
    draft: DraftId | None
    what: DraftFact | CostBooked | Done


def life_of_draft(draft: DraftId, history: Reading) -> tuple[Moment, ...]:
    """The events of ``draft`` in log order, with the request for its replacement; empty for an unknown name."""
    life = [one for one in _moments(history) if one.draft == draft or _follows(one, draft)]
    return tuple(one for one, then in zip_longest(life, life[1:]) if not _is_rebooked(one, then))


def _is_rebooked(one: Moment, then: Moment | None) -> bool:
    """A booking stands only if its calls led to no step."""
    later = then.what if then else None
    stepped = isinstance(later, CrewAnswered) and later.step not in (LOOKUPS, VERIFIER)
    return isinstance(one.what, CostBooked) and (stepped or isinstance(later, CostBooked))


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
                for one in _found(CauseEvent(entry, payload), payload, sections, history):
                    if isinstance(one.what, DraftAsked):
                        sections[one.what.draft] = Refresh(one.item, Aspect(one.what.purpose))
                    if isinstance(one.what, DraftApproved):
                        approved.append((entry.index, sections[one.what.draft], one.what.draft))
                    yield one
                refreshes |= dict(_sections(payload))
            case Done() if payload.action in refreshes:
                write = refreshes[payload.action]
                as_of = payload.as_of or entry.index
                stood = [name for at, place, name in approved if place == write and at <= as_of]
                yield Moment(
                    entry, payload.cause, write.item, stood[-1] if stood else None, payload
                )


def _found(
    event: CauseEvent, decided: Decided, sections: Mapping[DraftId, Refresh], history: Reading
) -> Iterator[Moment]:
    facts = [fact for fact in decided.facts if isinstance(fact, DraftFact | CostBooked)]
    if not facts or not did_decision_take_effect(
        event, read_cause_events(decided.cause, history), history
    ):
        return
    entry = event.entry
    cause = decided.cause
    for fact in facts:
        if isinstance(fact, SectionFact):
            yield Moment(entry, cause, fact.item, None, fact)
        else:
            item = fact.item if isinstance(fact, DraftAsked) else sections[fact.draft].item
            yield Moment(entry, cause, item, fact.draft, fact)


def _sections(decided: Decided) -> Iterator[tuple[ActionId, Refresh]]:
    for place, action in enumerate(decided.actions):
        if isinstance(action, Refresh) and action.aspect in ASPECTS.values():
            yield make_action_id(decided.cause, place), action


_NAME = re.compile("[0-9a-f]{8}")
"""The form of a draft's id."""


def _named(subject: str, history: Reading, say: LogFormatter) -> TracedHistory | None:
    life = life_of_draft(DraftId(subject), history) if _NAME.fullmatch(subject) else ()
    if not life:
        return None
    entries = {one.entry.index: one.entry for one in life}
    head = f"draft {subject} of {say.format_item(life[0].item)}"
    return TracedHistory(tuple(entries.values()), (head, *_Story(say).tell(life)))


def _at(item: IssueId, history: Reading, say: LogFormatter) -> Iterator[str]:
    moments = [
        one
        for one in drafts_of(item, history)
        if not isinstance(one.what, CrewAnswered | CostBooked)
    ]
    if moments:
        yield "\nIts drafts and its section (`ecos why DRAFT` shows each in full):\n"
    for one in moments:
        yield f"- {format_timestamp(one.entry.recorded_at)}: {_Story(say).line(one)}"


TRACE = HistoryTracer(_named, _at)


@dataclass(frozen=True, slots=True)
class _Story:
    """Briefs are read from the side table; if one is erased, its line says so."""

    say: LogFormatter

    def tell(self, moments: Sequence[Moment]) -> Iterator[str]:
        """All events, in the order of the log."""
        brief: Brief | None = None
        for one in moments:
            if isinstance(one.what, CrewAnswered) and one.what.step == BRIEF:
                brief = self._brief(one.what.answer)
            yield f"\nentry {one.entry.index}, {format_timestamp(one.entry.recorded_at)}: {self.line(one)}"
            yield from (f"    {line}" for line in self._more(one, brief))
            yield f"    in {one.cause}"

    def line(self, one: Moment) -> str:
        """One event as one sentence."""
        match one.what:
            case Done(already=already, status=status, request_id=request, details=details):
                ended = details.get(SectionEnded)
                how = "it was so already" if already else f"GitHub answered {status}"
                receipt = f", request {request}" if request else ""
                named = f"draft {one.draft}: " if one.draft else ""
                outcome = SECTION_ENDS[ended.end] if ended else "the section was looked at"
                return f"{named}{outcome}; {how}{receipt}"
            case DraftApproved(draft, _, by) if one.cause.startswith("crew:"):
                return f"draft {draft} stands by the word of {format_provenance(by)}, for whom it is kept up to date"
            case CrewAnswered(draft, step) if step == LOOKUPS:
                return f"draft {draft}: ecos noted which files the planner read"
            case CrewAnswered(draft, step):
                summary = "its facts were frozen" if step == BRIEF else f"{step} answered"
                return f"draft {draft}: {summary}"
            case CostBooked(draft):
                return f"draft {draft}: the model was asked, without a result"
            case fact:
                return spoken(fact, self.say)

    def _more(self, one: Moment, brief: Brief | None) -> Iterator[str]:
        match one.what:
            case DraftAsked(anew=True):
                yield "because what the section rests on had changed"
            case CostBooked(_, spent):
                yield f"{_took(spent)}; a failed call counts at its highest possible cost"
            case CrewAnswered(_, step, answer) if step == VERIFIER:
                yield self.say.audience.words(answer) or "its findings are erased"
            case CrewAnswered(_, step, spent=spent) if step != LOOKUPS:
                yield _facts(brief) if step == BRIEF else _took(spent)
            case Drafted(trouble=str(trouble)):
                yield f"trouble: {trouble}"
            case _:
                return

    def _brief(self, text: TextId) -> Brief | None:
        words = self.say.audience.words(text)
        return None if words is None else strict_json.brief_of(words)


def _facts(brief: Brief | None) -> str:
    if brief is None:
        return "they are erased"
    beyond = f", {brief.omitted} more were beyond what is looked at" if brief.omitted else ""
    return f"{len(brief.theory)} of the plan and {len(brief.work)} of work{beyond}"


def _took(spent: ModelUsage) -> str:
    money = f", {spent.micros / 1_000_000:.4f} dollars" if spent.micros else ""
    return f"calls of the model: {spent.calls}, tokens: {spent.tokens}, {spent.millis} ms{money}"
