"""Tells the history of a draft for `ecos why`: who asked, what it depends on, what each step cost, and who approved it.

A draft's log entries are under many keys: the request, each step and the report of the crew, a reaction or
command, and the section. They are found by the facts that name the draft.
"""

import re
from collections.abc import Container, Iterator, Sequence
from itertools import zip_longest

from bot.basics.record import Record
from bot.basics.vocabulary import DraftId, Index, IssueId, TextId
from bot.crews import serialization
from bot.crews.brief import Brief
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import SECTION_ASPECTS, SECTION_OUTCOME_DESCRIPTIONS, SectionEnded
from bot.features.plans.drafts.facts import CrewAnswered, DraftAsked, DraftFact, DraftTextRecorded, SectionFact
from bot.features.plans.drafts.inbounds import BRIEF_STEPS, COMPARISON_STEP, LOOKUPS_STEP, VERIFIER_STEP, describe_step
from bot.features.plans.drafts.writers.crew_budgets import CostBooked
from bot.log.history import HistoryReader
from bot.orchestrator.why.cause_history import CauseEvent, did_decision_take_effect, read_cause_events, search_decisions
from bot.orchestrator.why.history_tracer import HistoryTracer, TracedHistory
from bot.orchestrator.why.log_describer import LogDescriber
from bot.record import codec
from bot.record.action import ActionId, Aspect, RefreshItemAspect, make_action_id
from bot.record.draft import ModelUsage
from bot.record.entry import CommittedEntry, Entry
from bot.record.log_text import format_provenance, format_timestamp
from bot.record.payload import Decided, Done

_DECIDED_KIND = codec.get_kind_name(Decided)
_DONE_KIND = codec.get_kind_name(Done)


class DraftEvent(Record):
    """One event in the history of a draft: a fact or a receipt, with the log entry and the cause that it belongs to."""

    entry: Entry
    cause: str
    item: IssueId
    draft: DraftId | None
    """The draft that the event is about, or None if the event concerns only the section."""
    what: DraftFact | CostBooked | Done
    """The fact or the receipt."""


def list_draft_events(draft: DraftId, history: HistoryReader) -> tuple[DraftEvent, ...]:
    """List the events of ``draft`` in log order, including the request for its replacement.

    The result is empty for an unknown draft.
    """
    facts = (fact for decided in search_decisions(draft, history) for fact in decided.facts)
    item = next((fact.item for fact in facts if isinstance(fact, DraftAsked) and fact.draft == draft), None)
    item_events = list_item_draft_events(item, history) if item else ()
    events = [event for event in item_events if event.draft == draft or _requests_update_of(event, draft)]
    return tuple(
        event for event, next_event in zip_longest(events, events[1:]) if not _is_superseded_booking(event, next_event)
    )


def _is_superseded_booking(event: DraftEvent, next_event: DraftEvent | None) -> bool:
    """Return whether ``event`` is a cost booking that the next event replaces.

    A booking remains in the history only if its model calls led to no step.
    """
    next_fact = next_event.what if next_event else None
    own_steps = (*BRIEF_STEPS, LOOKUPS_STEP, VERIFIER_STEP, COMPARISON_STEP)
    led_to_step = isinstance(next_fact, CrewAnswered) and next_fact.step not in own_steps
    return isinstance(event.what, CostBooked) and (led_to_step or isinstance(next_fact, CostBooked))


def list_item_draft_events(item: IssueId, history: HistoryReader) -> tuple[DraftEvent, ...]:
    """List everything that happened to the drafts of ``item`` and to its section, in log order."""
    return tuple(_read_draft_events(item, history))


def _requests_update_of(event: DraftEvent, draft: DraftId) -> bool:
    """Return whether ``event`` requests an automatic update of the section that ``draft`` became."""
    return (
        isinstance(event.what, DraftAsked)
        and event.what.anew
        and event.cause.startswith("section:")
        and draft in event.cause.split(":")
    )


def _read_draft_events(item: IssueId, history: HistoryReader) -> Iterator[DraftEvent]:
    """Yield each fact about a draft of ``item``, and each receipt for a write of one of its sections."""
    stored_names = [codec.encode_document(item)]
    sections: dict[DraftId, RefreshItemAspect] = {}
    approvals: list[tuple[Index, RefreshItemAspect, DraftId]] = []
    refreshes: dict[ActionId, RefreshItemAspect] = {}
    for row in history.read_rows():
        _, _, kind, _, data, _, is_first = row
        is_named = kind == _DECIDED_KIND and any(map(data.__contains__, stored_names))
        if not is_first or not (is_named or (kind == _DONE_KIND and refreshes)):
            continue
        entry = CommittedEntry.from_row(row).entry
        match payload := codec.decode(entry):
            case Decided():
                for event in _list_decision_events(item, CauseEvent(entry, payload), payload, sections, history):
                    if isinstance(event.what, DraftAsked):
                        stored_names.append(codec.encode_document(event.what.draft))
                        sections[event.what.draft] = RefreshItemAspect(event.item, Aspect(event.what.purpose))
                    if isinstance(event.what, DraftApproved):
                        approvals.append((entry.index, sections[event.what.draft], event.what.draft))
                    yield event
                refreshes |= dict(_list_section_refreshes(item, payload))
            case Done() if payload.action in refreshes:
                write = refreshes[payload.action]
                as_of = payload.as_of or entry.index
                approved_ids = [
                    draft_id
                    for approved_index, refresh, draft_id in approvals
                    if refresh == write and approved_index <= as_of
                ]
                yield DraftEvent(entry, payload.cause, write.item, approved_ids[-1] if approved_ids else None, payload)


def _list_decision_events(
    item: IssueId, event: CauseEvent, decided: Decided, drafts: Container[DraftId], history: HistoryReader
) -> Iterator[DraftEvent]:
    """Yield a ``DraftEvent`` for each fact about the drafts of ``item`` in ``decided``, if that took effect.

    ``drafts`` grows while this iterates, since a decision may both ask for a draft and end it.
    """
    facts = [fact for fact in decided.facts if isinstance(fact, DraftFact | CostBooked)]
    if not facts or not did_decision_take_effect(event, read_cause_events(decided.cause, history), history):
        return
    entry = event.entry
    cause = decided.cause
    for fact in facts:
        if fact.item == item if isinstance(fact, SectionFact | DraftAsked) else fact.draft in drafts:
            yield DraftEvent(entry, cause, item, None if isinstance(fact, SectionFact) else fact.draft, fact)


def _list_section_refreshes(item: IssueId, decided: Decided) -> Iterator[tuple[ActionId, RefreshItemAspect]]:
    """Yield each action of ``decided`` that refreshes a section of ``item``, with the action's id."""
    for position, action in enumerate(decided.actions):
        if isinstance(action, RefreshItemAspect) and action.item == item and action.aspect in SECTION_ASPECTS.values():
            yield make_action_id(decided.cause, position), action


_DRAFT_ID_PATTERN = re.compile("[0-9a-f]{8}")
"""Matches the id of a draft."""


def _trace_draft(subject: str, history: HistoryReader, log: LogDescriber) -> TracedHistory | None:
    """Return the history of the draft whose id is ``subject``, or None if there is no such draft."""
    events = list_draft_events(DraftId(subject), history) if _DRAFT_ID_PATTERN.fullmatch(subject) else ()
    if not events:
        return None
    entries = {event.entry.index: event.entry for event in events}
    heading = f"draft {subject} of {log.format_item(events[0].item)}"
    return TracedHistory(tuple(entries.values()), (heading, *_HistoryRenderer(log).render_events(events)))


def _describe_item_drafts(item: IssueId, history: HistoryReader, log: LogDescriber) -> Iterator[str]:
    """Yield the lines of `ecos why` that summarize the drafts and the section of ``item``."""
    events = [
        event
        for event in list_item_draft_events(item, history)
        if not isinstance(event.what, CrewAnswered | CostBooked)
    ]
    if events:
        yield "\nIts drafts and its section (`ecos why DRAFT` shows each in full):\n"
    for event in events:
        yield f"- {format_timestamp(event.entry.recorded_at)}: {_HistoryRenderer(log).summarize_event(event)}"


TRACE = HistoryTracer(_trace_draft, _describe_item_drafts)


class _HistoryRenderer(Record):
    """Renders the events of a draft as lines for `ecos why`.

    Briefs are read from the side table. If one is erased, its line says so.
    """

    say: LogDescriber

    def render_events(self, events: Sequence[DraftEvent]) -> Iterator[str]:
        """Yield a summary, the details and the cause of each event, in log order."""
        brief: Brief | None = None
        for event in events:
            if isinstance(event.what, CrewAnswered) and event.what.step in BRIEF_STEPS:
                brief = self._load_brief(event.what.answer)
            yield (
                f"\nentry {event.entry.index}, {format_timestamp(event.entry.recorded_at)}: "
                f"{self.summarize_event(event)}"
            )
            yield from (f"    {line}" for line in self._render_event_details(event, brief))
            yield f"    id: {event.cause}"

    def summarize_event(self, event: DraftEvent) -> str:
        """Describe one event in one sentence."""
        match event.what:
            case Done(already=already, status=status, request_id=request, details=details):
                ended = details.get(SectionEnded)
                response = "it was so already" if already else f"GitHub answered {status}"
                receipt = f", request {request}" if request else ""
                prefix = f"draft {event.draft}: " if event.draft else ""
                outcome = SECTION_OUTCOME_DESCRIPTIONS[ended.end] if ended else "the section was looked at"
                return f"{prefix}{outcome}; {response}{receipt}"
            case DraftApproved(draft, _, by) if event.cause.startswith("crew:"):
                return f"draft {draft} stands by the word of {format_provenance(by)}, for whom it is kept up to date"
            case CrewAnswered(draft, step):
                return f"draft {draft}: {describe_step(step)}"
            case CostBooked(draft):
                return f"draft {draft}: the model was asked, without a result"
            case fact:
                return fact.describe(self.say)

    def _render_event_details(self, event: DraftEvent, brief: Brief | None) -> Iterator[str]:
        """Yield the line that goes below an event's summary, if it has one, such as its cost or its trouble."""
        match event.what:
            case DraftAsked(anew=True):
                yield "because what the section rests on had changed"
            case CostBooked(_, spent):
                yield f"{_describe_cost(spent)}; a failed call counts at its highest possible cost"
            case CrewAnswered(_, step, answer) if step == VERIFIER_STEP:
                yield self.say.audience.words(answer) or "its findings are erased"
            case CrewAnswered(_, step, spent=spent) if step not in (LOOKUPS_STEP, COMPARISON_STEP):
                yield _describe_brief_size(brief) if step in BRIEF_STEPS else _describe_cost(spent)
            case DraftTextRecorded(trouble=str(trouble)):
                yield f"trouble: {trouble}"
            case _:
                return

    def _load_brief(self, text: TextId) -> Brief | None:
        """Parse the brief that is stored as ``text``, or return None if it is erased."""
        words = self.say.audience.words(text)
        return None if words is None else serialization.parse_brief(words)


def _describe_brief_size(brief: Brief | None) -> str:
    """Say how many facts about the plan and about its work ``brief`` holds, or that they are erased."""
    if brief is None:
        return "they are erased"
    beyond = f", {brief.omitted} more were beyond what is looked at" if brief.omitted else ""
    return f"{len(brief.theory)} about the plan and {len(brief.work)} about the work{beyond}"


def _describe_cost(spent: ModelUsage) -> str:
    money = f", {spent.micros / 1_000_000:.4f} dollars" if spent.micros else ""
    return f"calls of the model: {spent.calls}, tokens: {spent.tokens}, {spent.millis} ms{money}"
